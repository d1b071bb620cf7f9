package io.pekkoraft.testkit.engine;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The pending events, ordered by virtual time. Events with the same time stay in the order in which
 * they were scheduled.
 */
public final class EventQueue {

  /**
   * A scheduled event.
   *
   * @param node the member that handles the event, or null for a {@link Runnable} that runs outside
   *     all processes
   * @param bootId the boot id of the target process, or {@link #ANY_BOOT} for an event that
   *     survives a restart, such as a message
   * @param what a {@link io.pekkoraft.message.NodeCommand}, or a {@link Runnable}
   * @param wire the connection that delivers the event, if any
   */
  public record Event(
      long timeNanos,
      long sequence,
      @Nullable SimulatedMember node,
      long bootId,
      Object what,
      Wires.@Nullable Wire wire) {}

  public static final long ANY_BOOT = 0;

  private @Nullable Event[] heap = new Event[256];
  private int size;
  private long nextSequence = 1;

  Event add(
      long timeNanos,
      @Nullable SimulatedMember node,
      long bootId,
      Object what,
      Wires.@Nullable Wire wire) {
    Event event = new Event(timeNanos, nextSequence++, node, bootId, what, wire);
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, size * 2);
    }
    siftUp(size++, event);
    return event;
  }

  int size() {
    return size;
  }

  @Nullable Event peek() {
    return heap[0];
  }

  @Nullable Event poll() {
    Event first = heap[0];
    if (first == null) {
      return null;
    }
    size--;
    Event last = heap[size];
    heap[size] = null;
    if (last != null && size > 0) {
      siftDown(last);
    }
    return first;
  }

  private void siftUp(int from, Event event) {
    int at = from;
    while (at > 0) {
      int parent = (at - 1) >>> 1;
      Event above = heap[parent];
      if (above == null || !before(event, above)) {
        break;
      }
      heap[at] = above;
      at = parent;
    }
    heap[at] = event;
  }

  private void siftDown(Event event) {
    int at = 0;
    while (true) {
      int child = 2 * at + 1;
      if (child >= size) {
        break;
      }
      Event below = heap[child];
      Event right = child + 1 < size ? heap[child + 1] : null;
      if (below != null && right != null && before(right, below)) {
        child++;
        below = right;
      }
      if (below == null || !before(below, event)) {
        break;
      }
      heap[at] = below;
      at = child;
    }
    heap[at] = event;
  }

  private static boolean before(Event one, Event other) {
    return one.timeNanos != other.timeNanos
        ? one.timeNanos < other.timeNanos
        : one.sequence < other.sequence;
  }
}
