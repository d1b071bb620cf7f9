package io.pekkoraft.coordination;

import static io.pekkoraft.coordination.CoordinationWorld.LEASE_NANOS;
import static io.pekkoraft.coordination.CoordinationWorld.nanos;
import static io.pekkoraft.coordination.CoordinationWorld.session;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.coordination.HoldingEvent.Assigned;
import io.pekkoraft.coordination.HoldingEvent.Granted;
import io.pekkoraft.coordination.HoldingEvent.HandOver;
import io.pekkoraft.coordination.HoldingEvent.Lapsed;
import io.pekkoraft.coordination.HoldingEvent.LeaseLost;
import io.pekkoraft.coordination.HoldingEvent.Located;
import io.pekkoraft.coordination.HoldingEvent.Lost;
import io.pekkoraft.coordination.HoldingEvent.Refused;
import io.pekkoraft.coordination.HoldingEvent.Resumed;
import io.pekkoraft.coordination.Pong.Held;
import io.pekkoraft.coordination.Pong.Refusal;
import io.pekkoraft.coordination.Wishes.Grant;
import io.pekkoraft.coordination.Wishes.Instance;
import io.pekkoraft.log.GroupIdentity;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests how a session handles pongs, which are the leader's answers to its pings. A pong lists the
 * session's grants: the names that it holds exclusively. A session can <em>offer</em> to hold a
 * name, as it does for a singleton. The lease on such a name is <em>chained</em>, which means that
 * it ends when the leader's own lease ends.
 */
class HoldingTest {
  private static final Held X = new Held("x", 5, "", 0, false);
  private static final Held LEASE = new Held("l", 6, "me", nanos(2_000), false);

  /** The first term of a leader after a recovery or a restore. */
  private static final long RECOVERED = GroupIdentity.TERMS + 1;

  private final Holding holding = session("a");

  private static Pong pong(
      Holding to, long term, long counter, long echoMillis, long ageMillis, Held... held) {
    return new Pong(
        to.id(),
        term,
        counter,
        nanos(echoMillis),
        nanos(ageMillis),
        LEASE_NANOS,
        1,
        List.of(held),
        List.of(),
        List.of(),
        List.of());
  }

  private List<HoldingEvent> hear(long atMillis, long term, long counter, long echo, Held... held) {
    return holding.onPong(pong(holding, term, counter, echo, 0, held), nanos(atMillis));
  }

  private void ping(long atMillis) {
    holding.ping(nanos(atMillis), false);
  }

  @Test
  void a_chained_lease_starts_at_the_ping_time_minus_the_age_of_the_leaders_lease() {
    holding.offer("x");
    ping(1_000);
    List<HoldingEvent> events = holding.onPong(pong(holding, 1, 1, 1_000, 30, X), nanos(1_200));
    assertThat(events).containsExactly(new Assigned("x", 5));
    long end = nanos(1_000) - nanos(30) + LEASE_NANOS;
    assertThat(holding.holds("x", 5, end - 1)).isTrue();
    assertThat(holding.holds("x", 5, end)).isFalse();
    assertThat(holding.holds("x", 4, end - 1)).isFalse();
    assertThat(holding.holds("y", 5, end - 1)).isFalse();
  }

  @Test
  void a_lapsed_lease_is_resumed_by_the_next_pong() {
    holding.offer("x");
    ping(1_000);
    hear(1_001, 1, 1, 1_000, X);
    assertThat(holding.tick(nanos(1_409))).isEmpty();
    assertThat(holding.tick(nanos(1_410))).containsExactly(new Lapsed("x", 5));
    assertThat(holding.tick(nanos(1_460))).isEmpty();
    ping(1_500);
    assertThat(hear(1_501, 1, 2, 1_500, X)).containsExactly(new Resumed("x", 5));
    assertThat(holding.holds("x", 5, nanos(1_501))).isTrue();
  }

  /**
   * While the lease was lapsed, another session may have got the name and a greater token. A
   * recovery can lose the log entries that record this.
   */
  @Test
  void a_lapsed_lease_is_not_resumed_by_a_recovered_group() {
    holding.offer("x");
    ping(1_000);
    hear(1_001, 1, 1, 1_000, X);
    assertThat(holding.tick(nanos(5_000))).containsExactly(new Lapsed("x", 5));

    ping(60_000);
    assertThat(hear(60_001, RECOVERED, 1, 60_000, X)).containsExactly(new Lost("x", 5));
    assertThat(wishes(holding.ping(nanos(60_050), true)).released())
        .containsExactly(new Grant("x", 5));
    assertThat(hear(60_051, RECOVERED, 2, 60_050, X)).isEmpty();
    assertThat(holding.holds("x", 5, nanos(60_051))).isFalse();
    assertThat(hear(60_052, RECOVERED, 3, 60_050, new Held("x", 8, "", 0, false)))
        .containsExactly(new Assigned("x", 8));
  }

