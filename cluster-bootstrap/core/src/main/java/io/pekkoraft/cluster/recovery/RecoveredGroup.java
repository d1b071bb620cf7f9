package io.pekkoraft.cluster.recovery;

import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.formation.FormationActor;
import io.pekkoraft.cluster.formation.FormationEvent;
import io.pekkoraft.cluster.formation.FormationSerializer;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.formation.Proposal;
import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.JournalSerializer;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.wal.inspection.OfflineLog;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Writes the data of a one-member group that replaces an earlier group. */
public final class RecoveredGroup {
  /**
   * The new group's first term is the first multiple of this number above the old group's term.
   * Each term needs an election of about half a second, so the members of the old group would need
   * years to reach that term.
   */
  public static final long TERMS = GroupIdentity.TERMS;

  private static final int BATCH_ENTRIES = 10_000;
  private static final int BATCH_BYTES = 1 << 20;

  private static final AtomicLong LAST_SECOND = new AtomicLong();

  private RecoveredGroup() {}

  /**
   * Returns the current time in whole seconds. Each call returns a later second than the previous
   * call in this process.
   */
  public static Instant now() {
    long second = TimeUnit.MICROSECONDS.toSeconds(TimeAndChance.ofProcess().timeOfDayMicros());
    return Instant.ofEpochSecond(LAST_SECOND.updateAndGet(last -> Math.max(last + 1, second)));
  }

  /**
   * Returns the identity of the group that replaces {@code before}.
   *
   * @param term the first term of the new group, from {@link #termAfter}
   */
  public static GroupIdentity identity(GroupIdentity before, long term, Instant time) {
    return before.successor(time, term == TERMS);
  }

  /** Given the old group's highest known term, returns a term that the old group cannot reach. */
  public static long termAfter(long newest) {
    return (newest / TERMS + 1) * TERMS;
  }

  /**
   * Writes the initial data of the group's only member.
   *
   * @param directory the group's new directory, which contains at most the snapshot's files
   * @param state the snapshot and log from which the group continues
   * @param term the first term, from {@link #termAfter}
   * @param invited the nodes that may join the new group automatically; see {@link
   *     Proposal#invites}
   */
  public static void write(
      GroupDirectory directory,
      OfflineLog log,
      GroupIdentity group,
      NodeState state,
      long term,
      List<NodeId> invited)
      throws IOException {
    Identity self = directory.identity();
    // No address is recorded: the process may now run on a different machine.
    Configuration alone =
        new Configuration(List.of(new Member(self.node(), self.incarnation(), "")));
    Configuration first =
        new Configuration(alone.members(), invited.stream().map(Member::toLearn).toList());
    writeFormation(log, self, new Proposal(group, first));
    writeLog(log, new Founded(group, self.node(), self.incarnation(), first), alone, state, term);
    directory.markStarted();
    directory.markOnlyCopy();
  }

  private static void writeFormation(OfflineLog log, Identity self, Proposal proposal)
      throws IOException {
    List<FormationEvent> events =
        List.of(
            new FormationEvent.Promised(proposal),
            new FormationEvent.Formed(proposal),
            new FormationEvent.Started());
    String id = FormationActor.persistenceId(self, false);
    for (int i = 0; i < events.size(); i++) {
      log.write(id, i + 1L, new FormationSerializer(), events.get(i));
    }
  }

  /** Writes the surviving log, followed by a configuration entry with only the new member. */
  private static void writeLog(
      OfflineLog log, Founded founded, Configuration members, NodeState state, long term)
      throws IOException {
    JournalSerializer serializer = new JournalSerializer();
    String id = JournalSettings.persistenceId(founded);
    long sequenceNr = 1;
    log.write(id, sequenceNr++, serializer, founded);
    HardState hardState = new HardState(term, null);
    SnapshotDescriptor snapshot = state.snapshot();
    RaftLog entries = state.log();
    long index = entries.base().index();
    while (index < entries.lastIndex()) {
      EntrySlice next = entries.slice(index, BATCH_ENTRIES, BATCH_BYTES);
      LogBatch batch = new LogBatch(hardState, snapshot, 0, next.entries());
      log.write(id, sequenceNr++, serializer, batch);
      snapshot = null;
      index = next.lastIndex();
    }
    LogEntry alone =
        LogEntry.following(
            entries.lastHash(),
            index + 1,
            term,
            LogEntry.Kind.CONFIGURATION,
            ConfigurationEntry.toPayload(members));
    log.write(id, sequenceNr, serializer, new LogBatch(hardState, snapshot, 0, List.of(alone)));
  }
}
