package io.pekkoraft.testkit;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.LivesHeard;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.state.RaftEvent;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Test cases for {@link InvariantsTest}. Each violates one invariant on logs, snapshots or size
 * limits, and is keyed by that invariant's name.
 */
final class LogBreaks {
  private LogBreaks() {}

  static void addTo(Map<String, Consumer<BrokenGroup>> breaks) {
    logs(breaks);
    commits(breaks);
    acknowledgements(breaks);
    snapshots(breaks);
    bounds(breaks);
    disks(breaks);
  }

  private static void logs(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "I2 a leader only appends",
        g -> {
          g.appendAlone();
          g.truncate(g.leader, g.last + 1);
          g.settle(g.leader);
        });
    breaks.put(
        "I3 log matching",
        g -> {
          g.appendAlone();
          g.append(g.follower, g.forged(g.follower, g.term, 5));
          g.settle(g.follower);
        });
    breaks.put(
        "I15 nothing committed is truncated",
        g -> {
          g.truncate(g.follower, g.last);
          g.settle(g.follower);
        });
    breaks.put(
        "I15 only a conflict of terms truncates",
        g -> {
          g.append(g.follower, g.appendAlone());
          g.settle(g.follower);
          // A delayed append from the same term, which ends before the follower's last entry.
          AppendEntries late =
              new AppendEntries(
                  g.term, g.leader.state().log().slice(g.last - 1, 1, 1_000), 0, 0, 0);
          g.invariants.arrives(g.follower, g.envelope(g.leader, g.follower, late));
          g.truncate(g.follower, g.last + 1);
          g.settle(g.follower);
        });
    breaks.put(
        "I35 witnesses have no commands, and all others have all",
        g -> {
          g.append(g.follower, g.appendAlone().forWitness());
          g.settle(g.follower);
        });
    breaks.put(
        "I24 the members are those of snapshot and log",
        g -> {
          LogEntry entry = g.commitWithoutFollower();
          Configuration fewer =
              new Configuration(g.simulation.configuration().voters().subList(0, 1));
          g.record(
              g.follower,
              new RaftEvent.SnapshotInstalled(g.snapshot(entry.position(), entry.hash(), fewer)));
          g.settle(g.follower);
        });
  }

  private static void commits(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "I4 a leader has all that is committed",
        g -> {
          g.commitWithoutFollower();
          g.advance(g.follower);
          g.invariants.commits().elected(g.follower);
        });
    breaks.put(
        "I6 what is committed is the same everywhere",
        g -> {
          g.commitWithoutFollower();
          g.advance(g.follower);
          g.append(g.follower, g.forged(g.follower, g.term + 1, 5));
          g.follower.state().commitTo(g.last + 1);
          g.settle(g.follower);
        });
    breaks.put(
        "I7 a flush notice goes from a leader to a follower that completes its majority",
        g -> g.leaves(g.follower, g.other, new FlushNotice(g.term, g.last)));
    breaks.put(
        "I7 a leader commits first, and entries of its own term",
        g -> {
          g.append(g.follower, g.appendAlone());
          g.follower.state().commitTo(g.last + 1);
          g.settle(g.follower);
        });
    breaks.put(
        "I7 a majority holds on disk what is committed",
        g -> {
          g.appendAlone();
          g.leader.state().commitTo(g.last + 1);
          g.settle(g.leader);
        });
    breaks.put(
        "I7 neither of two processes of one name is counted",
        g -> {
          LivesHeard two = new LivesHeard(g.term, g.other.id(), List.of(1L, 2L), true);
          g.leaves(g.leader, g.follower, two);
          g.commitWithoutFollower();
        });
    breaks.put(
        "I8 commit never falls",
        g ->
            g.invariants
                .commits()
                .changed(
                    g.follower,
                    g.last + 1,
                    g.follower.state(),
                    g.follower.state().configuration()));
    breaks.put(
        "I8 snapshot <= applied <= commit <= last",
        g -> {
          g.commitWithoutFollower();
          g.must(() -> g.invariants.appliedIndex(g.leader) == g.last + 1);
          g.invariants
              .states()
              .restored(g.follower, g.snapshot(g.last + 1), g.leader.running().state());
          g.settle(g.follower);
        });
    breaks.put(
        "I8 a follower commits what its leader's message validates",
        g -> {
          g.propose();
          g.must(() -> g.leader.state().commitIndex() == g.last + 1);
          Envelope heartbeat =
              g.envelope(g.leader, g.follower, new Heartbeat(g.term, g.last, 0, 0));
          g.invariants.arrives(g.follower, heartbeat);
          g.follower.state().commitTo(g.last + 1);
          g.invariants.handled(g.follower, heartbeat);
        });
    breaks.put(
        "I18 what is acknowledged is in every later leader's log",
        g -> {
          g.advance(g.leader);
          g.truncate(g.leader, g.last);
          g.append(g.leader, g.forged(g.leader, g.term + 1, 5));
          g.invariants
              .commits()
              .changed(g.leader, g.last - 1, g.leader.state(), g.leader.state().configuration());
        });
  }

  private static AppendReply accepts(BrokenGroup g, long sentNanos, long previous, long index) {
    return new AppendReply(g.term, sentNanos, true, previous, index, 0);
  }

  private static void acknowledgements(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "I13 what is acknowledged is durable",
        g -> {
          g.append(g.follower, g.appendAlone());
          g.leaves(g.follower, g.leader, accepts(g, 0, g.last, g.last + 1));
        });
    breaks.put(
        "I13 what is acknowledged is the leader's",
        g -> {
          g.appendAlone();
          LogEntry forged = g.forged(g.follower, g.term, 5);
          g.append(g.follower, forged);
          g.follower
              .disk()
              .add(new LogBatch(g.follower.state().hardState(), null, 0, List.of(forged)));
          g.leaves(g.follower, g.leader, accepts(g, 0, g.last, g.last + 1));
        });
    breaks.put(
        "I14 an acknowledgement goes no further than its request",
        g -> {
          AppendEntries request = new AppendEntries(g.term, g.slice(1, 0), 0, 77, 0);
          g.invariants.arrives(g.follower, g.envelope(g.leader, g.follower, request));
          g.leaves(g.follower, g.leader, accepts(g, 77, 1, g.last));
        });
  }

  private static void snapshots(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "a contradicted member gives its state to nobody",
        g -> {
          g.follower.running().storeVerdict(new StoredVerdict(1, List.of(g.leader.id()), 1, 2));
          Bytes state = new Bytes(new byte[1]);
          g.leaves(g.follower, g.other, new SnapshotPart(g.term, g.snapshot(g.last), 0, state));
        });
    breaks.put(
        "I27 a newer snapshot takes the place of an older one",
        g -> {
          g.compacted(g.follower, g.snapshot(2));
          g.compacted(g.follower, g.snapshot(1));
        });
    breaks.put(
        "I27 a snapshot covers what is committed",
        g ->
            g.compacted(
                g.follower,
                g.snapshot(new LogPosition(g.term, 2), 5, g.simulation.configuration())));
    breaks.put(
        "I27 the log goes on where the snapshot ends",
        g ->
            g.compacted(
                g.follower,
                g.snapshot(
                    new LogPosition(g.term + 1, 2),
                    g.invariants.commits().hashAt(2),
                    g.simulation.configuration())));
    breaks.put(
        "I27 a snapshot on disk is newer than the one before",
        g -> {
          g.follower.disk().keep(g.snapshot(2));
          LogBatch older = new LogBatch(g.follower.disk().hardState(), g.snapshot(1), 0, List.of());
          g.invariants.stores(g.follower, older);
        });
    breaks.put(
        "I27 a snapshot holds the state of its index",
        g -> {
          g.commitWithoutFollower();
          g.must(() -> g.invariants.appliedIndex(g.leader) == g.last + 1);
          g.invariants
              .states()
              .restored(g.follower, g.snapshot(g.last + 1), g.follower.running().state());
        });
    breaks.put(
        "a snapshot's file is there",
        g -> {
          g.follower.running().restore(g.snapshot(g.last));
          g.elapse(1_000);
        });
  }

  private static void bounds(Map<String, Consumer<BrokenGroup>> breaks) {
    NodeSettings settings = Cluster.SETTINGS;
    breaks.put(
        "I31 what a member has yet to apply is bounded",
        g -> {
          int bytes = (int) g.simulation.settings().retainedLogBytes();
          for (int rooms = 0; rooms < 5; rooms++) {
            g.append(g.follower, g.forged(g.follower, g.term, bytes));
          }
          new HungMember(g.simulation, 1).requireBounded(g.follower);
        });
    breaks.put(
        "I31 what waits to be committed is bounded",
        g -> {
          int tooMuch = (int) settings.maxUncommittedBytes() + 1;
          g.append(g.leader, g.forged(g.leader, g.term, tooMuch));
          g.settle(g.leader);
        });
    breaks.put(
        "I31 appends that wait for an answer are bounded",
        g -> {
          for (int i = 0; i <= settings.maxInflightAppends(); i++) {
            AppendEntries append = new AppendEntries(g.term, g.slice(g.last + i, 1), 0, 0, 0);
            g.leaves(g.leader, g.follower, append);
          }
        });
    breaks.put(
        "conduct: what a follower has acknowledged is not sent again",
        g ->
            g.leaves(
                g.leader, g.follower, new AppendEntries(g.term, g.slice(g.last - 1, 1), 0, 0, 0)));
    breaks.put(
        "I31 an append is bounded",
        g -> {
          int tooMany = settings.maxAppendEntries() + 1;
          AppendEntries append = new AppendEntries(g.term, g.slice(g.last, tooMany), 0, 0, 0);
          g.leaves(g.leader, g.follower, append);
        });
    breaks.put(
        "I31 a part of a snapshot is bounded",
        g -> {
          Bytes tooLong = new Bytes(new byte[settings.snapshotPartBytes() + 1]);
          g.leaves(
              g.leader, g.follower, new InstallSnapshot(g.term, g.snapshot(1), 0, tooLong, 0, 0));
        });
    breaks.put(
        "I31 a message fits into a frame",
        g -> {
          Outcome answer = new Outcome.Committed(1, new byte[(256 << 10) + 1]);
          g.leaves(g.leader, g.follower, new ForwardReply(g.term, 1, answer));
        });
    breaks.put(
        "I31 what is under way is bounded",
        g -> {
          for (int i = 0; i < 200_000; i++) {
            g.simulation.schedule(1_000_000_000L, () -> {});
          }
          g.elapse(100);
        });
    breaks.put(
        "a run comes to an end",
        g -> {
          g.simulation.limitEvents(g.simulation.events());
          g.elapse(1_000);
        });
  }

  private static void disks(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "recovery is the fold of what is durable",
        g -> {
          g.follower.disk().add(g.batch(g.term + 1, g.follower.id()));
          g.invariants.recovered(g.follower);
        });
    breaks.put(
        "a second write while one is in flight",
        g -> {
          g.follower.running().write(1_000, g.batch(g.term, g.leader.id()));
          g.follower.running().write(1_001, g.batch(g.term, g.leader.id()));
        });
  }
}
