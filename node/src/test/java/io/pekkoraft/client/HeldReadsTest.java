package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;

class HeldReadsTest {
  private static final Duration HOLD = Duration.ofMillis(200);

  private long now;
  private int hurried;
  private final RequestQueue queue = new RequestQueue(8, () -> now, HOLD);

  /** Submits a read, and holds it as a state machine would. */
  private boolean hold(Duration timeout) {
    var unused = queue.submitRead(new byte[1], ReadConsistency.lease(), timeout, any -> true);
    ReadRequest read = (ReadRequest) queue.draw().getFirst();
    return read.hold(() -> {
      hurried++;
      read.complete(new ReadOutcome.Answered(1, new byte[0]));
    });
  }

  private boolean hold() {
    return hold(HOLD.multipliedBy(5));
  }

  @Test
  void held_reads_take_a_quarter_of_the_queue_for_a_short_time() {
    assertThat(hold()).isTrue();
    assertThat(hold()).isTrue();
    assertThat(queue.nanosUntilExpiry()).isEqualTo(HOLD.toNanos());
    assertThat(hold()).isFalse();
    assertThat(queue.unanswered()).as("the requests that `why` explains").hasSize(1);

    now += HOLD.toNanos() - 1;
    queue.expire();
    assertThat(hurried).isZero();
    now++;
    queue.expire();
    assertThat(hold()).isTrue();
  }

  @Test
  void a_read_is_not_held_if_its_caller_would_give_up_first() {
    assertThat(hold(HOLD)).isFalse();
  }

  @Test
  void a_held_read_does_not_delay_the_members_stop() {
    assertThat(hold()).isTrue();
    CompletableFuture<Done> drained = queue.drain(Refusals.MEMBER_IS_STOPPING);
    queue.expire();
    assertThat(drained).isDone();
  }

  @Test
  void the_state_machine_learns_that_the_read_has_been_abandoned() {
    assertThat(hold()).isTrue();
    queue.close(Refusals.MEMBER_IS_STOPPING);
    assertThat(hurried).isOne();
  }
}
