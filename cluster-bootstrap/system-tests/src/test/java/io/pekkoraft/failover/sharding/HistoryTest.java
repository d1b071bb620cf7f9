package io.pekkoraft.failover.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.sharding.History.Handler;
import io.pekkoraft.failover.torture.Freeze;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private final History history = new History();

  private void move(String entity, long recovered) {
    history.began("a", entity, 1, new Handler(9, 10), 0);
    history.confirmed(entity, 1, 1);
    history.began("b", entity, 2, new Handler(29, 30), recovered);
  }

  @Test
  void a_handler_that_begins_after_its_entity_has_moved_to_another_node_is_a_violation() {
    move("x", 1);
    assertThat(history.violations()).isEmpty();
    history.began("a", "x", 1, new Handler(19, 50), 1);
    assertThat(history.violations()).singleElement().asString().contains("after its successor");
  }

  @Test
  void the_lenient_check_lets_the_old_host_handle_only_messages_dequeued_before_the_entity_moved() {
    move("x", 1);
    history.began("a", "x", 1, new Handler(19, 50), 1);
    assertThat(history.violationsOnAnyMachine()).isEmpty();
    history.began("a", "x", 1, new Handler(51, 52), 1);
    assertThat(history.violationsOnAnyMachine()).hasSize(1);
  }

  @Test
  void a_lost_event_is_a_violation() {
    move("x", 0);
    assertThat(history.violations()).containsExactly("x had 1 events at a, but recovered 0 at b");
  }

  @Test
  void after_an_entity_moves_its_frozen_old_host_may_handle_only_messages_dequeued_earlier() {
    move("x", 1);
    history.froze(new Freeze("a", 20, 40));
    history.began("a", "x", 1, new Handler(19, 50), 1);
    history.began("a", "x", 1, new Handler(19, 51), 1);
    assertThat(history.violations()).isEmpty();
    history.began("a", "x", 1, new Handler(52, 53), 1);
    assertThat(history.violations()).hasSize(1);
  }

  @Test
  void it_is_a_violation_if_a_node_dequeues_even_one_message_for_a_moved_entity_after_a_freeze() {
    move("x", 1);
    history.froze(new Freeze("a", 20, 40));
    history.began("a", "x", 1, new Handler(41, 42), 1);
    assertThat(history.violations()).hasSize(1);
  }
}
