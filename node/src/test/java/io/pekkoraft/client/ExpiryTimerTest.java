package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.junit.jupiter.api.Test;

class ExpiryTimerTest {
  private final List<Runnable> scheduled = new ArrayList<>();
  private final ExpiryTimer timer = new ExpiryTimer(this::schedule, () -> this.nanos);
  private final List<String> told = new ArrayList<>();
  private long nanos;

  private Cancellable schedule(Runnable tick) {
    scheduled.add(tick);
    return new Cancellable() {
      @Override
      public boolean cancel() {
        return scheduled.remove(tick);
      }

      @Override
      public boolean isCancelled() {
        return !scheduled.contains(tick);
      }
    };
  }

  private RequestQueue queue() {
    return new RequestQueue(10, () -> nanos, Duration.ofMillis(1));
  }

  private Runnable add(String name, RequestQueue queue) {
    return timer.add(
        queue,
        () -> {
          told.add(name);
          queue.expire();
        });
  }

  private void tickAt(long millis) {
    nanos = Duration.ofMillis(millis).toNanos();
    scheduled.forEach(Runnable::run);
  }

  @Test
  void all_members_share_one_timer_which_runs_only_while_there_are_members() {
    assertThat(scheduled).isEmpty();
    Runnable first = add("first", queue());
    Runnable second = add("second", queue());
    assertThat(scheduled).hasSize(1);
    first.run();
    assertThat(scheduled).hasSize(1);
    second.run();
    assertThat(scheduled).isEmpty();
    add("third", queue());
    assertThat(scheduled).hasSize(1);
  }

  @Test
  void the_timer_checks_a_queue_only_when_a_deadline_is_due_or_an_earlier_deadline_is_added() {
    List<Long> clockReadings = new ArrayList<>();
    RequestQueue queue =
        new RequestQueue(
            10,
            () -> {
              clockReadings.add(nanos);
              return nanos;
            },
            Duration.ofMillis(1));
    add("member", queue);
    var unused = queue.submit(new byte[0], Duration.ofSeconds(20));
    tickAt(10);
    clockReadings.clear();
    tickAt(20);
    assertThat(clockReadings).isEmpty();

    var unusedToo = queue.submit(new byte[0], Duration.ofMillis(15));
    tickAt(30);
    assertThat(told).isEmpty();
    tickAt(40);
    tickAt(50);
    assertThat(told).hasSize(1);
    tickAt(20_000);
    assertThat(told).hasSize(2);
  }

  @Test
  void the_timer_notifies_only_a_member_that_has_an_overdue_request() {
    RequestQueue busy = queue();
    add("idle", queue());
    add("busy", busy);
    CompletionStage<Outcome> answer = busy.submit(new byte[1], Duration.ofMillis(20));
    tickAt(10);
    assertThat(told).isEmpty();
    tickAt(20);
    tickAt(30);
    assertThat(told).containsExactly("busy");
    assertThat(answer).isCompletedWithValue(new Outcome.TimedOut(Duration.ofMillis(20)));
  }

  @Test
  void the_timer_notifies_a_stopping_member_until_its_queue_is_drained() {
    RequestQueue queue = queue();
    add("stopping", queue);
    CompletableFuture<Done> drained = queue.drain(new Outcome.NoLeader("stopping"));
    tickAt(10);
    tickAt(20);
    assertThat(drained).isDone();
    assertThat(told).containsExactly("stopping");
  }

  @Test
  void an_idle_queue_is_watched_again_when_it_gets_a_request_or_begins_to_drain() {
    RequestQueue queue = queue();
    add("idle", queue);
    tickAt(10);
    CompletionStage<Outcome> answer = queue.submit(new byte[1], Duration.ofMillis(10));
    tickAt(20);
    assertThat(answer).isCompletedWithValue(new Outcome.TimedOut(Duration.ofMillis(10)));

    tickAt(30);
    CompletableFuture<Done> drained = queue.drain(new Outcome.NoLeader("stopping"));
    tickAt(40);
    assertThat(drained).isDone();
  }
}
