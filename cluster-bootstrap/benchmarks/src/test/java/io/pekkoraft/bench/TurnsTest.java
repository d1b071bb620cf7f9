package io.pekkoraft.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TurnsTest {
  private static final Load ROW = Load.forMillis(64, 256, 0);

  /**
   * A fake system under test. In each turn, which is one timed run of the load, it reports the next
   * of the given write counts. Each turn takes one second of wall-clock time and one second of
   * processor time.
   */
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
    public Totals totals() {
      long cpu = TimeUnit.SECONDS.toNanos(turn);
      return new Totals(cpu, cpu / 4, 1_000L * turn, 2_000_000L * turn, 100L * turn);
    }
  }

  /** A fake system that writes at half its speed for two runs after a heavy load. */
  private static final class Compacting implements Contender {
    private int slowRuns;

    @Override
    public LoadResult run(Load load) {
      int writes = slowRuns > 0 ? 50 : 100;
      slowRuns = load.outstanding() > 1 ? 2 : slowRuns - 1;
      return new LoadResult(writes, 0, 1, 1, 2, 3, 4);
    }

    @Override
    public Totals totals() {
      return new Totals(0, 0, 0, 0, 0);
    }
  }

  @Test
  void the_ratio_is_the_quotient_of_the_printed_rates() {
    assertThat(turnsOf(300, 400, 800).beside("other", turnsOf(100, 800, 400)))
        .startsWith("medians of 3 turns of 1 s")
        .contains("| 256 | 64 | 400 | 400 | 1.0 (0.50 to 3.0) | 2.0 | 2.0 | 2,500.0 | 2,500.0 |\n");
  }

  @Test
  void a_turn_with_failed_writes_is_rejected() {
    assertThatIllegalStateException()
        .isThrownBy(() -> new Turns(1, Delays.NONE).take(new Scripted(3, List.of(100)), ROW))
        .withMessageStartingWith("3 writes failed");
  }

  @Test
  void the_counters_of_a_turn_are_divided_by_its_writes() {
    assertThat(turnsOf(200, 200).beside("other", turnsOf(100, 100)))
        .endsWith("| 256 | 64 | 50 % | 25 % | 25 % | 5.0 | 10.0 | 10.0 | 20.0 |\n");
  }

  @Test
  void a_turn_that_is_faster_than_the_emulated_delays_allow_is_rejected() {
    assertThatIllegalStateException()
        .isThrownBy(() -> new Turns(1, new Delays(1, 0.3)).take(new Scripted(0, List.of(100)), ROW))
        .withMessageContaining("the delays are not in force");
  }

  @Test
  void a_separately_measured_load_does_not_pay_for_the_background_work_of_the_previous_load() {
    List<Load> rows = List.of(ROW, Load.forMillis(1, 256, 0));
    Turns turns = new Turns(10, Delays.NONE);
    turns.takeSeparatelyAfter(2, new Compacting(), rows);
    assertThat(turns.beside("itself", turns))
        .startsWith("one turn of 10 s")
        .contains("| 256 | 1 | 100 | 100 | 1.0 |");
  }

  private static Turns turnsOf(Integer... writes) {
    Contender contender = new Scripted(0, List.of(writes));
    Turns turns = new Turns(1, Delays.NONE);
    for (int i = 0; i < writes.length; i++) {
      turns.take(contender, ROW);
    }
    return turns;
  }
}
