package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.simulated.Alarms.After;
import io.pekkoraft.simulated.Alarms.Count;
import io.pekkoraft.simulated.Alarms.NameOf;
import io.pekkoraft.simulated.Alarms.Note;
import io.pekkoraft.simulated.Alarms.Now;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests {@code watch} and {@code await} of a replicated state, in simulated processes. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class WatchedQueriesTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  @AutoClose
  private final AlarmProcesses alarms = new AlarmProcesses(2, AlarmProcesses::withClient);

  private final List<Integer> counts = new ArrayList<>();

  private CompletionStage<Done> watch(
      String process, UnaryOperator<ReplicatedRef<Alarms.Rung>> view) {
    CompletionStage<Done> end =
        alarms.on(
            process,
            ref ->
                view.apply(ref)
                    .watch(new Count())
                    .runForeach(counts::add, alarms.cluster.system(process)));
    alarms.cluster.await("the first answer", AlarmProcesses.LIMIT, () -> !counts.isEmpty());
    alarms.cluster.elapse(SECOND); // until the watch only waits
    return end;
  }

  @Test
  void a_watch_emits_only_changes_and_goes_on_through_a_failover() {
    alarms.ask("a", new Note("before"));
    String leader = alarms.leader();
    String follower = alarms.cluster.others(leader).getFirst();
    var end = watch(follower, ref -> ref);

    alarms.ask(leader, new Now());
    alarms.ask(leader, new After("timer", SECOND));
    alarms.cluster.elapse(Duration.ofSeconds(25));
    alarms.cluster.crash(leader);
    alarms.ask(follower, new Note("after"));
    alarms.cluster.elapse(Duration.ofMillis(200));

    assertThat(counts).containsExactly(1, 2, 3);
    assertThat(end).isNotDone();
  }

  @Test
  void a_slow_reader_gets_the_latest_answer() {
    CompletableFuture<Done> ready = new CompletableFuture<>();
    var unused =
        alarms.on(
            "b",
            ref ->
                ref.watch(new Count())
                    .mapAsync(1, count -> ready.thenApply(done -> count))
                    .runForeach(counts::add, alarms.cluster.system("b")));
    alarms.cluster.elapse(SECOND);
    for (int i = 0; i < 20; i++) {
      alarms.ask("b", new Note("note"));
    }

    alarms.cluster.machine("b").run(() -> ready.complete(Done.done()));
    alarms.cluster.elapse(SECOND);
    assertThat(counts).containsExactly(0, 20);
  }

  /** The client reads at all members, which apply a command at different times. */
  @Test
  void many_watches_of_a_remote_client_all_reach_the_last_answer() {
    int[] last = new int[300];
    for (int i = 0; i < last.length; i++) {
      int watcher = i;
      var unused =
          alarms.on(
              "d",
              ref ->
                  ref.watch(new Count())
                      .runForeach(count -> last[watcher] = count, alarms.cluster.system("d")));
    }
    String leader = alarms.leader();
    for (int notes = 1; notes <= 24; notes++) {
      alarms.ask(leader, new Note("note"));
      if (notes % 3 == 0) {
        alarms.cluster.elapse(SECOND);
        assertThat(last).containsOnly(notes);
      }
    }
  }

  @Test
  void a_watch_fails_in_time_although_patient_waits_have_all_places_to_read() {
    alarms.cluster.isolate("c");
    List<CompletionStage<Integer>> waits =
        alarms.on(
            "c",
            ref ->
                Stream.generate(() -> ref.await(new Count(), count -> true, Duration.ofHours(1)))
                    .limit(64)
                    .toList());
    var end =
        alarms.on(
            "c", ref -> ref.watch(new Count()).runForeach(counts::add, alarms.cluster.system("c")));

    alarms.cluster.elapse(Duration.ofSeconds(21));
    assertThat(end).isCompletedExceptionally();
    assertThat(waits.getFirst()).isNotDone();
    close("c");
    assertThat(waits.getFirst()).isCompletedExceptionally();
  }

  private void close(String process) {
    alarms.on(
        process,
        ref -> {
          ref.close();
          return ref;
        });
    alarms.cluster.elapse(Duration.ofMillis(10));
  }

  @Test
  void a_watch_at_a_member_that_is_cut_off_fails() {
    var end = watch("c", ref -> ref);
    Duration cut = alarms.cluster.now();
    alarms.cluster.isolate("c");

    assertThat(alarms.failure(end).mayBeDone()).isFalse();
    assertThat(alarms.cluster.now().minus(cut)).isLessThan(Duration.ofSeconds(21));
  }

  @Test
  void a_watch_with_a_long_timeout_outlasts_a_cut() {
    var end = watch("c", ref -> ref.withTimeout(Duration.ofMinutes(5)));
    alarms.cluster.isolate("c");
    alarms.ask("a", new Note("missed"));
    alarms.cluster.elapse(Duration.ofSeconds(35));
    alarms.cluster.heal();

    alarms.cluster.await("the change", Duration.ofSeconds(10), () -> counts.contains(1));
    assertThat(end).isNotDone();
  }

  @Test
  void closing_the_handle_fails_its_watches_at_once() {
    var end = watch("a", ref -> ref);
    close("a");

    assertThat(end).isDone();
    assertThat(alarms.failure(end)).hasMessageContaining("closed");
  }

  @Test
  void a_wait_ends_with_the_failure_of_its_query_or_its_condition_or_at_its_timeout() {
    var errors = alarms.cluster.expectError(IndexOutOfBoundsException.class);
    assertThat(
            alarms.failure(alarms.on("a", ref -> ref.await(new NameOf(3), name -> true, SECOND))))
        .hasMessageContaining("IndexOutOfBounds");
    assertThat(errors).hasSize(1);

    Throwable thrown =
        alarms.call(
            "a",
            ref ->
                ref.await(new Count(), count -> 1 / count > 0, SECOND)
                    .handle((count, failure) -> failure));
    assertThat(thrown).hasCauseInstanceOf(ArithmeticException.class);

    Duration start = alarms.cluster.now();
    var late =
        alarms.failure(alarms.on("a", ref -> ref.await(new Count(), count -> count > 0, SECOND)));
    assertThat(late.outcome()).isEqualTo(new Outcome.TimedOut(SECOND));
    assertThat(alarms.cluster.now().minus(start)).isBetween(SECOND, SECOND.plusMillis(100));
  }

  @Test
  void more_waits_than_the_limit_on_requests_leave_room_for_commands() {
    List<CompletableFuture<Integer>> waits =
        alarms.on(
            "a",
            ref ->
                IntStream.range(0, 9_000)
                    .mapToObj(i ->
                        ref.await(new Count(), count -> count > 0, AlarmProcesses.LIMIT)
                            .toCompletableFuture())
                    .toList());

    alarms.ask("a", new Note("for all"));
    alarms.cluster.await("the last wait", AlarmProcesses.LIMIT, waits.getLast());
    alarms.cluster.elapse(SECOND);
    assertThat(waits).allSatisfy(wait -> assertThat(wait).isCompletedWithValue(1));
  }
}
