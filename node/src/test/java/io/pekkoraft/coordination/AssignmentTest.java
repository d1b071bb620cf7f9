package io.pekkoraft.coordination;

import static io.pekkoraft.coordination.CoordinationWorld.GRACE;
import static io.pekkoraft.coordination.CoordinationWorld.REBALANCE_AFTER;
import static io.pekkoraft.coordination.CoordinationWorld.SETTINGS;
import static io.pekkoraft.coordination.CoordinationWorld.nanos;
import static io.pekkoraft.coordination.CoordinationWorld.session;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.coordination.HoldingEvent.Assigned;
import io.pekkoraft.coordination.HoldingEvent.Granted;
import io.pekkoraft.coordination.HoldingEvent.HandOver;
import io.pekkoraft.coordination.HoldingEvent.Located;
import io.pekkoraft.coordination.HoldingEvent.Refused;
import io.pekkoraft.coordination.Wishes.Instance;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how the leader of the coordination group assigns the names of singletons and leases to
 * sessions, and rebalances them.
 */
class AssignmentTest {
  private static final long TTL = 3_000;

  private final CoordinationWorld world = new CoordinationWorld();
  private final Holding a = session("a");
  private final Holding b = session("b");

  @BeforeEach
  void lead() {
    world.lead(7);
  }

  private void stopAndRelease(Holding session, String name) {
    Long token = session.token(name);
    if (token != null) {
      session.released(name, token);
    }
  }

  /** A client keeps running while the data of all members is erased. */
  @Test
  void a_session_joins_a_newly_formed_group_with_a_lower_term() {
    a.offer("x");
    world.run(300, a);
    assertThat(world.holds(a, "x")).isTrue();
    SessionId before = a.id();
    CoordinationWorld formedAgain = new CoordinationWorld();
    formedAgain.now = world.now + 1_000;
    formedAgain.lead(1);
    assertThat(formedAgain.run(7_000, a)).isEmpty();
    assertThat(a.id()).isEqualTo(before);
    assertThat(formedAgain.run(1_000, a)).anyMatch(Assigned.class::isInstance);
    assertThat(formedAgain.holds(a, "x")).isTrue();
    assertThat(a.id()).isNotEqualTo(before);
  }

  @Test
  void names_are_spread_over_the_sessions_that_offer_to_hold_them() {
    for (String name : List.of("n1", "n2", "n3", "n4", "n5")) {
      a.offer(name);
      b.offer(name);
    }
    Holding c = session("c");
    c.offer("n5");
    world.run(300, a, b, c);
    assertThat(world.table.view().heldBy(a.id())).hasSize(2);
    assertThat(world.table.view().heldBy(b.id())).hasSize(2);
    assertThat(world.holder("n1")).isEqualTo(a.id()); // In a tie, the lower session name wins.
    assertThat(world.holder("n5")).isEqualTo(c.id());
  }

  @Test
  void no_name_is_assigned_until_all_sessions_have_had_time_to_find_the_leader() {
    a.offer("x");
    world.elapse(149);
    world.meet(a);
    world.tick();
    assertThat(world.proposed).isEmpty();
    world.elapse(1);
    world.tick();
    assertThat(world.proposed).hasSize(1);
  }

  @Test
  void a_lasting_imbalance_is_corrected_by_moving_one_name_at_a_time() {
    a.offer("n1");
    a.offer("n2");
    a.offer("n3");
    a.offer("n4");
    world.run(300, a, b);
    b.offer("n1");
    b.offer("n2");
    b.offer("n3");
    b.offer("n4");
    assertThat(world.run(REBALANCE_AFTER - 100, a, b)).isEmpty();
    List<HoldingEvent> events = world.run(200, a, b);
    assertThat(events).containsExactly(new HandOver("n1", 101));
    assertThat(world.holds(a, "n1")).isTrue(); // Session a holds n1 until the singleton stops.
    stopAndRelease(a, "n1");
    world.run(300, a, b);
    assertThat(world.holder("n1")).isEqualTo(b.id());
    stopAndRelease(a, "n2");
    world.run(300, a, b);
    assertThat(world.holder("n2")).isEqualTo(b.id());
    world.run(3 * REBALANCE_AFTER, a, b);
    assertThat(world.table.view().heldBy(a.id())).hasSize(2);
  }

  @Test
  void a_released_name_is_reassigned_immediately() {
    a.offer("x");
    b.offer("x");
    world.run(300, a, b);
    a.withdraw("x");
    stopAndRelease(a, "x");
    assertThat(world.run(50, a, b)).hasOnlyElementsOfType(Assigned.class).hasSize(1);
    assertThat(world.holder("x")).isEqualTo(b.id());
  }

