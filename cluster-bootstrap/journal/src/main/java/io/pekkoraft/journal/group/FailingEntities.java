package io.pekkoraft.journal.group;

import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Notices when several entities keep failing in this process's serializers or event adapters. A
 * {@link WorkTrial}, which tests whether a partition can be used, cannot detect this, because it
 * uses no serializer and no event adapter. Thread-safe.
 *
 * <p>Such failures do not affect the node's readiness, because the same code or data may fail on
 * every node.
 */
public final class FailingEntities implements Extension {
  private static final int SEVERAL = 3;

  /** Failures are reported only if they go on for at least this long. */
  private static final long LASTING_NANOS = Duration.ofSeconds(5).toNanos();

  /** Failures are remembered for longer than the usual backoff between an entity's restarts. */
  private static final long MEMORY_NANOS = Duration.ofMinutes(1).toNanos();

  private static final ExtensionId<FailingEntities> ID =
      new ExtensionId<>() {
        @Override
        public FailingEntities createExtension(ActorSystem<?> system) {
          return new FailingEntities(TimeAndChance.of(system));
        }
      };

  private final TimeAndChance time;

  /** The entities that have failed most recently, with the oldest failure first. */
  private final Map<String, Long> failedAtNanos = new LinkedHashMap<>();

  private long firstNanos;
  private long lastNanos;

  private FailingEntities(TimeAndChance time) {
    this.time = time;
  }

  public static FailingEntities of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Records a failure of the entity if {@code conversion} fails, and returns the same future. */
  public <T> CompletableFuture<T> watch(String id, CompletableFuture<T> conversion) {
    if (!conversion.isDone() || conversion.isCompletedExceptionally()) {
      var unused =
          conversion.whenComplete((value, failure) -> {
            if (failure != null) {
              note(id);
            }
          });
    }
    return conversion;
  }

  public synchronized void note(String id) {
    lastNanos = time.monotonicNanos();
    forgetOld(lastNanos);
    if (failedAtNanos.isEmpty()) {
      firstNanos = lastNanos;
    }
    failedAtNanos.remove(id);
    failedAtNanos.put(id, lastNanos);
    if (failedAtNanos.size() > SEVERAL) {
      failedAtNanos.remove(failedAtNanos.keySet().iterator().next());
    }
  }

  /**
   * Returns a description of the problem if several entities keep failing, and otherwise an empty
   * string.
   */
  synchronized String obstacle() {
    forgetOld(time.monotonicNanos());
    return failedAtNanos.size() == SEVERAL && lastNanos - firstNanos >= LASTING_NANOS
        ? "several entities keep failing in a serializer or an event adapter. See this node's log,"
            + " and check its classes and serialization settings"
        : "";
  }

  private void forgetOld(long nowNanos) {
    failedAtNanos.values().removeIf(atNanos -> nowNanos - atNanos >= MEMORY_NANOS);
  }
}
