package io.pekkoraft.testkit.engine;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes logs to the disks of members that are down, as if earlier leaders had replicated them. As
 * in Raft, entries with the same index and term must be identical on all members.
 */
public final class WrittenLogs {
  private final Simulator simulation;
  private final Map<LogPosition, LogEntry> entries = new HashMap<>();

  public WrittenLogs(Simulator simulation) {
    this.simulation = simulation;
  }

  private static SimulatedDisk diskOf(SimulatedMember down) {
    if (down.isRunning()) {
      throw new IllegalStateException(down.id() + " runs: crash it before writing its disk");
    }
    return down.disk();
  }

  /**
   * Appends an entry.
   *
   * @param command the command, or null for a no-op entry
   */
  public void add(SimulatedMember node, long term, byte @Nullable [] command) {
    SimulatedDisk disk = diskOf(node);
    long index = disk.lastIndex() + 1;
    if (term < Math.max(1, disk.lastTerm())) {
      throw new IllegalArgumentException(
          "entry %d of %s cannot have term %d, because the terms in a log begin at 1 and never fall"
              .formatted(index, node.id(), term));
    }
    LogPosition position = new LogPosition(term, index);
    LogEntry entry = entries.get(position);
    if (entry == null) {
      entry = made(node, disk.lastHash(), position, command);
      entries.put(position, entry);
    } else if (entry.previousHash() != disk.lastHash() || !isOf(entry, command)) {
      throw new IllegalArgumentException(
          ("entry %d of term %d at %s differs from the one at another member; two logs that share"
                  + " an index and its term must be equal up to that index")
              .formatted(index, term, node.id()));
    }
    HardState before = disk.hardState();
    HardState after = before.term() >= term ? before : before.inTerm(term);
    disk.add(new LogBatch(after, null, 0, List.of(entry)));
  }

  private LogEntry made(
      SimulatedMember node, long previousHash, LogPosition at, byte @Nullable [] command) {
    return command == null
        ? LogEntry.following(previousHash, at.index(), at.term(), LogEntry.Kind.NO_OP, new byte[0])
        : LogEntry.following(
            previousHash,
            at.index(),
            at.term(),
            LogEntry.Kind.COMMAND,
            simulation.operations().proposedBefore(node, command).command());
  }

  private static boolean isOf(LogEntry entry, byte @Nullable [] command) {
    return command == null
        ? entry.kind() == LogEntry.Kind.NO_OP
            || (entry.index() == 1 && entry.kind() == LogEntry.Kind.SESSION) // names the epoch
        : entry.kind() == LogEntry.Kind.COMMAND
            && Arrays.equals(
                entry.payload(), Long.BYTES, entry.payload().length, command, 0, command.length);
  }

  /** Writes the current term, and optionally a vote. */
  public void setTerm(SimulatedMember node, long term, @Nullable NodeId vote) {
    SimulatedDisk disk = diskOf(node);
    HardState before = disk.hardState();
    if (term < before.term()) {
      throw new IllegalArgumentException(
          "%s has seen term %d, and cannot go back to term %d"
              .formatted(node.id(), before.term(), term));
    }
    HardState after = before.inTerm(term);
    disk.add(new LogBatch(vote == null ? after : after.votingFor(vote), null, 0, List.of()));
  }
}
