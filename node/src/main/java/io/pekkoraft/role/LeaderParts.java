package io.pekkoraft.role;

import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.role.leadership.LeadershipTransfer;
import io.pekkoraft.role.leadership.PublishedLeadership;
import io.pekkoraft.role.leadership.QuorumWatch;
import io.pekkoraft.role.leadership.StateFromLearners;
import io.pekkoraft.role.membership.EpochRecorder;
import io.pekkoraft.role.membership.FirstCommands;
import io.pekkoraft.role.membership.KeyLimitRecorder;
import io.pekkoraft.role.membership.MembershipChange;
import io.pekkoraft.role.membership.PeerLiveness;
import io.pekkoraft.role.membership.TimeOfDayRecorder;
import io.pekkoraft.role.membership.TrialWrite;
import io.pekkoraft.role.membership.VersionUpgrade;
import io.pekkoraft.role.read.LeaderReads;
import io.pekkoraft.role.replication.CommandAdmission;
import io.pekkoraft.role.replication.LeaderClock;
import io.pekkoraft.role.replication.LogClock;
import io.pekkoraft.role.replication.Replication;
import io.pekkoraft.role.replication.TimedCommand;
import io.pekkoraft.role.replication.TracedCommands;
import io.pekkoraft.role.request.WriteHolds;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Creates and connects the components of a {@link Leader} that last for one term. Longer-lived
 * components are in {@link Subsystems}.
 */
final class LeaderParts {
  private static final byte[] EMPTY_PAYLOAD = {};

  final QuorumWatch quorum;
  final LeaderClock clock;
  final Replication replication;
  final CommandAdmission admission;
  final LogClock logTime;
  final TimedCommand timed;
  final TracedCommands traced = new TracedCommands();

  final PublishedLeadership leadership;
  final LeadershipTransfer transfer;
  final WriteHolds holds;
  final StateFromLearners fromLearners;
  final LeaderReads reads;

  final PeerLiveness liveness;
  final VersionUpgrade version;
  final FirstCommands first;
  final EpochRecorder epoch;
  final KeyLimitRecorder keyLimit;
  final TimeOfDayRecorder timeOfDay;
  final MembershipChange membership;

  /**
   * @param byTransfer whether a leadership transfer triggered the election
   * @param earlierLeasesNanos how long the leases that were granted under earlier leaders may
   *     remain valid
   * @param append appends an entry that the leader itself creates
   * @param resume handles the requests that were held during a leadership transfer
   */
  LeaderParts(
      Subsystems subsystems,
      boolean byTransfer,
      long earlierLeasesNanos,
      BiConsumer<LogEntry.Kind, byte[]> append,
      Consumer<List<ClientRequest>> resume) {
    NodeContext node = subsystems.node;
    PeerCheck peers = subsystems.peers;
    Applying applying = subsystems.applying;
    long firstIndex = node.state().log().lastIndex() + 1;

    quorum = new QuorumWatch(node, subsystems.rounds.firstAnswersNanos());
    clock = new LeaderClock(node);
    replication =
        new Replication(
            node,
            peers,
            subsystems.requests.placements(),
            subsystems.applying.results(),
            subsystems.compaction,
            subsystems.stalls,
            clock,
            firstIndex);
    admission = new CommandAdmission(node, applying, subsystems.compaction.budget(), replication);
    logTime =
        new LogClock(
            node::monotonicNanos, firstIndex, () -> node.isUnderstoodByAll(Feature.SHARED_ENTRIES));
    timed = new TimedCommand(node, applying, replication);

    leadership =
        new PublishedLeadership(
            node, peers, applying, subsystems.stickiness, clock, byTransfer, earlierLeasesNanos);
    transfer =
        new LeadershipTransfer(
            node,
            subsystems.held,
            applying,
            subsystems.stalls,
            quorum,
            clock,
            replication,
            leadership,
            resume);
    holds = new WriteHolds(node.settings());
    fromLearners = new StateFromLearners(node, applying, subsystems.fetch, replication, leadership);
    reads = new LeaderReads(node, subsystems.reads, replication, leadership);

    liveness = new PeerLiveness(node, peers, replication, quorum);
    version = new VersionUpgrade(node, replication, liveness);
    first = new FirstCommands(node, applying, version, liveness);
    epoch = new EpochRecorder(node, applying);
    keyLimit = new KeyLimitRecorder(node);
    timeOfDay = new TimeOfDayRecorder(node, logTime, version);
    membership =
        new MembershipChange(
            node,
            replication,
            liveness,
            transfer,
            version,
            new TrialWrite(
                node, replication, () -> append.accept(LogEntry.Kind.NO_OP, EMPTY_PAYLOAD)),
            next -> append.accept(LogEntry.Kind.CONFIGURATION, ConfigurationEntry.toPayload(next)));
  }
}