  @Test
  void a_released_name_that_no_session_offers_to_hold_is_removed() {
    a.offer("x");
    world.run(300, a, b);
    a.withdraw("x");
    stopAndRelease(a, "x");
    world.run(100, a, b);
    assertThat(world.holder("x")).isNull();
    assertThat(a.hasHandedOverAll()).isTrue();
  }

  @Test
  void no_name_is_assigned_to_a_session_that_is_leaving() {
    a.offer("x");
    a.leave();
    world.run(300, a, b);
    assertThat(world.holder("x")).isNull();
    b.offer("x");
    world.run(100, a, b);
    assertThat(world.holder("x")).isEqualTo(b.id());
  }

  @Test
  void no_name_is_assigned_to_a_silent_session() {
    a.offer("x");
    world.meet(a);
    world.elapse(400);
    world.meet(b);
    world.tick();
    world.tick();
    assertThat(world.proposed).isEmpty();
  }

  // --- leases

  @Test
  void a_lease_has_one_holder_and_refusals_name_its_owner() {
    a.acquire("l", "one", nanos(TTL), nanos(world.now));
    world.meet(a);
    b.acquire("l", "two", nanos(TTL), nanos(world.now));
    world.meet(b); // Session a's request is not committed yet, so session b's stays pending.
    world.commit();
    assertThat(world.meet(a)).containsExactly(new Granted("l", "one", 101));
    world.elapse(1);
    assertThat(world.meet(b)).containsExactly(new Refused("l", "two", "one"));
    b.acquire("l", "one", nanos(TTL), nanos(world.now));
    world.elapse(1);
    assertThat(world.meet(b)).containsExactly(new Refused("l", "one", "one"));
    a.acquire("l", "two", nanos(TTL), nanos(world.now));
    world.elapse(1);
    assertThat(world.meet(a)).containsExactly(new Refused("l", "two", "one"));
  }

  @Test
  void a_restarted_owner_gets_the_lease_after_its_old_lease_expires() {
    a.acquire("l", "one", nanos(TTL), nanos(world.now));
    world.run(100, a);
    long silentSince = world.now;
    world.elapse(400);
    Holding later = new Holding(new SessionId(a.id().name(), 2));
    later.acquire("l", "one", nanos(TTL), nanos(world.now));
    b.acquire("l", "two", nanos(TTL), nanos(world.now));
    assertThat(world.run(100, b)).containsExactly(new Refused("l", "two", "one"));
    List<HoldingEvent> events = world.run(2_550, later);
    assertThat(events).isEmpty();
    assertThat(world.now - silentSince).isLessThan(TTL + GRACE);
    assertThat(world.run(100, later)).hasOnlyElementsOfType(Granted.class).hasSize(1);
  }

  @Test
  void a_lease_that_is_given_back_is_free() {
    a.acquire("l", "one", nanos(TTL), nanos(world.now));
    world.run(100, a);
    long since = nanos(world.now);
    stopAndRelease(a, "l");
    assertThat(a.isGone("l", since)).isFalse();
    world.run(150, a);
    assertThat(a.isGone("l", since)).isTrue();
    assertThat(world.holder("l")).isNull();
  }

  @Test
  void a_release_is_not_confirmed_while_an_assignment_is_pending() {
    long since = nanos(world.now);
    a.acquire("l", "one", nanos(TTL), nanos(world.now));
    world.meet(a);
    a.forget("l");
    world.elapse(1);
    world.meet(a);
    world.elapse(1);
    world.meet(a);
    assertThat(a.isGone("l", since)).isFalse();
    world.commit();
    assertThat(world.run(200, a)).isEmpty(); // Session a releases the unwanted lease at once.
    assertThat(a.isGone("l", since)).isTrue();
    assertThat(world.holder("l")).isNull();
  }

  @Test
  void a_time_to_live_out_of_range_is_rejected() {
    for (long wrong : new long[] {0, -1, 999_999, nanos(86_400_001)}) {
      assertThatThrownBy(() -> a.acquire("l", "one", wrong, 0))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("1 ms to a day");
    }
  }

  // --- watched names

  @Test
  void watchers_learn_the_location_of_a_singleton_and_keep_it_across_a_leader_change() {
    a.offer("x");
    b.watch("x");
    world.run(300, a, b);
    a.acting("x", 101, "path");
    assertThat(world.run(100, a, b))
        .containsExactly(new Located("x", new Instance("x", 101, "path")));
    world.grants = new Grants(SETTINGS, world.table::view, 0);
    world.lead(8);
    assertThat(world.run(100, b)).isEmpty(); // Session a has not pinged the new leader yet.
    assertThat(world.run(1_000, a, b)).isEmpty();
    assertThat(world.run(1_000, b)).containsExactly(new Located("x", new Instance("x", 101, "")));
  }
}
