package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftHealth;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.InternalApi;

/**
 * The health check that {@code pekko-raft-journal.conf} and {@code pekko-raft-cluster.conf}
 * register with Pekko Management. Unlike {@link ReadinessCheck} and {@link LivenessCheck}, it does
 * not always start the {@link PekkoRaft} extension: if the application has disabled the features
 * that those files enable, the check simply passes.
 */
@InternalApi
public abstract class IncludedCheck implements Supplier<CompletionStage<Boolean>> {
  private final ActorSystem system;
  private final Predicate<RaftHealth> condition;

  private IncludedCheck(ActorSystem system, Predicate<RaftHealth> condition) {
    this.system = system;
    this.condition = condition;
  }

  @Override
  public CompletionStage<Boolean> get() {
    return EarlyStart.isWanted(Adapter.toTyped(system))
        ? ReadinessCheck.require(system, condition)
        : CompletableFuture.completedFuture(true);
  }

  /** Answers {@code /ready}. */
  @InternalApi
  public static final class Readiness extends IncludedCheck {
    public Readiness(ActorSystem system) {
      super(system, RaftHealth::ready);
    }
  }

  /** Answers {@code /alive}. */
  @InternalApi
  public static final class Liveness extends IncludedCheck {
    public Liveness(ActorSystem system) {
      super(system, RaftHealth::alive);
    }
  }
}
