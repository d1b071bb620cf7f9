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
 * Reads committed entries that are {@linkplain LogEntry#unloaded unloaded} back from the journal,
 * for the state machine: after a start, when a command is undone, and when a stopped member goes
 * on.
 */
final class LogLoader {
  private final NodeContext node;
  private final NodePorts ports;
  private final Supplier<List<LogEntry>> skips;

  /** Successive entries, the first one after {@link #after}. */
  private final List<LogEntry> loaded = new ArrayList<>();

  private long after;

  /** The journal was asked for the entries from here on; 0 if it has answered. */
  private long asked;

  /** The journal gave nothing: it is asked again after an election timeout. */
  private boolean failed;

  private long failedNanos;

  LogLoader(NodeContext node, NodePorts ports, Supplier<List<LogEntry>> skips) {
    this.node = node;
    this.ports = ports;
    this.skips = skips;
  }

  /**
   * Up to where the entries after {@code handed} can be had now. Asks for more if none can.
   *
   * @param through the last one that is wanted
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
    long ready = ApplyRule.notBetween(skips.get(), end(), handed);
    if (ready <= handed && asked == 0 && !failed) {
      asked = end() + 1;
      ports.readLog(asked, Applying.MOST_BYTES_AHEAD);
    }
    return ready;
  }

  private long end() {
    return after + loaded.size();
  }

  /** An entry with its command, of those that {@link #load} has named. */
  LogEntry entry(long index) {
    return index <= end() ? loaded.get((int) (index - after - 1)) : node.state().log().entry(index);
  }

  /** Returns false if somebody else has asked for these. */
  boolean read(LogRead read) {
    if (read.firstIndex() != asked) {
      return false;
    }
    RaftLog log = node.state().log();
    long last = Math.min(log.unloadedIndex(), node.state().commitIndex());
    for (LogEntry entry : read.entries()) {
      if (entry.index() == end() + 1 && entry.index() <= last && log.holds(entry)) {
        loaded.add(entry);
      }
    }
    failed = asked == end() + 1;
    failedNanos = node.monotonicNanos();
    asked = 0;
    return true;
  }

  /** True once after each failure, when the journal may be asked again. */
  boolean endsPause() {
    boolean ends =
        failed && node.monotonicNanos() - failedNanos >= node.settings().electionTimeoutNanos();
    failed &= !ends;
    return ends;
  }
}
