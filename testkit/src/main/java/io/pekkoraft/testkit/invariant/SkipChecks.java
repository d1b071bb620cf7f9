package io.pekkoraft.testkit.invariant;

import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.testkit.engine.SimulatedMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the commands that each member has skipped (invariant I33). An operator skips a failing
 * command by appending a skip entry, which names that command. After the skip entry, no member's
 * state includes the command. Between the command and the skip entry, states can differ, because
 * only some members know of the skip yet. States are therefore compared only between members that
 * have skipped the same commands.
 */
final class SkipChecks {
  private final Invariants invariants;
  private final CommitChecks commits;
  private final List<Set<Long>> lacking = new ArrayList<>();

  /** Maps the index of a skipped command to the index of its skip entry. */
  private final Map<Long, Long> namedAt = new HashMap<>();

  private int known;

  SkipChecks(Invariants invariants, CommitChecks commits, int members) {
    this.invariants = invariants;
    this.commits = commits;
    for (int member = 0; member < members; member++) {
      lacking.add(Set.of());
    }
  }

  private Map<Long, Long> namedAt() {
    for (; known < commits.skips().size(); known++) {
      LogEntry skip = commits.skips().get(known);
      namedAt.put(SkippedEntry.ofPayload(skip.payload()).index(), skip.index());
    }
    return namedAt;
  }

  /** Records that a member has skipped a command. */
  void skipped(SimulatedMember node, LogEntry command) {
    invariants.check(
        namedAt().containsKey(command.index()),
        "I33 only what a committed entry names is skipped",
        node,
        () -> command.toString());
    Set<Long> more = new TreeSet<>(lacking.get(node.index()));
    more.add(command.index());
    lacking.set(node.index(), more);
  }

  /**
   * If the entry is a skip entry, checks that the member has skipped the command that the entry
   * names.
   */
  void passed(SimulatedMember node, LogEntry entry) {
    if (entry.kind() != LogEntry.Kind.SKIP) {
      return;
    }
    long named = SkippedEntry.ofPayload(entry.payload()).index();
    invariants.check(
        lacking.get(node.index()).contains(named),
        "I33 what is skipped is in no state behind that",
        node,
        () -> "its state still includes command " + named + " after " + entry);
  }

  /**
   * Records a restored snapshot. Its state excludes every command whose skip entry is at or before
   * the snapshot's index.
   */
  void restored(SimulatedMember node, long index) {
    Set<Long> without = new TreeSet<>();
    namedAt()
        .forEach((named, at) -> {
          if (at <= index) {
            without.add(named);
          }
        });
    lacking.set(node.index(), without);
  }

  /**
   * Returns the log indexes of the commands that the member has already skipped, although their
   * skip entries come after the given index.
   */
  Set<Long> early(SimulatedMember node, long index) {
    Set<Long> without = lacking.get(node.index());
    if (without.isEmpty()) {
      return without;
    }
    Set<Long> early = new TreeSet<>(without);
    early.removeIf(named -> namedAt.getOrDefault(named, 0L) <= index);
    return early;
  }

  /**
   * Returns whether the member may roll its state back. It may do so only to undo a command that it
   * has already tried to apply, and that a skip entry now names.
   */
  boolean mayGoBack(SimulatedMember node, long toIndex, long tried) {
    return namedAt().keySet().stream()
        .anyMatch(named ->
            named > toIndex && named <= tried && !lacking.get(node.index()).contains(named));
  }
}
