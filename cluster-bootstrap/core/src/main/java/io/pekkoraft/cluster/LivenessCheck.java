package io.pekkoraft.cluster;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftHealth;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * A liveness check for Pekko Management, which passes if all members in this process are {@link
 * RaftHealth#alive alive}. {@code pekko-raft-journal.conf} and {@code pekko-raft-cluster.conf}
 * register such a check. If you include neither file, enable the check in your configuration:
 *
 * <pre>{@code
 * pekko.management.health-checks.liveness-checks.pekko-raft = "io.pekkoraft.cluster.LivenessCheck"
 * }</pre>
 */
@StableApi
@DoNotInherit
public final class LivenessCheck implements Supplier<CompletionStage<Boolean>> {
  private final ActorSystem system;

  /** Creates the check. Pekko Management calls this constructor. */
  public LivenessCheck(ActorSystem system) {
    this.system = system;
  }

  /**
   * Runs the check. If a member is not alive, the stage fails with the reason, which Pekko
   * Management reports.
   */
  @Override
  public CompletionStage<Boolean> get() {
    return ReadinessCheck.require(system, RaftHealth::alive);
  }
}
