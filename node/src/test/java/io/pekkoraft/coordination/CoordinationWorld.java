package io.pekkoraft.coordination;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.coordination.Grants.Answer;
import io.pekkoraft.coordination.TableProposal.Fate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A test fixture with one leader of the coordination group. The test drives each exchange between
 * the leader and a session. The leader and the sessions share one virtual clock in milliseconds.
 * Proposals stay pending until {@link #commit}.
 */
final class CoordinationWorld {
  static final long ELECTION_TIMEOUT = 500;

  /**
   * The time that a running message handler gets to finish after its lease has expired: 100 ms,
   * measured on a clock that may be 10 % fast.
   */
  static final long GRACE = 110;

  static final long INTERVAL = 50;
  static final long REBALANCE_AFTER = 10_000;

  /**
   * The length of the leader's lease: 500 ms * (1 - 0.1) / (1 + 0.1), for a clock drift of 10 %.
   */
  static final long LEASE_NANOS = 409_090_909;

  static final GrantsSettings SETTINGS =
      new GrantsSettings(
          nanos(ELECTION_TIMEOUT), 0.1, nanos(INTERVAL), nanos(100), nanos(REBALANCE_AFTER));

  final CoordinationTable table = new CoordinationTable();
  final List<TableProposal> proposed = new ArrayList<>();
  Grants grants = new Grants(SETTINGS, table::view, 0);
  long now = 1_000;
  long epoch;
  private long index = 100;
  private @Nullable Leadership leadership;

  static long nanos(long millis) {
    return millis * 1_000_000;
  }

  static Holding session(String name) {
    return new Holding(new SessionId("pekko://s@" + name + ":1", 1));
  }

  Leadership lead(long term) {
    return lead(term, false, now);
  }

  Leadership lead(long term, boolean byTransfer, long elected) {
    return lead(new Leadership(term, nanos(elected), byTransfer, 0, LEASE_NANOS, nanos(now)));
  }

  Leadership lead(Leadership fresh) {
    leadership = fresh;
    grants.leading(fresh, epoch, nanos(now));
    return fresh;
  }

  /** Advances the clock and renews the leader's lease. */
  @SuppressWarnings("deprecation") // The fixture calls acknowledged(), as a member would.
  void elapse(long millis) {
    now += millis;
    if (leadership != null) {
      leadership.acknowledged(nanos(now));
    }
  }

  @Nullable Pong ask(Holding session) {
    return answer(session.ping(nanos(now), false));
  }

  @Nullable Pong answer(Ping ping) {
    Answer answer = grants.onPing(ping, nanos(now));
    proposed.addAll(answer.proposals());
    return answer.pong();
  }

  List<HoldingEvent> meet(Holding session) {
    Pong pong = ask(session);
    return pong == null ? List.of() : session.onPong(pong, nanos(now));
  }

  void tick() {
    proposed.addAll(grants.tick(nanos(now)));
  }

  /** Applies all pending proposals. */
  void commit() {
    List<TableProposal> all = List.copyOf(proposed);
    proposed.clear();
    for (TableProposal proposal : all) {
      table.apply(++index, proposal.command().toBytes());
      grants.settled(proposal, Fate.APPLIED);
    }
  }

  void settle(Fate fate) {
    List<TableProposal> all = List.copyOf(proposed);
    proposed.clear();
    all.forEach(proposal -> grants.settled(proposal, fate));
  }

  /** Advances the clock while the sessions ping at each interval. Proposals commit immediately. */
  List<HoldingEvent> run(long millis, Holding... sessions) {
    List<HoldingEvent> events = new ArrayList<>();
    for (long end = now + millis; now < end; ) {
      elapse(INTERVAL);
      for (Holding session : sessions) {
        events.addAll(meet(session));
        commit();
      }
      tick();
      commit();
    }
    for (Holding session : sessions) {
      events.addAll(meet(session));
    }
    return events;
  }

  boolean holds(Holding session, String name) {
    Long token = session.token(name);
    return token != null && session.holds(name, token, nanos(now));
  }

  @Nullable SessionId holder(String name) {
    TableEntry entry = table.view().entry(name);
    return entry == null ? null : entry.holder();
  }
}
