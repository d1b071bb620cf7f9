package io.pekkoraft.coordination;

import static io.pekkoraft.coordination.CoordinationWorld.ELECTION_TIMEOUT;
import static io.pekkoraft.coordination.CoordinationWorld.GRACE;
import static io.pekkoraft.coordination.CoordinationWorld.INTERVAL;
import static io.pekkoraft.coordination.CoordinationWorld.LEASE_NANOS;
import static io.pekkoraft.coordination.CoordinationWorld.SETTINGS;
import static io.pekkoraft.coordination.CoordinationWorld.nanos;
import static io.pekkoraft.coordination.CoordinationWorld.session;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.coordination.TableCommand.Assign;
import io.pekkoraft.coordination.TableCommand.Remove;
import io.pekkoraft.coordination.TableProposal.Fate;
import io.pekkoraft.log.GroupIdentity;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the earliest time at which the leader of the coordination group revokes a grant, which is a
 * session's exclusive right to a name. A session renews its grants with pings, and the leader
 * answers with pongs. Each pong gives the session a lease on its grants. A <em>chained</em> lease
 * ends when the leader's own lease ends.
 */
class GrantsTest {
  private final CoordinationWorld world = new CoordinationWorld();
  private final Holding a = session("a");
  private final Holding b = session("b");

  /** Both sessions offer to hold the name x, and session {@code a} gets it. */
  @BeforeEach
  void a_holds_x() {
    world.lead(7);
    a.offer("x");
    b.offer("x");
    world.run(200, a, b);
    assertThat(world.holder("x")).isEqualTo(a.id());
    assertThat(world.holds(a, "x")).isTrue();
    assertThat(world.holds(b, "x")).isFalse();
  }

  /**
   * Lets only {@code b} ping until the leader makes a proposal, and returns the elapsed
   * milliseconds.
   */
  private long untilProposed() {
    long start = world.now;
    while (world.proposed.isEmpty() && world.now - start < 60_000) {
      world.elapse(1);
      if (world.now % INTERVAL == 0) {
        world.meet(b);
      }
      world.tick();
    }
    return world.now - start;
  }

  @Test
  void a_silent_holder_loses_its_name_after_an_election_timeout_plus_the_grace_period() {
    assertThat(untilProposed()).isEqualTo(ELECTION_TIMEOUT + GRACE);
    assertThat(world.proposed)
        .extracting(TableProposal::term, TableProposal::command)
        .containsExactly(tuple(7L, new Assign("x", token(), b.id(), "", 0)));
  }

  @Test
  void the_wait_before_a_revocation_begins_when_the_last_ping_was_received_not_sent() {
    Ping delayed = a.ping(nanos(world.now), false);
    world.elapse(80);
    assertThat(world.answer(delayed)).isNotNull();
    assertThat(untilProposed()).isEqualTo(ELECTION_TIMEOUT + GRACE);
  }

  @Test
  void a_session_gets_no_pong_while_a_revocation_is_pending() {
    untilProposed();
    assertThat(world.ask(a)).isNull();
    world.elapse(INTERVAL);
    assertThat(world.ask(a)).isNull();
    world.commit();
    assertThat(requireNonNull(world.ask(a)).held()).isEmpty();
    assertThat(world.holder("x")).isEqualTo(b.id());
  }

  @Test
  void a_session_gets_no_pong_while_the_outcome_of_a_revocation_is_unknown() {
    untilProposed();
    world.settle(Fate.UNKNOWN);
    assertThat(world.ask(a)).isNull();
    world.tick();
    assertThat(world.proposed).hasSize(1); // the retry
    world.settle(Fate.NOT_DONE); // The first attempt may still be applied.
    assertThat(world.ask(a)).isNull();
    world.tick();
    world.commit();
    assertThat(world.ask(a)).isNotNull();
    assertThat(world.holder("x")).isEqualTo(b.id());
  }

  @Test
  void a_proposal_that_certainly_failed_leaves_everything_as_it_was() {
    untilProposed();
    world.settle(Fate.NOT_DONE);
    world.meet(a);
    assertThat(world.holds(a, "x")).isTrue();
    world.tick();
    assertThat(world.proposed).isEmpty();
  }

  @Test
  @SuppressWarnings("deprecation") // The test ends the leadership itself.
  void a_leader_without_a_valid_lease_sends_no_pongs() {
    world.now += 409;
    assertThat(world.ask(a)).isNotNull();
    world.now += 1;
    assertThat(world.ask(a)).isNull();
    Leadership next = world.lead(8);
    assertThat(world.ask(a)).isNotNull();
    next.end();
    world.now += 1;
    assertThat(world.ask(a)).isNull();
  }

