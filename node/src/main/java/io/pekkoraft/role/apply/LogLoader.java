package io.pekkoraft.role.apply;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.NodeCommand.LogRead;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.rules.ApplyRule;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads committed entries back from disk for the state machine, if their payloads were {@linkplain
 * LogEntry#unloaded dropped from memory}. This is needed after a restart, after the state was
 * rolled back, and when a member that had stopped applying entries resumes.
 */
final class LogLoader {
  private final NodeContext node;
  private final NodePorts ports;
  private final Supplier<List<LogEntry>> skips;

  /** Consecutive entries, starting at index {@code after + 1}. */
  private final List<LogEntry> loaded = new ArrayList<>();

  private long after;

  /** The first index of the pending read, or 0 if there is none. */
  private long pendingIndex;

  /** Whether the last read returned nothing. It is retried after an election timeout. */
  private boolean failed;

  private long failedNanos;

  LogLoader(NodeContext node, NodePorts ports, Supplier<List<LogEntry>> skips) {
    this.node = node;
    this.ports = ports;
    this.skips = skips;
  }

  /**
   * Returns the last index that can be passed to the state machine now. Starts a read if no entry
   * is available after {@code handed}, the last index that was already passed to it.
   *
   * @param through the last index that is wanted
   */
  long load(long handed, long through) {
    if (handed < after || handed > end()) {
      loaded.clear();
    } else {
      loaded.subList(0, (int) (handed - after)).clear();
    }
    after = handed;
    if (end() >= Math.min(through, node.state().log().unloadedIndex())) {
      return through;
    }
    long ready = ApplyRule.endOfBatch(skips.get(), end(), handed);
    if (ready <= handed && pendingIndex == 0 && !failed) {
      pendingIndex = end() + 1;
      ports.readLog(pendingIndex, Applying.MAX_QUEUED_BYTES);
    }
    return ready;
  }

  private long end() {
    return after + loaded.size();
  }

  /** Returns an entry with its payload. The index must not exceed the result of {@link #load}. */
  LogEntry entry(long index) {
    return index <= end() ? loaded.get((int) (index - after - 1)) : node.state().log().entry(index);
  }

  /** Accepts the result of a read. Returns false if that read was not requested by this loader. */
  boolean read(LogRead read) {
    if (read.firstIndex() != pendingIndex) {
      return false;
    }
    RaftLog log = node.state().log();
    long last = Math.min(log.unloadedIndex(), node.state().commitIndex());
    for (LogEntry entry : read.entries()) {
      if (entry.index() == end() + 1 && entry.index() <= last && log.holds(entry)) {
        loaded.add(entry);
      }
    }
    failed = pendingIndex == end() + 1;
    failedNanos = node.monotonicNanos();
    pendingIndex = 0;
    return true;
  }

  /** Returns true once after each failed read, when the retry is due. */
  boolean endsPause() {
    boolean ends =
        failed && node.monotonicNanos() - failedNanos >= node.settings().electionTimeoutNanos();
    failed &= !ends;
    return ends;
  }
}
