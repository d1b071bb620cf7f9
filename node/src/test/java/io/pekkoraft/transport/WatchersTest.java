package io.pekkoraft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WatchersTest {
  private static final int TICKS_OF_ROUND = 10;

  private final Watchers watchers = new Watchers();
  private int asked;

  private Runnable watch(String process) {
    return watchers.add(
        new Watchers.Watcher(
            () -> {
              asked++;
              return List.of(process);
            },
            closed -> {},
            () -> {}));
  }

  private Set<String> namedAfter(int ticks) {
    Set<String> named = new HashSet<>();
    for (int i = 0; i < ticks; i++) {
      named.clear();
      watchers.forEachProcess(named::add);
    }
    return named;
  }

  @Test
  void each_tick_polls_a_limited_number_of_watchers_but_visits_every_watched_process() {
    Runnable unwatch = watch("rare");
    for (int i = 1; i < TICKS_OF_ROUND * Watchers.ASKED_AT_ONCE; i++) {
      var unused = watch("common");
    }
    for (int tick = 1; tick <= 3 * TICKS_OF_ROUND; tick++) {
      assertThat(namedAfter(1)).containsOnly("rare", "common");
      assertThat(asked).isEqualTo(tick * Watchers.ASKED_AT_ONCE);
    }
    unwatch.run();
    assertThat(namedAfter(2 * TICKS_OF_ROUND)).containsOnly("common");
  }
}
