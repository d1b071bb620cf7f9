package io.pekkoraft.node;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.context.CommandTimes;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.role.context.SnapshotWay;
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.IdentityRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes each notification to two observers, in order. */
final class ObserverPair implements NodeObserver {
  private final NodeObserver one;
  private volatile NodeObserver other;

  ObserverPair(NodeObserver one, NodeObserver other) {
    this.one = one;
    this.other = other;
  }

  synchronized void add(NodeObserver later) {
    other = new ObserverPair(other, later);
  }

  @Override
  public void membersChanged(Configuration members) {
    one.membersChanged(members);
    other.membersChanged(members);
  }

  @Override
  public void membersCommitted(Configuration members) {
    one.membersCommitted(members);
    other.membersCommitted(members);
  }

  @Override
  public void removed() {
    one.removed();
    other.removed();
  }

  @Override
  public void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
    one.roleChanged(from, to, term, reason);
    other.roleChanged(from, to, term, reason);
  }

  @Override
  public void leaderKnown(NodeId leader, long term) {
    one.leaderKnown(leader, term);
    other.leaderKnown(leader, term);
  }

  @Override
  public void leading(@Nullable Leadership leadership) {
    one.leading(leadership);
    other.leading(leadership);
  }

  @Override
  public void voteDecided(NodeId candidate, boolean preVote, VoteVerdict verdict) {
    one.voteDecided(candidate, preVote, verdict);
    other.voteDecided(candidate, preVote, verdict);
  }

  @Override
  public void voteRefused(NodeId voter, boolean preVote, VoteVerdict verdict) {
    one.voteRefused(voter, preVote, verdict);
    other.voteRefused(voter, preVote, verdict);
  }

  @Override
  public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
    one.dropped(header, message, verdict);
    other.dropped(header, message, verdict);
  }

  @Override
  public void fetches(SnapshotDescriptor snapshot, NodeId from) {
    one.fetches(snapshot, from);
    other.fetches(snapshot, from);
  }

  @Override
  public void resumesFetch(SnapshotDescriptor snapshot, long storedBytes) {
    one.resumesFetch(snapshot, storedBytes);
    other.resumesFetch(snapshot, storedBytes);
  }

  @Override
  public void snapshotMoved(SnapshotWay way, long bytes, long nanos) {
    one.snapshotMoved(way, bytes, nanos);
    other.snapshotMoved(way, bytes, nanos);
  }

  @Override
  public void commandTimed(CommandTimes times) {
    one.commandTimed(times);
    other.commandTimed(times);
  }

  @Override
  public void commandAnswered(long nanos) {
    one.commandAnswered(nanos);
    other.commandAnswered(nanos);
  }

  @Override
  public void requestFailed(Outcome outcome) {
    one.requestFailed(outcome);
    other.requestFailed(outcome);
  }

  @Override
  public void alarm(String what) {
    one.alarm(what);
    other.alarm(what);
  }

  @Override
  public void autopilot(AutopilotRule.Decision decision) {
    one.autopilot(decision);
    other.autopilot(decision);
  }

  @Override
  public void hindered(String trouble) {
    one.hindered(trouble);
    other.hindered(trouble);
  }

  @Override
  public void missing(@Nullable NodeId member) {
    one.missing(member);
    other.missing(member);
  }

  @Override
  public void missingEnded(@Nullable NodeId member, String how) {
    one.missingEnded(member, how);
    other.missingEnded(member, how);
  }

  @Override
  public void diskHangs(boolean hangs) {
    one.diskHangs(hangs);
    other.diskHangs(hangs);
  }

  @Override
  public void sleeps(boolean asleep) {
    one.sleeps(asleep);
    other.sleeps(asleep);
  }

  @Override
  public void fellAsleep(List<NodeId> absent) {
    one.fellAsleep(absent);
    other.fellAsleep(absent);
  }

  @Override
  public void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {
    one.stoppedApplying(why, cause);
    other.stoppedApplying(why, cause);
  }

  @Override
  public void versionInForce(int version) {
    one.versionInForce(version);
    other.versionInForce(version);
  }

  @Override
  public void resultsDiffer(long index, NodeId member) {
    one.resultsDiffer(index, member);
    other.resultsDiffer(index, member);
  }

  @Override
  public void appliesAgain(long index) {
    one.appliesAgain(index);
    other.appliesAgain(index);
  }

  @Override
  public void failed(String reason, Throwable cause) {
    one.failed(reason, cause);
    other.failed(reason, cause);
  }
}
