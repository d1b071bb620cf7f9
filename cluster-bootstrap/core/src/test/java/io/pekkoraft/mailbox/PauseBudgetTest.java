package io.pekkoraft.mailbox;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PauseBudgetTest {
  private long used;
  private long live;
  private long collections;
  private final PauseBudget budget =
      new PauseBudget(
          new PauseBudget.Heap() {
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
              return live;
            }
          });

  private void pauseWith(long bytes) {
    used = bytes;
    budget.measure();
  }

  private boolean isSpentWith(long liveBytes) {
    live = liveBytes;
    collections++;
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
