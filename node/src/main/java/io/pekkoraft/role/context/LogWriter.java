package io.pekkoraft.role.context;

import io.pekkoraft.log.HardState;
import io.pekkoraft.state.RaftEvent;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Writes recorded events to disk, and tracks which of them are durable. Only one write is in flight
 * at a time. Events that are recorded meanwhile form the next batch. Each batch has a sequence
 * number, called its ticket.
 */
final class LogWriter {
  private final NodePorts ports;
  private final Deque<EventBatchBuilder> waiting = new ArrayDeque<>();
  private long nextTicket = 1;
  private long durableTicket;
  private boolean writing;
  private HardState writingHardState = HardState.INITIAL;
  private long writingThrough;
  private HardState durableHardState = HardState.INITIAL;
  private long durableIndex;

  LogWriter(NodePorts ports) {
    this.ports = ports;
  }

  /** Sets the durable state that was read from disk at startup. */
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

  /** Returns the ticket of the last batch that is on disk. */
  long durableTicket() {
    return durableTicket;
  }

  /** Returns the ticket of the batch that contains the latest event. */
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

  /**
   * Records that the log was truncated after this index. The removed entries no longer count as
   * durable, even if a completed or pending write contains them.
   */
  void removedAbove(long index) {
    durableIndex = Math.min(durableIndex, index);
    writingThrough = Math.min(writingThrough, index);
    for (EventBatchBuilder batch : waiting) {
      batch.removedAbove(index);
    }
  }

  /**
   * Begins the next write, if there is something to write and the previous write has ended.
   *
   * @return whether a write was begun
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

  /** Marks the write in flight as durable. */
  void persisted(long ticket) {
    if (!writing || ticket <= durableTicket) {
      throw new IllegalStateException("ticket " + ticket + " was not being written");
    }
    writing = false;
    durableTicket = ticket;
    durableHardState = writingHardState;
    durableIndex = Math.max(durableIndex, writingThrough);
  }

  /** Discards the pending batches. */
  void stop() {
    waiting.clear();
  }
}
