package io.pekkoraft.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TurnsTest {
  private static final List<Load> ROW = List.of(Load.forMillis(64, 256, 0));

  /** Confirms the given numbers of writes, each in a second of wall and processor time. */
  private static final class Scripted implements Contender {
    private final long failures;
    private final List<Integer> writes;
    private int turn;

    Scripted(long failures, List<Integer> writes) {
      this.failures = failures;
      this.writes = writes;
    }

    @Override
    public LoadResult run(Load load) {
      return new LoadResult(writes.get(turn++), failures, 1, 1, 2, 3, 4);
    }

    @Override
    public long cpuNanos() {
      return TimeUnit.SECONDS.toNanos(turn);
    }
  }

  @Test
  void the_ratio_is_the_median_of_the_turns_and_not_the_ratio_of_the_medians() {
    Turns turns =
        new Turns(
            new Scripted(0, List.of(300, 400, 800)), new Scripted(0, List.of(100, 800, 400)), ROW);

    assertThat(turns.measure("other", 3, 1))
        .contains(
            "| 256 | 64 | 400 | 400 | 2.00 (0.50 to 3.00) | 2.0 | 2.0 | 2,500.0 | 2,500.0 |\n");
  }

  @Test
  void a_turn_with_failed_writes_gives_no_figure() {
    Turns turns = new Turns(new Scripted(0, List.of(100)), new Scripted(3, List.of(100)), ROW);

    assertThatIllegalStateException()
        .isThrownBy(() -> turns.measure("other", 1, 1))
        .withMessageStartingWith("3 writes failed");
  }
}
