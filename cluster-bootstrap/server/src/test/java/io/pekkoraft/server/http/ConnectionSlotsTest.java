package io.pekkoraft.server.http;

import static io.pekkoraft.server.http.ConnectionSlots.LongRequest.LOCK_WAIT;
import static io.pekkoraft.server.http.ConnectionSlots.LongRequest.WATCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.server.http.ConnectionSlots.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionSlotsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger used = new AtomicInteger();
  private final ConnectionSlots slots = new ConnectionSlots(8, used, nanos::get);
  private final List<Integer> closed = new ArrayList<>();
  private final List<Slot> table = IntStream.range(0, 8).mapToObj(this::open).toList();

  private Slot open(int number) {
    nanos.incrementAndGet();
    return slots.open(() -> closed.add(number)).orElseThrow();
  }

  @Test
  void a_new_connection_replaces_the_longest_idle_one_and_never_a_busy_one() {
    table.get(0).requested();
    table.get(1).requested();
    table.get(1).beginLong(WATCH);
    Slot newcomer = open(8);
    assertThat(newcomer.isServed()).isFalse();
    assertThat(newcomer.replaceIdle()).as("no connection has been idle long enough").isFalse();

    nanos.addAndGet(ConnectionSlots.IDLE.toNanos());
    table.get(2).wrote();
    assertThat(newcomer.replaceIdle()).isTrue();
    assertThat(closed).containsExactly(3);
    assertThat(used).hasValue(8);
  }

  @Test
  void an_excess_connection_replaces_the_oldest_excess_one_that_has_sent_no_request() {
    nanos.addAndGet(ConnectionSlots.IDLE.toNanos());
    open(100).requested();
    IntStream.rangeClosed(1, ConnectionSlots.BEYOND).forEach(i -> open(100 + i));
    assertThat(closed).containsExactly(101);
  }

  @Test
  void a_connection_is_refused_if_all_connections_beyond_the_limit_are_busy() {
    IntStream.range(0, ConnectionSlots.BEYOND).forEach(i -> open(100 + i).requested());
    assertThat(slots.open(() -> {})).isEmpty();
  }

  @Test
  void a_connection_beyond_the_limit_is_served_as_soon_as_another_one_closes() {
    Slot newcomer = open(8);
    table.get(0).closed();
    assertThat(used).hasValue(7);
    assertThat(newcomer.isServed()).isTrue();
    assertThat(closed).isEmpty();
  }

  @Test
  void a_busy_connection_beyond_the_limit_is_served_before_a_newer_one() {
    open(8).requested();
    table.get(0).closed();
    assertThat(open(9).isServed()).isFalse();
  }

  @Test
  void watches_leave_slots_for_lock_waiters_and_both_leave_slots_for_other_requests() {
    table.forEach(Slot::requested);
    assertThat(table.subList(0, 6)).allMatch(slot -> slot.beginLong(WATCH));
    assertThat(table.get(6).beginLong(WATCH)).isFalse();
    assertThat(table.get(6).beginLong(LOCK_WAIT)).isTrue();
    assertThat(table.get(7).beginLong(LOCK_WAIT)).isFalse();

    table.get(6).answered();
    table.get(0).closed();
    assertThat(table.get(7).beginLong(WATCH)).isTrue();
  }
}
