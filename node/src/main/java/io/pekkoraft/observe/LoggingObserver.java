package io.pekkoraft.observe;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.ChangedBuild;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.persistence.JournalRefusedException;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.role.VoteTexts;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.role.context.SnapshotWay;
import io.pekkoraft.role.identity.DuplicateProcessException;
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.IdentityRule;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes a member's decisions to the logger, its {@link DecisionHistory} and its {@link
 * FlightRecorder}. Role changes and alarms are logged at INFO or above, and individual votes and
 * dropped messages at DEBUG.
 */
public final class LoggingObserver implements NodeObserver {
  private static final Logger LOG = LoggerFactory.getLogger("io.pekkoraft.node");

  private final GroupLogs logs;
  private final String group;
  private final String name;
  private final NodeId self;
  private final DecisionHistory history;
  private final FlightRecorder recorder;

  public LoggingObserver(
      GroupIdentity group,
      NodeId self,
      DecisionHistory history,
      FlightRecorder recorder,
      GroupLogs logs) {
    this.logs = logs;
    this.group = group.group();
    this.name = group.group() + "/" + self;
    this.self = self;
    this.history = history;
    this.recorder = recorder;
  }

  private void keep(String what) {
    history.changed(what);
    recorder.decided(what);
  }

  private void report(Level level, String what) {
    report(level, what, null);
  }

  private void report(Level level, String what, @Nullable Throwable cause) {
    keep(what);
    logs.log(LOG, level, group, name + ": " + what, cause);
  }

  @Override
  public void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
    recorder.becomes(to, term);
    if (from == to) {
      report(Level.DEBUG, "is still " + to + " in term " + term + ": " + reason);
    } else {
      report(Level.INFO, from + " -> " + to + " in term " + term + ": " + reason);
    }
    // A restore or recovery runs while the node is stopped, so it cannot be logged here when it
    // happens. Both set the term to a multiple of TERMS, so the term of the first election
    // afterwards reveals that one has happened.
    if (to == RaftStatus.Role.LEADER && term > 1 && term % GroupIdentity.TERMS == 1) {
      report(Level.INFO, "leads the group for the first time since it was restored or recovered");
    }
  }

  @Override
  public void fetches(SnapshotDescriptor snapshot, NodeId from) {
    report(
        Level.INFO,
        "fetches the snapshot up to %d, of %d bytes, from %s"
            .formatted(snapshot.index(), snapshot.length(), from));
  }

  @Override
  public void resumesFetch(SnapshotDescriptor snapshot, long storedBytes) {
    report(
        Level.INFO,
        "resumes the transfer: %d of %d bytes are here already"
            .formatted(storedBytes, snapshot.length()));
  }

  @Override
  public void snapshotMoved(SnapshotWay way, long bytes, long nanos) {
    if (way == SnapshotWay.RECEIVED) {
      report(Level.INFO, "has received the snapshot, of " + bytes + " bytes");
    }
  }

  @Override
  public void leaderKnown(NodeId leader, long term) {
    report(Level.INFO, leader + " leads term " + term);
  }

  @Override
  public void voteDecided(NodeId candidate, boolean preVote, VoteVerdict verdict) {
    if (!verdict.granted()) {
      history.refused(VoteTexts.refusal(self, candidate, preVote, verdict));
    }
    LOG.debug("{}: {} for {}: {}", name, preVote ? "pre-vote" : "vote", candidate, verdict);
  }

  @Override
  public void voteRefused(NodeId voter, boolean preVote, VoteVerdict verdict) {
    history.refused(VoteTexts.refusal(voter, self, preVote, verdict));
  }

  @Override
  public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
    LOG.debug(
        "{}: dropped {} from {}: {}",
        name,
        message.getClass().getSimpleName(),
        header.from(),
        verdict);
  }

  @Override
  public void membersChanged(Configuration members) {
    report(Level.INFO, "the members are " + members.describe());
  }

  @Override
  public void autopilot(AutopilotRule.Decision decision) {
    report(Level.INFO, "autopilot: " + decision.reason());
  }

  @Override
  public void alarm(String what) {
    report(Level.ERROR, "ALARM: " + what);
  }

  @Override
  public void hindered(String trouble) {
    report(Level.WARN, trouble.isEmpty() ? "disk and state machine keep up again" : trouble);
  }

  @Override
  public void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {
    String what = why + "; it votes and replicates as before";
    report(Level.ERROR, what, cause);
  }

  @Override
  public void versionInForce(int version) {
    report(Level.INFO, "version " + version + " of the state machine is in force");
  }

  @Override
  public void resultsDiffer(long index, NodeId other) {
    report(
        Level.ERROR,
        "by entry %d, a command has had a different result here than on %s, or has led to another state. %s"
            .formatted(index, other, ChangedBuild.RESULTS_DIFFER));
  }

  @Override
  public void appliesAgain(long index) {
    report(Level.INFO, "has resumed applying, from the state at entry " + index);
  }

  /**
   * Logs the stack trace of an expected failure only at DEBUG, because the failure's message
   * already tells the operator what to do.
   */
  @Override
  public void failed(String reason, Throwable cause) {
    boolean isExpected =
        cause instanceof JournalRefusedException
            || cause instanceof DuplicateProcessException
            || Readmission.isNeededAfter(cause);
    String what = "has stopped taking part in the group: " + reason;
    report(Level.ERROR, what, isExpected ? null : cause);
    if (isExpected) {
      LOG.debug("{}: stack trace of the failure", name, cause);
    }
  }
}
