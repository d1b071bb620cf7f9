package io.pekkoraft.state;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state of a member (Figure 2 of the Raft paper). The persistent part is built by applying
 * events. The commit index is volatile, and may be forgotten at a restart. Only the member's actor
 * may use an instance.
 */
@InternalApi
public final class NodeState {
  private final RaftLog log = new RaftLog();
  private HardState hardState = HardState.INITIAL;
  private final Configurations configurations;
  private @Nullable SnapshotDescriptor snapshot;
  private long commitIndex;
  private LogPosition heardCommitted = LogPosition.ZERO;

  /**
   * Creates the state of a member with an empty log.
   *
   * @param configuration the members with which the group was formed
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

  /** Returns the latest configuration in the log, whether it is committed or not (Raft 6). */
  public Configuration configuration() {
    return configurations.newest();
  }

  /**
   * Returns the position of the entry or snapshot that contains {@link #configuration}, or {@code
   * ZERO} for the configuration with which the group was formed.
   */
  public LogPosition configurationPosition() {
    return configurations.newestPosition();
  }

  /**
   * Returns the configurations that follow the position {@code earlier}, in order. The list always
   * ends with the configuration that is in effect.
   */
  public List<Configuration> configurationsSince(LogPosition earlier) {
    return configurations.since(earlier);
  }

  /** Returns the position of the last entry that this member knows to be committed. */
  public LogPosition committed() {
    return new LogPosition(log.termAt(commitIndex), commitIndex);
  }

  /**
   * Returns the latest entry that is known to be committed, even if this log does not have it. The
   * value is not persisted. A member without that entry cannot win an election (Raft 5.4.3), unless
   * a voter has lost data.
   */
  public LogPosition heardCommitted() {
    return heardCommitted;
  }

  /** Records that another member has reported this position as committed. */
  public void heardCommitted(LogPosition committed) {
    if (committed.compareTo(heardCommitted) > 0) {
      heardCommitted = committed;
    }
  }

  /**
   * Returns whether this member knows the latest configuration to be committed. If not, the
   * configuration may still be undone.
   */
  public boolean isConfigurationCommitted() {
    return configurationPosition().index() <= commitIndex;
  }

  /** Returns the latest configuration that this member knows to be committed. */
  public Configuration committedConfiguration() {
    return configurations.at(commitIndex);
  }

  /**
   * Returns the configuration that is in effect at an entry.
   *
   * @param index an index that is not below that of the newest snapshot
   */
  public Configuration configurationAt(long index) {
    return configurations.at(index);
  }

  /**
   * Returns whether a member may stand for election. Every voter may stand, including one that an
   * uncommitted configuration has removed. The removed voter may be the only member that has the
   * new configuration, and may have to lead until that configuration is committed (thesis 4.2.2).
   */
  public boolean mayStand(NodeId self, long incarnation) {
    Configuration before =
        configurations.at(Math.max(commitIndex, configurationPosition().index() - 1));
    return isVoter(configuration(), self, incarnation) || isVoter(before, self, incarnation);
  }

  private static boolean isVoter(Configuration configuration, NodeId id, long incarnation) {
    return configuration.isVoter(id) && configuration.has(id, incarnation);
  }

  /** Returns the newest snapshot, whether taken or received, or null if there is none. */
  public @Nullable SnapshotDescriptor snapshot() {
    return snapshot;
  }

  public long snapshotIndex() {
    return snapshot == null ? 0 : snapshot.index();
  }

  /**
   * Returns the index of the last entry that is known to be committed. The value is not persisted.
   */
  public long commitIndex() {
    return commitIndex;
  }

  /**
   * Records that the entries up to {@code index} are committed.
   *
   * @return true if the commit index has advanced
   * @throws IllegalArgumentException if the log ends before {@code index}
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
   * Removes the commands up to {@code through} from memory, but keeps the last {@code keptBytes}
   * bytes of the log. The removed commands must already be on disk. This is not an event, because
   * the log does not change.
   */
  public void unload(long through, long keptBytes) {
    log.unload(through, keptBytes);
  }

  /**
   * Applies an event. The persistent state changes only through this method, both in normal
   * operation and when the log is read at startup.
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
