package io.pekkoraft.testkit;

import io.pekkoraft.api.Effect;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.codec.EnvelopeSerializer;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.ProtocolState;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.testkit.engine.EventQueue;
import io.pekkoraft.testkit.engine.ReadOperation;
import io.pekkoraft.testkit.fault.Recovery;
import io.pekkoraft.testkit.fault.SwarmWorld;
import io.pekkoraft.testkit.invariant.TimerChecks;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Test cases for {@link InvariantsTest}. Each case violates one invariant about clients, state
 * machines or liveness. Its key in the map is the title of that invariant.
 */
final class ClientBreaks {
  private ClientBreaks() {}

  static void addTo(Map<String, Consumer<BrokenGroup>> breaks) {
    machines(breaks);
    skips(breaks);
    clients(breaks);
    sessions(breaks);
    timers(breaks);
    effects(breaks);
    versions(breaks);
    results(breaks);
    liveness(breaks);
  }

  private static LogEntry first(BrokenGroup g) {
    return g.leader.state().log().entry(1);
  }

  private static void machines(Map<String, Consumer<BrokenGroup>> breaks) {
    byte[] nothing = {};
    breaks.put(
        "I5 what is applied is committed",
        g -> {
          LogEntry entry = g.appendAlone();
          g.invariants.states().applied(g.follower, entry, nothing, g.follower.running().state());
        });
    breaks.put(
        "I5 all state machines agree",
        g -> {
          LogEntry entry = g.commitWithoutFollower();
          g.must(() -> g.invariants.appliedIndex(g.leader) == entry.index());
          byte[] wrong = {1};
          g.invariants.states().applied(g.follower, entry, wrong, g.follower.running().state());
        });
    breaks.put(
        "I8 the commit that the application is told never falls",
        g -> g.invariants.states().handed(g.follower, g.snapshot(1)));
    breaks.put(
        "I16 what is committed is handed over in order, once",
        g -> g.invariants.states().handed(g.follower, List.of(first(g))));
    breaks.put(
        "I16 entries are applied in order, once",
        g ->
            g.invariants
                .states()
                .applied(g.follower, first(g), nothing, g.follower.running().state()));
    breaks.put(
        "I16 entries go by in order, once",
        g -> g.invariants.states().held(g.follower, first(g), g.follower.running().state(), 1));
    breaks.put(
        "I16 a state machine never goes back",
        g ->
            g.invariants
                .states()
                .restored(g.follower, g.snapshot(1), g.follower.running().state()));
  }