  @Test
  void a_second_restore_of_the_same_backup_is_detected_although_the_term_is_unchanged() {
    holding.offer("x");
    ping(1_000);
    hear(1_001, RECOVERED, firstCounterOfRestoreAt(100), 1_000, X);
    assertThat(holding.tick(nanos(5_000))).containsExactly(new Lapsed("x", 5));

    ping(60_000);
    assertThat(hear(60_001, RECOVERED, firstCounterOfRestoreAt(160), 60_000, X))
        .containsExactly(new Lost("x", 5));
  }

  @Test
  void a_failover_within_an_epoch_is_not_mistaken_for_a_restore() {
    holding.offer("x");
    ping(1_000);
    hear(1_001, 1, firstCounterOfRestoreAt(100), 1_000, X);
    assertThat(holding.tick(nanos(5_000))).containsExactly(new Lapsed("x", 5));

    ping(5_000);
    hear(5_001, 2, firstCounterOfRestoreAt(100), 5_000, X);
    assertThat(holding.holds("x", 5, nanos(5_001))).isTrue();
  }

  private static long firstCounterOfRestoreAt(long second) {
    CoordinationWorld world = new CoordinationWorld();
    world.epoch =
        new GroupIdentity("c", "g", 7).successor(Instant.ofEpochSecond(second), true).incarnation();
    world.lead(RECOVERED);
    return Objects.requireNonNull(world.ask(session("b"))).counter();
  }

  @Test
  void after_a_recovery_a_lost_grant_stays_lost_and_a_valid_lease_stays_valid() {
    holding.offer("x");
    holding.acquire("l", "me", nanos(2_000), nanos(1_000));
    ping(1_000);
    hear(1_001, 1, 1, 1_000, X, LEASE);
    assertThat(hear(1_002, 1, 2, 1_000, LEASE)).containsExactly(new Lost("x", 5));

    ping(2_000);
    assertThat(hear(2_001, RECOVERED, 1, 2_000, X, LEASE)).isEmpty();
    assertThat(holding.holds("x", 5, nanos(2_001))).isFalse();
    assertThat(holding.holds("l", 6, nanos(3_500))).isTrue();
  }

  @Test
  void a_stale_pong_does_not_restore_a_lost_grant() {
    holding.offer("x");
    ping(1_000);
    hear(1_001, 2, 10, 1_000, X);
    ping(1_050);
    assertThat(hear(1_052, 2, 12, 1_050)).containsExactly(new Lost("x", 5));
    assertThat(hear(1_053, 2, 11, 1_050, X)).isEmpty();
    assertThat(hear(1_054, 1, 99, 1_050, X)).isEmpty();
    assertThat(holding.holds("x", 5, nanos(1_054))).isFalse();
    assertThat(hear(1_055, 3, 1, 1_050, X)).containsExactly(new Assigned("x", 5));
  }

  @Test
  void a_released_grant_is_not_held_even_if_the_table_still_lists_it() {
    holding.offer("x");
    ping(1_000);
    hear(1_001, 1, 1, 1_000, X);
    holding.released("x", 5);
    assertThat(holding.holds("x", 5, nanos(1_001))).isFalse();
    Ping ping = holding.ping(nanos(1_050), true);
    assertThat(wishes(ping).released()).containsExactly(new Grant("x", 5));
    assertThat(hear(1_051, 1, 2, 1_050, X)).isEmpty();
    assertThat(holding.holds("x", 5, nanos(1_051))).isFalse();
    assertThat(hear(1_052, 1, 3, 1_050, new Held("x", 8, "", 0, false)))
        .containsExactly(new Assigned("x", 8));
    assertThat(wishes(holding.ping(nanos(1_100), true)).released()).isEmpty();
  }

  @Test
  void a_new_token_replaces_the_previous_grant() {
    holding.offer("x");
    ping(1_000);
    hear(1_001, 1, 1, 1_000, X);
    assertThat(hear(1_002, 1, 2, 1_000, new Held("x", 8, "", 0, false)))
        .containsExactly(new Lost("x", 5), new Assigned("x", 8));
    assertThat(holding.holds("x", 5, nanos(1_002))).isFalse();
    assertThat(holding.holds("x", 8, nanos(1_002))).isTrue();
  }

