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
import io.pekkoraft.cluster.formation.Start;
import io.pekkoraft.cluster.formation.StartFacts;
import io.pekkoraft.cluster.formation.StartFacts.Fact;
import io.pekkoraft.cluster.formation.StartRule;
import io.pekkoraft.host.RaftNodeSettings;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.role.context.DiskOrigin;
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
 * This node's view of its own membership in one group, based on its settings, its data directory
 * and the log. It builds the settings for the formation and for the member's actors. Thread-safe.
 */
final class LocalMembership {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

  private final ProcessContext here;
  private final Participation participation;
  private final GroupPolicy policy;
  private final GrowthMark growth;
  private final boolean wasGrown;
  private final DiskOrigin origin;
  private final FormerMembers former = new FormerMembers();

  /** The member's directory. It is replaced when the node rejoins as a new member. */
  private volatile GroupDirectory directory;

  private volatile boolean isAlone;

  /** How the current member starts, as {@link StartRule} has decided; null until then. */
  private volatile @Nullable Start start;

  /**
   * Whether the group is known to exist. The value is kept across a rejoin, so that the new member
   * does not form the group again.
   */
  private volatile boolean knowsOfGroup;

  /** The members of the configuration in the log; empty until the log is read. */
  private volatile List<Member> loggedMembers = List.of();

  private volatile @Nullable String whyNotVoting;

  /** Opens the group's directory. Blocks. */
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
    this.origin = data.origin(group, here.mayBlock());
    this.growth = new GrowthMark(data.files(), group);
    this.wasGrown = listsOnlyItself() && growth.isSet();
    this.isAlone =
        directory.isOnlyCopy() || (listsOnlyItself() && !directory.isLater() && !wasGrown);
  }

  Identity identity() {
    return directory.identity();
  }

  GroupDirectory directory() {
    return directory;
  }

  /** Switches to the directory and identity of a replacement member. */
  void replaceDirectory(GroupDirectory ofNewMember) {
    start = null;
    directory = ofNewMember;
  }

  FormerMembers former() {
    return former;
  }

  /** Returns the autopilot settings that apply to this group. */
  AutopilotSettings autopilot() {
    return policy.autopilot(here.configuration().protocol().autopilot());
  }

  boolean isAsConfigured() {
    return participation instanceof Participation.Configured;
  }

  /**
   * Whether the settings list no other member. Other members may nevertheless have joined the
   * group.
   */
  boolean listsOnlyItself() {
    return here.list().ids().size() == 1;
  }

  boolean isSoleFounder() {
    return StartRule.isSoleFounder(factsOfSettings());
  }

  /**
   * Describes a backup from an earlier epoch of this group. Returns an empty string if no such
   * backup is known.
   */
  String earlierBackup() {
    return participation instanceof Participation.Configured configured
        ? configured.earlierBackup()
        : "";
  }

  @Nullable Start start() {
    return start;
  }

  void starts(Start decided) {
    start = decided;
    if (decided == Start.JOIN || decided == Start.RETURN) {
      knowsOfGroup = true;
      knowsOfOtherVoters();
    }
  }

  /**
   * Whether this member is the only voter. Until the log is read, the answer is based on the
   * settings and on the marks in the data directory.
   */
  boolean isAlone() {
    return isAlone;
  }

  /**
   * Records that this node belongs to a group with other voters, even if its own log lists no other
   * voter.
   */
  void knowsOfOtherVoters() {
    isAlone = false;
  }

  void membersLogged(Configuration members) {
    loggedMembers = members.members();
    NodeId self = identity().node();
    isAlone = members.has(self, identity().incarnation()) && members.isMajority(self::equals);
  }

  /** Whether the configuration in the log has a member that is known to be at this address. */
  boolean hasMemberAt(String address) {
    return loggedMembers.stream().anyMatch(one -> address.equals(here.book().address(one.id())));
  }

  /** Returns the reason why this member is not a voter yet; empty if no promotion is pending. */
  String whyNotVoting() {
    return Objects.requireNonNullElse(whyNotVoting, "");
  }

  void whyNotVoting(String reason) {
    whyNotVoting = reason;
  }

  /** Whether this member is waiting to be promoted to a voter. */
  boolean waitsToVote() {
    return whyNotVoting != null;
  }

  void waitsNoLonger() {
    whyNotVoting = null;
  }

  /** Records in the data directory whether the group has other voters. Blocks. */
  void updateGrowthMark() {
    if (listsOnlyItself()) {
      growth.update(() -> !isAlone);
    }
    try {
      if (!isAlone) {
        directory.markReplicated();
      }
    } catch (IOException e) {
      LOG.warn("the data directory cannot be marked as replicated: {}", e.toString());
    }
  }

  /** Records that the log was initialized. From now on, an empty log means data loss. Blocks. */
  static void markStarted(GroupDirectory ofRun) {
    try {
      ofRun.markStarted();
    } catch (IOException e) {
      LOG.warn("the data directory cannot be marked as started: {}", e.toString());
    }
  }

  private StartFacts factsOfSettings() {
    return StartFacts.NONE
        .with(Fact.JOINS, here.joins())
        .with(
            Fact.LEARNS,
            here.configuration().learner()
                || (participation instanceof Participation.Joins joins && joins.asLearner()))
        .with(Fact.LISTS_ONLY_ITSELF, listsOnlyItself())
        .with(Fact.BESIDE_BACKUPS, !earlierBackup().isEmpty());
  }

  private StartFacts facts() {
    return factsOfSettings()
        .with(Fact.HAS_RUN, directory.wasStarted())
        .with(Fact.IS_REPLACEMENT, directory.isLater())
        .with(Fact.HAD_MEMBER, !directory.mayBeFirst() || wasGrown)
        .with(Fact.WAS_TOLD, knowsOfGroup);
  }

  Formation.Settings formationSettings() {
    return new Formation.Settings(
        identity(),
        here.address(),
        here.list(),
        here.book(),
        TimeAndChance.of(here.system()).random().nextLong(),
        facts(),
        here.configuration().journalPlugin(),
        here.configuration().askAgainAfter(),
        directory.isLater() || directory.followsDeleted(),
        participation instanceof Participation.Forms,
        policy.takesTurns(),
        autopilot(),
        former,
        here.mayTell());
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
        directory.followsDeleted(),
        here.writeGate(),
        origin);
  }
}
