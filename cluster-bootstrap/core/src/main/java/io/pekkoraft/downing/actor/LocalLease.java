package io.pekkoraft.downing.actor;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;

/**
 * The lease of a shard or a singleton. It is valid only while the node holds its node lease, and
 * costs no log entry. It does not stop another node from taking a lease of the same name: Pekko
 * decides where a shard or singleton runs.
 */
public final class LocalLease extends Lease {
  private final LeaseSettings settings;
  private final Gate gate;

  /** Called by Pekko. */
  public LocalLease(LeaseSettings settings, ExtendedActorSystem system) {
    RaftDowningProvider.requireNodeLease(system.settings().config());
    this.settings = settings;
    gate = Gate.of(Adapter.toTyped(system));
  }

  @Override
  public LeaseSettings getSettings() {
    return settings;
  }

  @Override
  public CompletionStage<Boolean> acquire() {
    return acquire(reason -> {});
  }

  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> onLost) {
    return gate.acquire(
        settings.leaseName(),
        () -> onLost.accept(Optional.empty()),
        settings.timeoutSettings().getOperationTimeout());
  }

  @Override
  public CompletionStage<Boolean> release() {
    gate.release(settings.leaseName());
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public boolean checkLease() {
    return gate.holds(settings.leaseName());
  }
}