  @Test
  void pongs_for_another_boot_id_or_an_unsent_ping_are_ignored() {
    holding.offer("x");
    assertThat(hear(1_001, 1, 1, 1_000, X)).isEmpty();
    ping(1_000);
    Holding otherRun = new Holding(new SessionId(holding.id().name(), 2));
    assertThat(holding.onPong(pong(otherRun, 1, 1, 1_000, 0, X), nanos(1_001))).isEmpty();
    assertThat(hear(1_001, 1, 1, 1_001, X)).isEmpty();
    assertThat(hear(1_001, 1, 1, 1_000, X)).hasSize(1);
  }

  @Test
  void unrequested_grants_are_released() {
    ping(1_000);
    assertThat(hear(1_001, 1, 1, 1_000, X, LEASE)).isEmpty();
    assertThat(wishes(holding.ping(nanos(1_050), true)).released())
        .containsExactlyInAnyOrder(new Grant("x", 5), new Grant("l", 6));
    assertThat(holding.holds("x", 5, nanos(1_002))).isFalse();
  }

  @Test
  void a_leaving_session_accepts_no_new_grants() {
    holding.offer("x");
    holding.leave();
    ping(1_000);
    assertThat(hear(1_001, 1, 1, 1_000, X)).isEmpty();
    assertThat(wishes(holding.ping(nanos(1_050), true)).leaving()).isTrue();
  }

  @Test
  void a_handover_request_is_reported_once() {
    holding.offer("x");
    ping(1_000);
    hear(1_001, 1, 1, 1_000, X);
    Held asked = new Held("x", 5, "", 0, true);
    assertThat(hear(1_002, 1, 2, 1_000, asked)).containsExactly(new HandOver("x", 5));
    assertThat(hear(1_003, 1, 3, 1_000, asked)).isEmpty();
    assertThat(holding.holds("x", 5, nanos(1_003))).isTrue();
  }

  @Test
  void a_handover_request_is_forgotten_with_its_grant() {
    holding.offer("x");
    ping(1_000);
    Held asked = new Held("x", 5, "", 0, true);
    hear(1_001, 1, 1, 1_000, asked);
    hear(1_002, 1, 2, 1_000);

    assertThat(hear(1_003, 1, 3, 1_000, asked))
        .containsExactly(new Assigned("x", 5), new HandOver("x", 5));
  }

  // --- acquired leases

  @Test
  void an_acquired_lease_counts_from_the_send_time_of_the_ping() {
    assertThat(holding.acquire("l", "me", nanos(2_444), nanos(1_000))).isNull();
    ping(1_000);
    assertThat(hear(1_100, 1, 1, 1_000, LEASE)).containsExactly(new Granted("l", "me", 6));
    assertThat(holding.holds("l", 6, nanos(3_000) - 1)).isTrue();
    assertThat(holding.holds("l", 6, nanos(3_000))).isFalse();
    assertThat(holding.acquire("l", "me", nanos(2_444), nanos(1_200))).isEqualTo(6);
  }

  @Test
  void an_expired_lease_is_lost_permanently() {
    holding.acquire("l", "me", nanos(2_444), nanos(1_000));
    ping(1_000);
    hear(1_001, 1, 1, 1_000, LEASE);
    ping(3_100);
    assertThat(hear(3_101, 1, 2, 3_100, LEASE)).hasSize(1).first().isInstanceOf(LeaseLost.class);
    assertThat(holding.holds("l", 6, nanos(3_101))).isFalse();
    assertThat(wishes(holding.ping(nanos(3_150), true)).released())
        .containsExactly(new Grant("l", 6));
    assertThat(holding.isGone("l", nanos(3_100))).isFalse();
  }

  @Test
  void a_refusal_is_ignored_if_it_answers_a_ping_sent_before_the_request() {
    ping(900);
    holding.acquire("l", "me", nanos(2_444), nanos(1_000));
    assertThat(holding.onPong(refusal(1, 900), nanos(1_001))).isEmpty();
    ping(1_000);
    assertThat(holding.onPong(refusal(2, 1_000), nanos(1_002)))
        .containsExactly(new Refused("l", "me", "you"));
    assertThat(wishes(holding.ping(nanos(1_050), true)).acquiring()).isEmpty();
  }