  @Test
  void a_pong_contains_the_age_of_the_last_acknowledged_heartbeat() {
    world.now += 30;
    Pong pong = requireNonNull(world.ask(a));
    assertThat(pong.provenAgeNanos()).isEqualTo(nanos(30));
    assertThat(pong.leaseNanos()).isEqualTo(LEASE_NANOS);
    assertThat(pong.echoNanos()).isEqualTo(nanos(world.now));
  }

  @Test
  void a_ping_that_was_overtaken_is_not_answered() {
    Ping first = a.ping(nanos(world.now), false);
    Ping second = a.ping(nanos(world.now) + 1, false);
    assertThat(world.answer(second)).isNotNull();
    assertThat(world.answer(first)).isNull();
    assertThat(world.answer(second)).isNull();
  }

  // --- another leader

  @Test
  void a_new_leader_revokes_a_grant_if_its_holder_is_silent_for_three_ping_intervals() {
    world.elapse(1);
    world.grants = new Grants(SETTINGS, world.table::view, 0);
    world.lead(8);
    world.meet(b);
    assertThat(untilProposed()).isEqualTo(3 * INTERVAL);
  }

  @Test
  void a_holder_that_pings_the_new_leader_keeps_its_grant() {
    world.elapse(1);
    world.grants = new Grants(SETTINGS, world.table::view, 0);
    world.lead(8);
    assertThat(world.run(5_000, a, b)).isEmpty();
    assertThat(world.holder("x")).isEqualTo(a.id());
    assertThat(world.holds(a, "x")).isTrue();
  }

  @Test
  void after_a_transfer_the_leader_waits_for_its_predecessors_chained_leases() {
    world.elapse(1);
    long elected = world.now - 1;
    world.grants = new Grants(SETTINGS, world.table::view, 0);
    world.lead(8, true, elected);
    world.meet(b);
    untilProposed();
    assertThat(world.now - elected).isEqualTo(ELECTION_TIMEOUT + GRACE);
  }

  @Test
  void after_a_transfer_the_leader_allows_for_its_predecessors_longer_election_timeout() {
    world.elapse(1);
    long elected = world.now - 1;
    world.grants = new Grants(SETTINGS, world.table::view, 0);
    world.lead(
        new Leadership(8, nanos(elected), true, nanos(3_000), LEASE_NANOS, nanos(world.now)));
    world.meet(b);
    untilProposed();
    assertThat(world.now - elected).isEqualTo(3_000 + GRACE);
  }

  @Test
  void a_reelected_leader_waits_for_the_leases_of_its_previous_term() {
    world.elapse(1);
    world.lead(9);
    world.meet(b);
    assertThat(untilProposed()).isEqualTo(ELECTION_TIMEOUT + GRACE - 1);
  }

  @Test
  void grants_and_proposals_survive_an_aborted_leadership_transfer() {
    long silentSince = world.now;
    world.elapse(200);
    world.grants.following();
    assertThat(world.ask(b)).isNull();
    world.lead(7, false, 1_000);
    untilProposed();
    assertThat(world.now - silentSince).isEqualTo(ELECTION_TIMEOUT + GRACE);
    world.grants.following();
    world.lead(7, false, 1_000);
    assertThat(world.ask(a)).isNull(); // The revocation is still pending.
    world.commit();
    assertThat(world.ask(a)).isNotNull();
  }

  @Test
  void a_coordinator_restarted_within_a_term_waits_for_earlier_proposals_and_leases() {
    Leadership present = world.lead(7, false, 1_000);
    world.elapse(10);
    long started = world.now;
    world.grants = new Grants(SETTINGS, world.table::view, nanos(started));
    world.grants.leading(present, world.epoch, nanos(world.now));
    assertThat(world.ask(b)).isNull();
    world.tick();
    assertThat(world.proposed).hasSize(1); // a no-op that commits after earlier proposals
    assertThat(world.ask(b)).isNull();
    world.settle(Fate.NOT_DONE);
    assertThat(world.ask(b)).isNull();
    world.tick();
    assertThat(world.proposed).hasSize(1);
    world.commit();
    assertThat(world.ask(b)).isNotNull();
    untilProposed();
    assertThat(world.now - started).isEqualTo(ELECTION_TIMEOUT + GRACE);
  }

  @Test
  void the_outcome_of_a_proposal_from_an_earlier_term_is_ignored() {
    untilProposed();
    TableProposal old = world.proposed.remove(0);
    world.lead(8);
    world.meet(b);
    untilProposed();
    world.grants.settled(old, Fate.NOT_DONE);
    assertThat(world.ask(a)).isNull();
  }

