package io.pekkoraft.mailbox;

import io.pekkoraft.time.TimeAndChance;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a pause of actors has to end because the messages that queue up for them could fill
 * the heap.
 *
 * <p>The size of a message is unknown, so this class watches the heap instead. It remembers the
 * lowest heap usage during the pause, and how much space was free at that point. The pause ends
 * when half of that space is used up. Only a full collection can show that (see {@link LiveHeap}).
 * A pause is therefore not ended by garbage, or by a heap that was already nearly full.
 *
 * <p>Dropping single messages is not an alternative, because an entity would wait forever for a
 * dropped reply from its journal.
 *
 * <p>One actor calls {@link #measure} and {@link #reset}. Any thread may call the other methods.
 */
public final class PauseBudget {
  /**
   * The number of messages that may arrive during a pause in a simulation. A simulation counts
   * messages instead of bytes to stay deterministic.
   */
  private static final int SIMULATED_MESSAGES = 100_000;

  private final @Nullable LiveHeap heap;
  private final LongAdder arrivals = new LongAdder();
  private volatile boolean isPaused;
  private volatile boolean isSpent;
  private long collections;
  private long leastUsedBytes;

  PauseBudget(@Nullable LiveHeap heap) {
    this.heap = heap;
  }

  public static PauseBudget of(ActorSystem<?> system) {
    boolean isReal = TimeAndChance.of(system).equals(TimeAndChance.ofProcess());
    boolean isMeasurable = ModuleLayer.boot().findModule("jdk.management").isPresent();
    return new PauseBudget(isReal && isMeasurable ? ProcessHeap.LIVE : null);
  }

  public void onArrival() {
    if (isPaused) {
      arrivals.increment();
    }
  }

  /** Called at the start of a pause, and then many times a second. May collect the heap. */
  public void measure() {
    if (!isSpent) {
      isSpent = heap == null ? arrivals.sum() >= SIMULATED_MESSAGES : hasGrown(heap);
    }
    isPaused = true;
  }

  private boolean hasGrown(LiveHeap measured) {
    long before = collections;
    collections = measured.collections();
    if (!isPaused) {
      leastUsedBytes = measured.usedBytes();
      return false;
    }
    if (collections == before) {
      return false;
    }
    long used = measured.usedBytesAfterLastCollection();
    leastUsedBytes = Math.min(leastUsedBytes, used);
    long limit = leastUsedBytes + (measured.maxBytes() - leastUsedBytes) / 2;
    return arrivals.sum() > 0 && measured.exceeds(limit);
  }

  /** Returns true if the pause has to end. The result stays true until {@link #reset} is called. */
  public boolean isSpent() {
    return isSpent;
  }

  /** Called when the pause ends. */
  public void reset() {
    isPaused = false;
    isSpent = false;
    arrivals.reset();
  }
}