  private Pong refusal(long counter, long echoMillis) {
    return new Pong(
        holding.id(),
        1,
        counter,
        nanos(echoMillis),
        0,
        LEASE_NANOS,
        1,
        List.of(),
        List.of(new Refusal("l", "you")),
        List.of(),
        List.of());
  }

  // --- watched names

  @Test
  void a_watcher_is_notified_only_when_the_location_of_a_watched_name_changes() {
    holding.watch("w");
    ping(1_000);
    assertThat(located(1, new Instance("w", 0, ""))).isEmpty();
    assertThat(located(2, new Instance("w", 5, "p"), new Instance("other", 5, "p")))
        .containsExactly(new Located("w", new Instance("w", 5, "p")));
    assertThat(located(3, new Instance("w", 5, "p"))).isEmpty();
    assertThat(located(4)).isEmpty(); // A new leader does not know the location yet.
    assertThat(located(5, new Instance("w", 9, "p"))).hasSize(1);
    assertThat(located(6, new Instance("w", 9, ""))).hasSize(1);
  }

  @Test
  void a_watcher_ignores_locations_with_an_older_token() {
    holding.watch("w");
    ping(1_000);
    assertThat(located(1, new Instance("w", 9, "p"))).hasSize(1);
    assertThat(located(2, new Instance("w", 7, "q"))).isEmpty();
    assertThat(located(3, new Instance("w", 0, ""))).hasSize(1);
    assertThat(located(4, new Instance("w", 7, "q"))).isEmpty();
    assertThat(located(5, new Instance("w", 9, "p"))).hasSize(1);
  }

  @Test
  void a_watcher_follows_a_recovered_group_whose_tokens_are_lower() {
    holding.watch("w");
    ping(1_000);
    located(1, new Instance("w", 9, "p"));
    assertThat(locatedInTerm(RECOVERED, 1, new Instance("w", 7, "q")))
        .containsExactly(new Located("w", new Instance("w", 7, "q")));
  }

  @Test
  void a_watcher_accepts_lower_tokens_after_the_group_is_formed_again() {
    holding.watch("w");
    ping(1_000);
    locatedInTerm(5, 1, new Instance("w", 9, "p"));
    ping(60_000);
    hear(60_001, 1, 1, 60_000); // begins a new session
    assertThat(located(2, new Instance("w", 7, "q")))
        .containsExactly(new Located("w", new Instance("w", 7, "q")));
  }

  private List<HoldingEvent> located(long counter, Instance... instances) {
    return locatedInTerm(1, counter, instances);
  }

  private List<HoldingEvent> locatedInTerm(long term, long counter, Instance... instances) {
    return holding.onPong(
        new Pong(
            holding.id(),
            term,
            counter,
            nanos(1_000),
            0,
            LEASE_NANOS,
            1,
            List.of(),
            List.of(),
            List.of(),
            List.of(instances)),
        nanos(1_001));
  }

  @Test
  void pings_repeat_the_requests_until_the_leader_acknowledges_them() {
    holding.offer("x");
    assertThat(holding.ping(nanos(1_000), false).wishes()).isNotNull();
    Pong known =
        new Pong(
            holding.id(),
            1,
            1,
            nanos(1_000),
            0,
            LEASE_NANOS,
            holding.ping(nanos(1_000), false).revision(),
            List.of(),
            List.of(),
            List.of(),
            List.of());
    holding.onPong(known, nanos(1_001));
    assertThat(holding.ping(nanos(1_050), false).wishes()).isNull();
    assertThat(holding.ping(nanos(1_050), true).wishes()).isNotNull();
    holding.offer("y");
    assertThat(holding.ping(nanos(1_060), false).wishes()).isNotNull();
  }

  @Test
  void invalid_or_excessive_offers_fail_with_clear_errors() {
    holding.offer("x");
    assertThatThrownBy(() -> holding.offer("x")).hasMessageContaining("offered already");
    assertThatThrownBy(() -> holding.offer("a b")).hasMessageContaining("'!' to '~'");
    for (int i = 0; i < 999; i++) {
      holding.offer("n" + i);
    }
    assertThatThrownBy(() -> holding.offer("y")).hasMessageContaining("at most 1000 names");
    Holding other = session("b");
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 999; i++) {
                other.offer("n".repeat(250) + i);
              }
            })
        .hasMessageContaining("shorter names");
  }

  private static Wishes wishes(Ping ping) {
    Wishes wishes = ping.wishes();
    if (wishes == null) {
      throw new AssertionError("no wishes");
    }
    return wishes;
  }
}
