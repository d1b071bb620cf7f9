package io.pekkoraft.cluster.member;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.directory.GrowthMark;
import io.pekkoraft.cluster.formation.Formation;
import io.pekkoraft.cluster.formation.FormerMembers;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.formation.Proposal;
import io.pekkoraft.host.RaftNodeSettings;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * What a process knows about its own place in one group, from its settings, its data directory and
 * the log. The settings of the formation and of each run follow from that. Safe to use from any
 * thread.
 */
final class LocalMembership {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

  private final ProcessContext here;
  private final Participation participation;
  private final GroupPolicy policy;
  private final GrowthMark growth;
  private final FormerMembers former = new FormerMembers();

  /** Replaced when the member rejoins as a new one. */
  private volatile GroupDirectory directory;

  private volatile boolean isAlone;

  /** Empty until the log is read. */
  private volatile List<Member> loggedMembers = List.of();

  private volatile @Nullable String whyNotVoting;

  /** Blocks. */
  LocalMembership(
      ProcessContext here,
      DataDirectory data,
      String group,
      Participation participation,
      GroupPolicy policy) {
    this.policy = policy;
    this.participation = participation;
    this.here = here;
    this.directory = data.group(group);
    this.growth = new GrowthMark(data.files(), group);
    this.isAlone = listsOnlyItself() && !directory.isLater() && !growth.isSet();
  }

  Identity identity() {
    return directory.identity();
  }

  GroupDirectory directory() {
    return directory;
  }

  /** The member is a new one from now on. */
  void replaceDirectory(GroupDirectory ofNewMember) {
    directory = ofNewMember;
  }

  FormerMembers former() {
    return former;
  }

  /** The part of the process's autopilot that applies to this group. */
  AutopilotSettings autopilot() {
    return policy.autopilot(here.configuration().protocol().autopilot());
  }

  boolean isAsConfigured() {
    return participation instanceof Participation.Configured;
  }

  boolean listsOnlyItself() {
    return here.list().ids().size() == 1 && !here.joins();
  }

  /** Whether no other member votes: by the log, or by the settings until the log is read. */
  boolean isAlone() {
    return isAlone;
  }

  /** The group that this node really belongs to has other voters, whatever its log says. */
  void knowsOfOtherVoters() {
    isAlone = false;
  }

  void membersLogged(Configuration members) {
    loggedMembers = members.members();
    NodeId self = identity().node();
    isAlone = members.has(self, identity().incarnation()) && members.isMajority(self::equals);
  }

  /** Whether the log has a member that is known to be at this address. */
  boolean hasMemberAt(String address) {
    return loggedMembers.stream().anyMatch(one -> address.equals(here.book().address(one.id())));
  }

  /** Why this member does not vote yet; empty if it votes, or is not meant to. */
  String whyNotVoting() {
    return Objects.requireNonNullElse(whyNotVoting, "");
  }

  void whyNotVoting(String reason) {
    whyNotVoting = reason;
  }

  /** Whether this member is meant to vote, and does not yet. */
  boolean waitsToVote() {
    return whyNotVoting != null;
  }

  void waitsNoLonger() {
    whyNotVoting = null;
  }

  /** Stores whether the group has other voters. Blocks. */
  void updateGrowthMark() {
    growth.update(() -> !isAlone);
  }

  /** Stores that the log was founded: from now on an empty log is a lost one. Blocks. */
  static void markStarted(GroupDirectory ofRun) {
    try {
      ofRun.markStarted();
    } catch (IOException e) {
      LOG.warn("the data directory cannot be marked as started: {}", e.toString());
    }
  }

  Formation.Settings formationSettings() {
    return new Formation.Settings(
        identity(),
        here.address(),
        here.list(),
        here.book(),
        TimeAndChance.of(here.system()).random().nextLong(),
        directory.wasStarted(),
        here.configuration().journalPlugin(),
        here.configuration().askAgainAfter(),
        // A member that has lost its disk returns only to a place that it still has.
        here.joins() && (directory.mayBeFirst() || !directory.isLater()),
        here.configuration().learner()
            || (participation instanceof Participation.Joins joins && joins.asLearner()),
        directory.isLater(),
        directory.isLater() || directory.followsDeleted(),
        directory.mayBeFirst() && !here.joins() && !listsOnlyItself(),
        participation instanceof Participation.Forms,
        policy.takesTurns(),
        autopilot(),
        former);
  }

  RaftNodeSettings runSettings(Proposal proposal, boolean mayFound, StateMachine stateMachine) {
    NodeConfiguration configuration = here.configuration();
    return new RaftNodeSettings(
        proposal.group(),
        identity().node(),
        identity().incarnation(),
        PresentAddresses.of(
            proposal.configuration(),
            here.book(),
            line ->
                GroupLogs.of(here.system()).log(LOG, Level.INFO, proposal.group().group(), line)),
        mayFound,
        stateMachine,
        directory.snapshots(),
        configuration.protocol(),
        configuration.journalPlugin(),
        configuration.snapshotPlugin(),
        configuration.maxRequests(),
        here.isWitness(identity().node()),
        directory.followsDeleted());
  }
}
