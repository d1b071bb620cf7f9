package io.pekkoraft.rules;

import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader may append a skip entry, which cancels an earlier command on all
 * members.
 *
 * <p>The log does not store the results of commands. So if a member has already applied the skipped
 * command, it applies the later commands again, and their results can change.
 */
@InternalApi
public final class SkipRule {
  private SkipRule() {}

  /**
   * Explains why the command cannot be skipped, or returns null if it can. The command must be
   * committed, still in the log, and not skipped already. A majority of the voters, including the
   * leader, must be able to roll it back from their own disks. The members that cannot roll it back
   * fetch a snapshot instead.
   *
   * @param canRollBack tests whether a voter is known to have a state from before the command
   */
  public static @Nullable String obstacle(
      NodeState leader, NodeId self, SkippedEntry skip, Predicate<NodeId> canRollBack) {
    RaftLog log = leader.log();
    long index = skip.index();
    if (index > leader.commitIndex()) {
      return "entry %d is not committed; the commit index is %d"
          .formatted(index, leader.commitIndex());
    }
    if (index < log.firstIndex()) {
      return "entry %d is no longer in the log, which begins at %d"
          .formatted(index, log.firstIndex());
    }
    LogEntry entry = log.entry(index);
    int part = mayBeShared(entry) ? skip.partOf(entry) : SkippedEntry.WHOLE;
    if (SkippedEntry.hashOfPart(entry.hash(), part) != skip.chainHash()) {
      return "entry %d has another chain hash; take the index and the hash from the status of a member that cannot apply the entry"
          .formatted(index);
    }
    if (!entry.kind().mayHoldCommand()) {
      return "entry %d is not a command, so it never reaches the state machine".formatted(index);
    }
    if (entry.kind() == LogEntry.Kind.SESSION
        && !entry.isUnloaded()
        && SessionEntry.ofPayload(entry.payload()).request()
            instanceof SessionRequest.RaiseVersion raise) {
      return "entry %d is not a command: start the member with a state machine that supports version %d"
          .formatted(index, raise.version());
    }
    for (LogEntry earlier : log.skips()) {
      SkippedEntry done = SkippedEntry.ofPayload(earlier.payload());
      if (done.index() == index
          && (done.equals(skip) || done.partOf(entry) == SkippedEntry.WHOLE)) {
        return "entry %d is skipped already, by entry %d".formatted(index, earlier.index());
      }
    }
    if (canRollBack.test(self)) {
      return withoutMajority(leader, index, canRollBack);
    }
    String holder =
        leader.snapshotIndex() < index
            ? "the store of this member's state machine may already include"
            : "this member's newest snapshot already includes";
    return "%s entry %d; %s".formatted(holder, index, suggestLeader(leader, canRollBack));
  }

  private static boolean mayBeShared(LogEntry entry) {
    return entry.kind() == LogEntry.Kind.SESSION
        && (entry.isUnloaded() || SessionEntry.ofPayload(entry.payload()).isShared());
  }

  private static @Nullable String withoutMajority(
      NodeState leader, long index, Predicate<NodeId> canRollBack) {
    return leader.configuration().isMajority(canRollBack)
        ? null
        : "only %s is known to be able to roll back to before entry %d, and a skip needs a majority"
            .formatted(names(voters(leader, canRollBack)), index);
  }

  private static String suggestLeader(NodeState leader, Predicate<NodeId> canRollBack) {
    List<NodeId> able = voters(leader, canRollBack);
    return able.isEmpty()
        ? "no other member has an earlier state either"
        : "hand the leadership to %s, and repeat the request there".formatted(names(able));
  }

  private static List<NodeId> voters(NodeState leader, Predicate<NodeId> canRollBack) {
    return leader.configuration().members().stream()
        .map(Member::id)
        .filter(leader.configuration()::isVoter)
        .filter(id -> canRollBack.test(id) && !leader.configuration().isWitness(id))
        .toList();
  }

  private static String names(List<NodeId> members) {
    return members.stream().map(NodeId::value).collect(Collectors.joining(" or "));
  }
}
