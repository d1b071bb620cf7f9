package io.pekkoraft.cluster.formation;

import static io.pekkoraft.cluster.formation.StartQueue.BATCH;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class StartQueueTest {
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final StartQueue queue = new StartQueue(timers::add);
  private final List<Runnable> turns = new ArrayList<>();
  private final List<Integer> started = new ArrayList<>();

  private void enter(int groups) {
    for (int i = 0; i < groups; i++) {
      int group = i;
      turns.add(() -> started.add(group));
      if (queue.enter(turns.get(group))) {
        started.add(group);
      }
    }
  }

  @Test
  void a_group_with_a_leader_makes_room_for_one_that_still_waits() {
    enter(BATCH + 3);
    queue.leave(turns.get(BATCH));
    assertThat(started).hasSize(BATCH);
    queue.leave(turns.get(0));
    queue.leave(turns.get(0));
    assertThat(started).hasSize(BATCH + 1).endsWith(BATCH + 1);
  }

  @Test
  void groups_without_a_leader_delay_the_next_batch_only_for_a_while() {
    enter(2 * BATCH + 1);
    timers.remove().run();
    assertThat(started).hasSize(2 * BATCH);
    timers.remove().run();
    assertThat(started).hasSize(2 * BATCH + 1).isSorted();
    assertThat(timers).isEmpty();
  }

  @Test
  void groups_ask_less_often_while_many_have_no_leader() {
    enter(2 * BATCH);
    timers.remove().run();
    assertThat(queue.pauseOfForming(Duration.ofSeconds(1))).hasSeconds(9);
    turns.forEach(queue::leave);
    assertThat(queue.pauseOfForming(Duration.ofSeconds(1))).hasSeconds(1);
  }
}
