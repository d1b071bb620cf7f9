package io.pekkoraft.mailbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PauseBudgetTest {
  private long used;
  private long live;
  private long oldGarbage;
  private long collections;
  private int fullCollections;
  private final LiveHeap heap =
      new LiveHeap(
          new LiveHeap.Heap() {
            @Override
            public long maxBytes() {
              return 100;
            }

            @Override
            public long usedBytes() {
              return used;
            }

            @Override
            public long collections() {
              return collections;
            }

            @Override
            public long usedBytesAfterLastCollection() {
              return live + oldGarbage;
            }

            @Override
            public void collectFully() {
              fullCollections++;
              collectYoung(live, 0);
            }
          });
  private final PauseBudget budget = new PauseBudget(heap);

  private void collectYoung(long liveBytes, long garbageBytes) {
    live = liveBytes;
    oldGarbage = garbageBytes;
    used = liveBytes + garbageBytes;
    collections++;
  }

  private void pauseWith(long bytes) {
    used = bytes;
    budget.measure();
  }

  private boolean isSpentWith(long liveBytes) {
    return isSpentWith(liveBytes, 0);
  }

  private boolean isSpentWith(long liveBytes, long garbageBytes) {
    collectYoung(liveBytes, garbageBytes);
    budget.measure();
    return budget.isSpent();
  }

  @Test
  void during_a_pause_a_nearly_full_heap_may_grow_by_half_of_its_free_space() {
    pauseWith(80);
    budget.onArrival();
    assertThat(isSpentWith(90)).isFalse();
    assertThat(isSpentWith(91)).isTrue();
  }

  @Test
  void garbage_in_the_heap_at_the_start_of_a_pause_counts_as_free_space() {
    pauseWith(95);
    budget.onArrival();
    assertThat(isSpentWith(20)).isFalse();
    assertThat(isSpentWith(61)).isTrue();
  }

  @Test
  void heap_growth_does_not_spend_the_budget_if_no_message_has_arrived_during_the_pause() {
    budget.onArrival();
    pauseWith(10);
    assertThat(isSpentWith(99)).isFalse();
    assertThat(fullCollections).isZero();
  }

  @Test
  void garbage_in_the_old_generation_does_not_spend_the_budget() {
    pauseWith(20);
    budget.onArrival();
    assertThat(isSpentWith(20, 40)).isFalse();
    assertThat(fullCollections).isZero();
    assertThat(isSpentWith(20, 70)).isFalse();
    assertThat(isSpentWith(61, 10)).isTrue();
  }

  @Test
  void a_heap_just_below_the_limit_is_collected_again_only_when_it_has_grown_by_a_quarter() {
    pauseWith(20);
    budget.onArrival();
    assertThat(isSpentWith(60, 1)).isFalse();
    for (int garbage = 1; garbage <= 10; garbage++) {
      assertThat(isSpentWith(60, garbage)).isFalse();
    }
    assertThat(fullCollections).isOne();
    assertThat(isSpentWith(71)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"20, false", "70, true"})
  void many_pauses_share_one_full_collection(long liveBytes, boolean isSpent) {
    List<PauseBudget> budgets = Stream.generate(() -> new PauseBudget(heap)).limit(50).toList();
    used = 20;
    budgets.forEach(PauseBudget::measure);
    budgets.forEach(PauseBudget::onArrival);
    collectYoung(liveBytes, 90 - liveBytes);

    budgets.forEach(PauseBudget::measure);
    budgets.forEach(PauseBudget::measure);

    assertThat(budgets).allMatch(one -> one.isSpent() == isSpent);
    assertThat(fullCollections).isOne();
  }

  @Test
  void the_flood_of_an_earlier_pause_neither_ends_a_pause_nor_hides_its_flood() {
    pauseWith(10);
    budget.onArrival();
    assertThat(isSpentWith(95)).isTrue();
    budget.reset();
    pauseWith(96);
    budget.onArrival();
    assertThat(isSpentWith(10)).isFalse();
    assertThat(isSpentWith(10, 60)).isFalse();
    assertThat(isSpentWith(56)).isTrue();
  }

  @Test
  void each_pause_has_a_budget_of_its_own() {
    pauseWith(10);
    budget.onArrival();
    assertThat(isSpentWith(70)).isTrue();
    budget.reset();
    pauseWith(70);
    budget.onArrival();
    assertThat(isSpentWith(75)).isFalse();
  }
}
