package io.pekkoraft.cluster;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftHealth;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * A readiness check for Pekko Management, which passes if all members in this process are {@link
 * RaftHealth#ready ready}. {@code pekko-raft-journal.conf} and {@code pekko-raft-cluster.conf}
 * register such a check. If you include neither file, enable the check in your configuration:
 *
 * <pre>{@code
 * pekko.management.health-checks.readiness-checks.pekko-raft = "io.pekkoraft.cluster.ReadinessCheck"
 * }</pre>
 */
@StableApi
@DoNotInherit
public final class ReadinessCheck implements Supplier<CompletionStage<Boolean>> {
  private final ActorSystem system;

  /** Creates the check. Pekko Management calls this constructor. */
  public ReadinessCheck(ActorSystem system) {
    this.system = system;
  }

  /**
   * Runs the check. If a member is not ready, the stage fails with the reason, which Pekko
   * Management reports.
   */
  @Override
  public CompletionStage<Boolean> get() {
    return require(system, RaftHealth::ready);
  }

  static CompletionStage<Boolean> require(ActorSystem system, Predicate<RaftHealth> condition) {
    return PekkoRaft.get(Adapter.toTyped(system))
        .health()
        .thenApply(health -> {
          if (!condition.test(health)) {
            throw new IllegalStateException(health.reason());
          }
          return true;
        });
  }
}
