package io.pekkoraft.failover.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.torture.Freeze;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryTest {
  private final History history = new History();

  private void move(String entity, long recovered) {
    history.began("a", entity, 1, 10, 0);
    history.confirmed(entity, 1, 1);
    history.began("b", entity, 2, 30, recovered);
  }

  @Test
  void a_handler_after_that_of_the_successor_is_found() {
    move("x", 1);
    assertThat(history.violations()).isEmpty();
    history.began("a", "x", 1, 50, 1);
    assertThat(history.violations()).singleElement().asString().contains("after its successor");
  }

  @Test
  void a_lost_event_is_found() {
    move("x", 0);
    assertThat(history.violations()).containsExactly("x had 1 events at a, but recovered 0 at b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "y"})
  void a_freeze_excuses_only_one_handler(String second) {
    move("x", 1);
    move("y", 1);
    history.froze(new Freeze("a", 20, 40));
    history.began("a", "x", 1, 50, 1);
    assertThat(history.violations()).isEmpty();
    history.began("a", second, 1, 51, 1);
    assertThat(history.violations()).hasSize(1);
  }
}
