package io.pekkoraft.server.http.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  private long nanos;
  private int drops;
  private final List<String> aborted = new ArrayList<>();
  private final MemoryBudget budget = new MemoryBudget(10 * MIB, () -> nanos, () -> drops++);

  private MemoryBudget.Lease sending(String name, long bytes) {
    MemoryBudget.Lease lease = budget.lease();
    assertThat(lease.resize(bytes)).isTrue();
    lease.dropWhenSlow(() -> aborted.add(name));
    return lease;
  }

  @Test
  void a_used_up_budget_refuses_large_requests_and_lets_small_ones_pass() {
    MemoryBudget.Lease first = sending("first", 6 * MIB);
    sending("second", 4 * MIB);
    assertThat(budget.lease().resize(MemoryBudget.FREE_BYTES + 1)).isFalse();
    assertThat(budget.lease().resize(MemoryBudget.FREE_BYTES)).isTrue();
    first.close();
    first.close();
    assertThat(budget.used()).isEqualTo(4 * MIB);
    assertThat(first.resize(MIB)).as("a closed lease cannot be resized").isFalse();
    assertThat(aborted).isEmpty();
  }

  @Test
  void one_request_alone_may_take_twice_the_budget() {
    assertThat(budget.lease().resize(20 * MIB + 1)).isFalse();
    assertThat(budget.lease().resize(20 * MIB)).isTrue();
  }

  @Test
  void only_slow_readers_are_dropped_and_only_as_many_as_necessary() {
    assertThat(budget.lease().resize(2 * MIB))
        .as("the lease of a request that waits for the group and so is never dropped")
        .isTrue();
    MemoryBudget.Lease quick = sending("quick", 2 * MIB);
    MemoryBudget.Lease trickling = sending("trickling", 3 * MIB);
    sending("stalled", 3 * MIB);
    nanos += MemoryBudget.SLOW_AFTER.toNanos();
    quick.transferred(MemoryBudget.PROGRESS_BYTES);
    trickling.transferred(1000);
    assertThat(budget.used()).isEqualTo(10 * MIB);

    assertThat(budget.lease().resize(3 * MIB)).isTrue();
    assertThat(aborted).containsExactly("trickling");
    assertThat(budget.lease().resize(4 * MIB)).isFalse();
    assertThat(aborted).containsExactly("trickling", "stalled");
    assertThat(drops).isEqualTo(2);
  }

  @Test
  void the_memory_of_an_answer_is_freed_if_the_client_never_fetches_it() {
    sending("abandoned", MIB);
    nanos += Duration.ofMinutes(2).toNanos();
    assertThat(budget.used()).isZero();
  }
}