  private static void skips(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "I33 only what a committed entry names is skipped",
        g -> g.invariants.states().skipped(g.follower, first(g)));
    breaks.put(
        "I33 what is skipped is in no state behind that",
        g -> {
          LogEntry skip = g.skipWithoutFollower();
          g.invariants
              .states()
              .applied(g.follower, skip, new byte[0], g.follower.running().state());
        });
  }

  /** An entry that holds this operation's command. */
  private static LogEntry entry(long index, long operation) {
    byte[] command = ByteBuffer.allocate(Long.BYTES).putLong(operation).array();
    return LogEntry.following(1, index, 1, LogEntry.Kind.COMMAND, command);
  }

  private static void clients(Map<String, Consumer<BrokenGroup>> breaks) {
    byte[] wrong = {1, 2, 3};
    breaks.put(
        "I17 what is acknowledged is committed",
        g -> {
          g.cut(g.leader);
          g.invariants.clients().answered(g.propose(), new Outcome.Committed(g.last, wrong));
        });
    breaks.put(
        "I17 the answer is the result",
        g ->
            g.invariants
                .clients()
                .answered(g.answered, new Outcome.Committed(g.answered.committedIndex(), wrong)));
    breaks.put(
        "I19 every command was proposed",
        g -> g.invariants.clients().committed(entry(g.last + 1, 1_000)));
    breaks.put(
        "I19 a command proposed once is committed once",
        g -> g.invariants.clients().committed(entry(g.last + 1, g.answered.id())));
    breaks.put(
        "I19 what certainly failed has no effect",
        g -> {
          Operation failed = g.propose();
          failed.complete(new Outcome.NoLeader("broken"));
          g.invariants.clients().committed(entry(g.last + 1, failed.id()));
        });
    breaks.put(
        "I21 what is asked after an answer comes after it",
        g -> g.invariants.clients().committed(entry(g.last, g.propose().id())));
    breaks.put(
        "I22 a read sees all that it must",
        g -> {
          ReadOperation read = g.read();
          read.complete(new Outcome.Committed(g.last - 1, new byte[Long.BYTES]));
        });
    breaks.put(
        "I22 a read shows the state that it names",
        g -> g.read().complete(new Outcome.Committed(g.last, new byte[Long.BYTES])));
    breaks.put("a read is never appended", g -> g.read().mayTakeEffect());
    breaks.put(
        "bytes that nobody wrote are no message",
        g ->
            new SwarmWorld(g.simulation)
                .deliverBytes(
                    g.follower.index(),
                    new EnvelopeSerializer()
                        .toBinary(
                            g.envelope(g.leader, g.follower, new Heartbeat(g.term, 0, 0, 0)))));
  }

  /**
   * Returns a session entry that carries this log time, which is the time that the leader writes
   * into its entries.
   */
  private static LogEntry ofSession(long index, long logTimeNanos) {
    byte[] payload = SessionEntry.toPayload(new SessionRequest.Tick().toBytes(), logTimeNanos);
    return LogEntry.following(1, index, 1, LogEntry.Kind.SESSION, payload);
  }

  /** Makes the leader apply an entry whose command starts a one-second timer. */
  private static TimerChecks.Watch withTimer(BrokenGroup g) {
    TimerChecks.Watch watch = g.invariants.timers().new Watch();
    watch.started("t", 1_000_000_000L, 0);
    watch.applied(g.leader, ofSession(g.last + 1, 1));
    return watch;
  }

  private static void timers(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "I37 timers are due at the same entry on all members",
        g -> {
          withTimer(g);
          g.invariants.timers().new Watch().applied(g.follower, ofSession(g.last + 1, 1));
        });
    breaks.put(
        "I37 a timer is due once",
        g -> {
          TimerChecks.Watch watch = withTimer(g);
          watch.due("t");
          watch.due("t");
          watch.applied(g.leader, ofSession(g.last + 2, 2_000_000_000L));
        });
    breaks.put(
        "I37 a timer is never early",
        g -> {
          TimerChecks.Watch watch = withTimer(g);
          watch.due("t");
          watch.applied(g.leader, ofSession(g.last + 2, 1_000_000_000L));
        });
    breaks.put(
        "I37 a timer is due once the log knows that its time is over",
        g -> withTimer(g).applied(g.leader, ofSession(g.last + 2, 1_000_000_001L)));
  }

  private static void effects(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "I38 only an effect of what is applied is carried out",
        g -> g.invariants.effects().begun(g.leader, new Effect(g.last + 1, 0, new byte[0], 0)));
    breaks.put(
        "I38 what the log says to be done has been carried out",
        g -> {
          byte[] done = new SessionRequest.EffectDone(g.last, 0).toBytes();
          byte[] payload = SessionEntry.toPayload(done, 1);
          g.invariants
              .effects()
              .applied(
                  g.leader, LogEntry.following(1, g.last + 1, 1, LogEntry.Kind.SESSION, payload));
        });
  }

  private static void versions(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "I39 a version is in force once all members have known it",
        g -> {
          byte[] payload = SessionEntry.toPayload(new SessionRequest.RaiseVersion(2).toBytes(), 1);
          g.invariants
              .versions()
              .applied(g.leader, LogEntry.following(1, g.last, 1, LogEntry.Kind.SESSION, payload));
        });
  }

  private static void results(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "nobody's results differ, so nobody says so",
        g -> g.invariants.observerOf(g.leader).resultsDiffer(g.last, g.follower.id()));
  }

  private static void sessions(Map<String, Consumer<BrokenGroup>> breaks) {
    ProtocolState none = new ProtocolState();
    breaks.put(
        "I20 a command of a session takes effect once",
        g -> {
          LogEntry command = entry(g.last + 1, 1_000);
          g.invariants.sessions().applied(g.follower, ofSession(g.last + 1, 0), command, none);
          g.invariants.sessions().applied(g.follower, ofSession(g.last + 2, 0), command, none);
        });
    breaks.put(
        "I20 log time never goes back",
        g -> g.invariants.sessions().applied(g.follower, ofSession(g.last + 1, 7), null, none));
    breaks.put(
        "I20 all members hold the same sessions",
        g -> {
          g.leader
              .running()
              .propose(
                  new OperatorRequest(
                      LogEntry.Kind.SESSION, new SessionRequest.Open(1_000).toBytes()) {
                    @Override
                    public void answered(Outcome outcome) {}
                  });
          g.elapse(1_000);
          LogEntry opened = g.leader.state().log().entry(g.last + 1);
          g.invariants.sessions().applied(g.follower, opened, null, none);
        });
    breaks.put(
        "I20 a session is told what became of its command",
        g ->
            g.invariants
                .sessions()
                .answered(1_000, new Outcome.Committed(g.last, new byte[0]), false));
  }

  private static void recover(BrokenGroup g) {
    new Recovery(g.simulation).check(() -> {});
  }

  private static void liveness(Map<String, Consumer<BrokenGroup>> breaks) {
    breaks.put(
        "L1 a leader is elected",
        g -> {
          g.simulation.nodes().forEach(g::cut);
          g.elapse(3_000);
          recover(g);
        });
    breaks.put(
        "L2 a command is committed",
        g -> {
          g.simulation.nodes().forEach(node -> node.running().storage().holdWrites());
          recover(g);
        });
    breaks.put(
        "L3 all members converge",
        g -> {
          g.follower.running().slowApply(1_000_000_000, 1_000_000_000);
          for (int i = 0; i < 60; i++) {
            g.propose();
            g.elapse(20); // so that each command is applied in a separate task
          }
          recover(g);
        });
    breaks.put(
        "L4 few terms are needed",
        g ->
            new Recovery(g.simulation)
                .check(() -> {
                  g.propose();
                  AppendReply later = new AppendReply(g.term + 9, 0, false, 0, 0, 0);
                  g.simulation.scheduleAt(
                      g.simulation.nowNanos(),
                      g.leader,
                      EventQueue.ANY_BOOT,
                      g.envelope(g.other, g.leader, later));
                }));
    breaks.put(
        "L5 no client waits beyond its deadline",
        g -> {
          g.cut(g.follower);
          g.elapse(3_000); // the follower times out and starts a pre-vote
          g.simulation.network().healAll();
          Operation lost = g.simulation.operations().propose(g.other, 16, Duration.ofHours(1));
          g.invariants.clients().proposed(lost); // counts the operation a second time
          recover(g);
        });
    breaks.put(
        "L6 a follower that lags gets on",
        g -> {
          g.follower.running().storage().holdWrites();
          recover(g);
        });
    breaks.put(
        "L7 a leader that reaches a quorum stays the leader",
        g -> {
          g.cut(g.leader);
          new PartialPartition(g.simulation, 1).holds(g.leader, 5);
        });
    breaks.put(
        "L8 a member whose state machine hangs answers",
        g -> {
          g.cut(g.follower);
          g.elapse(3_000); // until the follower's last reply is too old
          new HungMember(g.simulation, 1).requireAnswers(g.follower);
        });
    breaks.put(
        "L8 a group with a healthy majority accepts writes",
        g -> {
          g.cut(g.follower);
          g.cut(g.other);
          new HungMember(g.simulation, 1).check();
        });
  }
}
