package io.pekkoraft.role.replication;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.role.snapshot.LogBudget;
import io.pekkoraft.rules.SkipRule;
import io.pekkoraft.state.RaftLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether the leader appends a client request or refuses it. */
public final class CommandAdmission {
  private final NodeContext node;
  private final Applying applying;
  private final LogBudget budget;
  private final Replication replication;

  public CommandAdmission(
      NodeContext node, Applying applying, LogBudget budget, Replication replication) {
    this.node = node;
    this.applying = applying;
    this.budget = budget;
    this.replication = replication;
  }

  /**
   * Returns whether the request may be appended. A refused request is completed here.
   *
   * @param uncommittedBytes the total size of the uncommitted commands
   * @param before the earlier entries of the batch that is about to be appended
   */
  public boolean admits(ClientRequest request, long uncommittedBytes, List<LogEntry> before) {
    if (request.isDone()) {
      return false;
    }
    Outcome refusal = refusal(request, uncommittedBytes, before);
    if (refusal != null) {
      request.complete(refusal);
    }
    return refusal == null && request.mayTakeEffect();
  }

  private @Nullable Outcome refusal(
      ClientRequest request, long uncommittedBytes, List<LogEntry> before) {
    if (request.onlyInTerm() != 0 && request.onlyInTerm() != node.state().term()) {
      return new Outcome.NotLeader(node.self());
    }
    return request.kind() == LogEntry.Kind.SKIP
        ? refusalOfSkip(SkippedEntry.ofPayload(request.command()), before)
        : refusalOfCommand(request, uncommittedBytes);
  }

  private @Nullable Outcome refusalOfCommand(ClientRequest request, long uncommittedBytes) {
    StoppedApplying stopped = applying.stopped();
    if (stopped != null) {
      return new Outcome.MemberFailed(stopped.toString());
    }
    if (replication.resultVote().isLeaderContradicted()) {
      return new Outcome.NoLeader("the leader has other results than the majority, and hands over");
    }
    RoleSettings settings = node.settings();
    int bytes = LogClock.payloadBytes(request);
    if (bytes > settings.maxCommandBytes()) {
      return new Outcome.TooLarge(settings.maxCommandBytes());
    }
    boolean tooManyWait = uncommittedBytes + bytes > settings.maxUncommittedBytes();
    if (!tooManyWait && budget.awaitsRepair()) {
      // The log is full because no snapshot can be written. The refusal is MemberFailed, because
      // Overloaded cannot give that reason, and would make clients retry.
      return budget.takesForRepair(bytes) ? null : new Outcome.MemberFailed(budget.trouble());
    }
    boolean full = tooManyWait || !budget.hasRoom();
    return full ? new Outcome.Overloaded(settings.heartbeatInterval()) : null;
  }

  /**
   * Checks a request to skip a command. It is accepted even while other commands are refused,
   * because the skip may fix the cause of those refusals.
   */
  private @Nullable Outcome refusalOfSkip(SkippedEntry skip, List<LogEntry> before) {
    for (LogEntry entry : before) {
      if (entry.kind() == LogEntry.Kind.SKIP
          && SkippedEntry.ofPayload(entry.payload()).equals(skip)) {
        return new Outcome.Rejected("entry " + skip.index() + " is being skipped already");
      }
    }
    String obstacle =
        SkipRule.obstacle(
            node.state(),
            node.self(),
            skip,
            voter -> replication.snapshotIndex(voter) < skip.index());
    return obstacle == null ? refusalOfOld(skip) : new Outcome.Rejected(obstacle);
  }

  /**
   * Refuses to skip a very old command, because a member that has applied it would have to roll
   * back and apply all later commands again. It would need all of them in the heap at once.
   */
  private @Nullable Outcome refusalOfOld(SkippedEntry skip) {
    RaftLog log = node.state().log();
    long since = log.payloadBytes(skip.index(), log.unloadedIndex());
    return applying.stopped() != null || since <= node.settings().retainedLogBytes()
        ? null
        : new Outcome.Rejected(
            "entry %d is too old to be undone: a member that cannot apply it fetches a snapshot from another member"
                .formatted(skip.index()));
  }
}
