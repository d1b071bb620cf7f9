package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.host.Pacer.Turn;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link Pacer}, which lets many members take turns at one kind of work, such as elections.
 */
class PacerTest {
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Long> pausesMillis = new ArrayList<>();
  private final List<Integer> told = new ArrayList<>();
  private long nanos;
  private final Pacer pacer = new Pacer(2, () -> nanos, this::schedule, tasks::add);

  private void schedule(Duration pause, Runnable task) {
    pausesMillis.add(pause.toMillis());
    timers.add(task);
  }

  private List<Turn> members(int count) {
    return IntStream.range(0, count).mapToObj(i -> pacer.newTurn(() -> told.add(i))).toList();
  }

  private void endPause(long millisWaitedForThreads) {
    timers.remove().run();
    nanos += millisWaitedForThreads * 1_000_000;
    tasks.remove().run();
  }

  @Test
  void a_process_with_few_members_is_not_paced() {
    assertThat(members(Pacer.FEW_MEMBERS)).allMatch(Turn::take);
    assertThat(timers).isEmpty();
  }

  @Test
  void many_members_get_one_turn_each_in_order_and_in_batches() {
    List<Turn> turns = members(Pacer.FEW_MEMBERS + 1);
    assertThat(turns.stream().filter(Turn::take).toList()).containsExactly(turns.get(0));
    assertThat(turns.get(1).take()).isFalse();
    turns.get(2).cancel();

    endPause(0);

    assertThat(told).containsExactly(1, 3);
    assertThat(turns.get(1).take()).isTrue();
    assertThat(turns.get(1).take()).isFalse();
    endPause(0);
    assertThat(told).containsExactly(1, 3, 4, 5);
  }

  @Test
  void pauses_grow_with_the_load_up_to_a_limit() {
    members(100).forEach(Turn::take);

    endPause(50);
    endPause(60_000);
    endPause(0);

    assertThat(pausesMillis).containsExactly(10L, 210L, 500L, 10L);
  }

  @Test
  void a_member_gets_its_turn_at_once_if_no_other_member_is_waiting() {
    Turn turn = members(100).get(0);
    assertThat(turn.take()).isTrue();

    endPause(0);

    assertThat(timers).isEmpty();
    assertThat(turn.take()).isTrue();
  }
}
