package io.pekkoraft.singleton.contract;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;

/** A lease that the test grants and revokes. At first, every attempt to acquire it fails. */
public final class ScriptedLease extends Lease {
  private static final ExtensionId<Control> ID =
      new ExtensionId<>() {
        @Override
        public Control createExtension(ActorSystem<?> system) {
          return new Control();
        }
      };

  /** The state of the lease in one actor system. */
  static final class Control implements Extension {
    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean isGranted;
    private volatile Consumer<Optional<Throwable>> onLost = reason -> {};

    int requests() {
      return requests.get();
    }

    void grant() {
      isGranted = true;
    }

    void revoke() {
      isGranted = false;
      onLost.accept(Optional.empty());
    }
  }

  private final LeaseSettings settings;
  private final Control control;

  public ScriptedLease(LeaseSettings settings, ExtendedActorSystem system) {
    control = of(Adapter.toTyped(system));
    this.settings = settings;
  }

  static Control of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  @Override
  public LeaseSettings getSettings() {
    return settings;
  }

  @Override
  public CompletionStage<Boolean> acquire() {
    control.requests.incrementAndGet();
    return CompletableFuture.completedFuture(control.isGranted);
  }

  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> lost) {
    control.onLost = lost;
    return acquire();
  }

  @Override
  public CompletionStage<Boolean> release() {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public boolean checkLease() {
    return control.isGranted;
  }
}
