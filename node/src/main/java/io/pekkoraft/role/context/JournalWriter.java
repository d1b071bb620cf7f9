package io.pekkoraft.role.context;

import io.pekkoraft.log.HardState;
import io.pekkoraft.state.RaftEvent;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The way of recorded events to the disk: one write is in flight, and what is recorded meanwhile
 * forms the next. Knows what a crash now would leave.
 */
final class JournalWriter {
  private final NodePorts ports;
  private final Deque<EventBatchBuilder> waiting = new ArrayDeque<>();
  private long nextTicket = 1;
  private long durableTicket;
  private boolean writing;
  private HardState writingHardState = HardState.INITIAL;
  private long writingThrough;
  private HardState durableHardState = HardState.INITIAL;
  private long durableIndex;

  JournalWriter(NodePorts ports) {
    this.ports = ports;
  }

  /** The journal holds this, from an earlier run. */
  void recovered(HardState hardState, long lastIndex) {
    durableHardState = hardState;
    durableIndex = lastIndex;
  }

  HardState durableHardState() {
    return durableHardState;
  }

  long durableIndex() {
    return durableIndex;
  }

  /** Of the last batch that is on disk. */
  long durableTicket() {
    return durableTicket;
  }

  /** Of the batch that holds what was recorded last. */
  long newestTicket() {
    return nextTicket - 1;
  }

  /**
   * @param after the hard state after the event
   */
  void add(RaftEvent event, HardState after) {
    EventBatchBuilder last = waiting.peekLast();
    if (last == null || !last.takes(event)) {
      last = new EventBatchBuilder(nextTicket++, after);
      waiting.addLast(last);
    }
    last.add(event, after);
  }

  /** Neither what is durable, nor what is being written or waits for it, is this log above it. */
  void removedAbove(long index) {
    durableIndex = Math.min(durableIndex, index);
    writingThrough = Math.min(writingThrough, index);
    for (EventBatchBuilder batch : waiting) {
      batch.removedAbove(index);
    }
  }

  /**
   * Begins the next write, if there is something to write and the last one has ended.
   *
   * @return whether it began one
   */
  boolean writeNext() {
    if (writing || waiting.isEmpty()) {
      return false;
    }
    EventBatchBuilder batch = waiting.removeFirst();
    writing = true;
    var built = batch.build();
    writingHardState = built.hardState();
    writingThrough = batch.through();
    ports.write(batch.ticket, built);
    return true;
  }

  /** The write in flight is durable. */
  void persisted(long ticket) {
    if (!writing || ticket <= durableTicket) {
      throw new IllegalStateException("ticket " + ticket + " was not being written");
    }
    writing = false;
    durableTicket = ticket;
    durableHardState = writingHardState;
    durableIndex = Math.max(durableIndex, writingThrough);
  }

  /** What waits is never written. */
  void stop() {
    waiting.clear();
  }
}
