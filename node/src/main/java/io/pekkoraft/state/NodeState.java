package io.pekkoraft.state;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows and must not forget, as the fold of its events, and the one thing it may
 * forget: how far the log is committed (Raft, Figure 2). Belongs to the node's actor.
 */
@ApiMayChange
public final class NodeState {
  private final RaftLog log = new RaftLog();
  private HardState hardState = HardState.INITIAL;
  private final Configurations configurations;
  private @Nullable SnapshotDescriptor snapshot;
  private long commitIndex;
  private LogPosition heardCommitted = LogPosition.ZERO;

  /**
   * @param configuration the members that the group was formed with
   */
  public NodeState(Configuration configuration) {
    this.configurations = new Configurations(configuration);
  }

  public long term() {
    return hardState.term();
  }

  public @Nullable NodeId votedFor() {
    return hardState.votedFor();
  }

  public HardState hardState() {
    return hardState;
  }

  public RaftLog log() {
    return log;
  }

  /** The members: the newest configuration of the log, committed or not (Raft 6). */
  public Configuration configuration() {
    return configurations.newest();
  }

  /** The entry that has it, or the snapshot; {@code ZERO} for what the group was formed with. */
  public LogPosition configurationPosition() {
    return configurations.newestPosition();
  }

  /** Those since the one that stands there, in their order; the last one is in force. */
  public List<Configuration> configurationsSince(LogPosition earlier) {
    return configurations.since(earlier);
  }

  /** How far the log is committed, as far as this node knows. */
  public LogPosition committed() {
    return new LogPosition(log.termAt(commitIndex), commitIndex);
  }

  /**
   * The newest entry that is known to be committed, whether or not this log has it; volatile. A
   * member that lacks it can win no election (Raft 5.4.3), unless a voter has lost what it had.
   */
  public LogPosition heardCommitted() {
    return heardCommitted;
  }

  /** Another member says that this is committed. */
  public void heardCommitted(LogPosition committed) {
    if (committed.compareTo(heardCommitted) > 0) {
      heardCommitted = committed;
    }
  }

  /** Whether the members are committed, as far as this node knows: else they may go back. */
  public boolean isConfigurationCommitted() {
    return configurationPosition().index() <= commitIndex;
  }

  /** The newest configuration that is committed, as far as this node knows. */
  public Configuration committedConfiguration() {
    return configurations.at(commitIndex);
  }

  /**
   * The configuration in force at an entry.
   *
   * @param index not below the newest snapshot
   */
  public Configuration configurationAt(long index) {
    return configurations.at(index);
  }

  /**
   * Whether a member may stand for election: a voter, and one that an uncommitted configuration has
   * removed. It may be the only one with that entry, and needed until it is committed (thesis
   * 4.2.2).
   */
  public boolean mayStand(NodeId self, long incarnation) {
    Configuration before =
        configurations.at(Math.max(commitIndex, configurationPosition().index() - 1));
    return isVoter(configuration(), self, incarnation) || isVoter(before, self, incarnation);
  }

  private static boolean isVoter(Configuration configuration, NodeId id, long incarnation) {
    return configuration.isVoter(id) && configuration.has(id, incarnation);
  }

  /** The newest snapshot, own or received, or null. */
  public @Nullable SnapshotDescriptor snapshot() {
    return snapshot;
  }

  public long snapshotIndex() {
    return snapshot == null ? 0 : snapshot.index();
  }

  /** Highest entry known to be committed; volatile. */
  public long commitIndex() {
    return commitIndex;
  }

  /**
   * Notes that entries up to {@code index} are committed.
   *
   * @return true if that is news
   * @throws IllegalArgumentException if the log does not reach so far
   */
  public boolean commitTo(long index) {
    if (index <= commitIndex) {
      return false;
    }
    if (index > log.lastIndex()) {
      throw new IllegalArgumentException("commit " + index + " is beyond the end of " + log);
    }
    commitIndex = index;
    return true;
  }

  /**
   * Leaves the commands up to an entry to the journal, which has to have them; the newest {@code
   * keptBytes} of the log stay. No event: the log is the same.
   */
  public void unload(long through, long keptBytes) {
    log.unload(through, keptBytes);
  }

  /**
   * Folds an event in. Live operation and recovery go through here and nowhere else.
   *
   * @throws IllegalArgumentException if the event cannot follow this state
   */
  public void apply(RaftEvent event) {
    if (event instanceof RaftEvent.EntriesAppended appended) {
      log.append(appended.entries());
      configurations.appended(appended.entries());
    } else if (event instanceof RaftEvent.TermAdvanced advanced) {
      onTermAdvanced(advanced);
    } else if (event instanceof RaftEvent.VoteCast cast) {
      onVoteCast(cast);
    } else if (event instanceof RaftEvent.StickinessPromised promised) {
      hardState = hardState.holdingOffFor(promised.nanos());
    } else if (event instanceof RaftEvent.ReadmissionNeeded) {
      hardState = hardState.inNeedOfReadmission();
    } else if (event instanceof RaftEvent.StartKnown known) {
      hardState = hardState.knowing(known.start());
    } else if (event instanceof RaftEvent.LogTruncated truncated) {
      onLogTruncated(truncated);
    } else if (event instanceof RaftEvent.SnapshotInstalled installed) {
      onSnapshotInstalled(installed.snapshot());
    } else if (event instanceof RaftEvent.LogCompacted compacted) {
      onLogCompacted(compacted);
    } else {
      throw new IllegalArgumentException("unknown event " + event);
    }
  }

  private void onTermAdvanced(RaftEvent.TermAdvanced advanced) {
    if (advanced.term() <= term()) {
      throw new IllegalArgumentException("term " + advanced.term() + " does not follow " + term());
    }
    hardState = hardState.inTerm(advanced.term());
  }

  private void onVoteCast(RaftEvent.VoteCast cast) {
    NodeId votedFor = hardState.votedFor();
    if (cast.term() != term() || (votedFor != null && !votedFor.equals(cast.candidate()))) {
      throw new IllegalArgumentException(cast + " cannot follow " + hardState);
    }
    hardState = hardState.votingFor(cast.candidate());
  }

  private void onLogTruncated(RaftEvent.LogTruncated truncated) {
    if (truncated.fromIndex() <= commitIndex) {
      throw new IllegalArgumentException(
          "cannot truncate from " + truncated.fromIndex() + ": committed to " + commitIndex);
    }
    log.truncateFrom(truncated.fromIndex());
    configurations.truncatedFrom(truncated.fromIndex());
  }

  private void onSnapshotInstalled(SnapshotDescriptor installed) {
    if (installed.index() <= commitIndex) {
      throw new IllegalArgumentException(
          "snapshot " + installed.index() + " is not newer than commit " + commitIndex);
    }
    log.restartAt(installed.position(), installed.chainHash());
    snapshot = installed;
    configurations.installed(installed.position(), installed.configuration());
    commitIndex = Math.max(commitIndex, installed.index());
  }

  private void onLogCompacted(RaftEvent.LogCompacted compacted) {
    if (compacted.firstIndex() > compacted.snapshot().index() + 1) {
      throw new IllegalArgumentException(compacted + " would leave a hole");
    }
    log.dropTo(compacted.firstIndex() - 1);
    snapshot = compacted.snapshot();
    configurations.compactedTo(snapshotIndex());
  }
}