  @Test
  void a_stalled_leader_waits_for_pings_before_it_revokes_grants() {
    world.elapse(2_000);
    world.tick();
    assertThat(world.proposed).isEmpty();
    Long token = a.token("x");
    world.run(1_000, a, b);
    assertThat(a.token("x")).isEqualTo(token);
    assertThat(world.holds(a, "x")).isTrue();
  }

  @Test
  void a_silent_holder_keeps_a_name_that_no_other_session_offers_to_hold() {
    b.withdraw("x");
    world.run(5_000, b);
    assertThat(world.holder("x")).isEqualTo(a.id());
    world.run(50, a);
    assertThat(world.holds(a, "x")).isTrue();
  }

  // --- leases with a time to live

  @Test
  void a_lease_is_revoked_when_its_holder_is_silent_for_the_time_to_live() {
    a.acquire("l", "me", nanos(3_000), nanos(world.now));
    world.run(100, a, b);
    assertThat(world.holds(a, "l")).isTrue();
    b.withdraw("x");
    b.acquire("l", "me", nanos(3_000), nanos(world.now));
    assertThat(untilProposed()).isEqualTo(3_000 + GRACE);
  }

  @Test
  void a_new_leader_waits_the_whole_time_to_live_before_it_revokes_a_lease() {
    a.acquire("l", "me", nanos(3_000), nanos(world.now));
    world.run(100, a, b);
    b.withdraw("x");
    world.grants = new Grants(SETTINGS, world.table::view, 0);
    long elected = world.now - 5;
    world.lead(8, false, elected);
    b.acquire("l", "me", nanos(3_000), nanos(world.now));
    untilProposed();
    assertThat(world.now - elected).isEqualTo(3_000 + GRACE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_new_epoch_grants_no_lease_until_the_longest_one_in_its_table_is_over(boolean reelects) {
    a.acquire("kept", "me", nanos(3_000), nanos(world.now));
    world.run(100, a, b);
    world.lead(GroupIdentity.TERMS + 1);
    b.offer("singleton");
    b.acquire("lost", "me", nanos(1_000), nanos(world.now));
    world.run(100, b);
    if (reelects) {
      world.lead(GroupIdentity.TERMS + 2);
    }

    world.run(2_800, b);
    assertThat(world.holder("lost")).isNull();
    assertThat(world.holder("singleton")).isEqualTo(b.id());
    world.run(GRACE + 400, b);
    assertThat(world.holder("lost")).isEqualTo(b.id());
    assertThat(world.table.view().heldBy(a.id())).isEmpty();
  }

  /** In the second case the first leader has written nothing, or the first election has failed. */
  @ParameterizedTest
  @CsvSource({"1, 1", "2, 2", "1, 2"})
  void a_new_epoch_without_leases_lets_a_request_wait_for_its_own_time_to_live(
      int firstTerm, int laterTerm) {
    world.lead(GroupIdentity.TERMS + firstTerm);
    b.acquire("lost", "me", nanos(3_000), nanos(world.now));
    world.run(1_100, b);
    if (laterTerm != firstTerm) {
      world.lead(GroupIdentity.TERMS + laterTerm);
    }

    world.run(1_800, b);
    assertThat(world.holder("lost")).isNull();
    world.run(GRACE + 400, b);
    assertThat(world.holder("lost")).isEqualTo(b.id());
  }

  @Test
  void a_later_leader_does_not_repeat_the_wait_but_a_later_epoch_does() {
    world.lead(GroupIdentity.TERMS + 1);
    world.run(10_000, b);
    world.lead(GroupIdentity.TERMS + 2);
    b.acquire("first", "me", nanos(3_000), nanos(world.now));
    world.run(200, b);
    assertThat(world.holder("first")).isEqualTo(b.id());

    world.lead(2 * GroupIdentity.TERMS + 2);
    b.acquire("second", "me", nanos(1_000), nanos(world.now));
    world.run(2_900, b);
    assertThat(world.holder("second")).isNull();
    world.run(GRACE + 200, b);
    assertThat(world.holder("second")).isEqualTo(b.id());
  }

  @Test
  void an_expired_lease_is_removed_even_if_no_session_requests_it() {
    a.acquire("l", "me", nanos(3_000), nanos(world.now));
    world.run(100, a, b);
    b.withdraw("x");
    untilProposed();
    assertThat(world.proposed)
        .extracting(TableProposal::command)
        .hasOnlyElementsOfType(Remove.class);
  }

  private long token() {
    return requireNonNull(world.table.view().entry("x")).token();
  }
}
