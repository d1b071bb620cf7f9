package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.SharedProcesses.LIMIT;
import static io.pekkoraft.simulated.SharedProcesses.TIME_TO_LIVE;
import static io.pekkoraft.simulated.SharedProcesses.why;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.LeaderLatch;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a graceful shutdown releases the locks, permits, latches and keys of its process. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class HoldersAtShutdownTest {
  private static final Duration SOON = Duration.ofMillis(500);

  /** How long a shutdown waits for the application to release a lock by itself. */
  private static final Duration GRACE = Duration.ofMillis(500);

  private final SharedProcesses all = new SharedProcesses();
  private final ApplicationCluster cluster = all.cluster;
  private final String leader = all.leader();
  private final String follower = cluster.others(leader).get(0);
  private final String other = cluster.others(leader).get(1);
  private final List<String> events = new ArrayList<>();

  @AfterEach
  void stop() {
    cluster.close();
  }

  private LeaderLatch.Listener candidate(String name) {
    return new LeaderLatch.Listener() {
      @Override
      public void elected(RaftHolding leadership) {
        events.add(name + " leads");
      }

      @Override
      public void lost() {
        events.add(name + " has lost");
      }
    };
  }

  private CompletableFuture<Done> beginShutdown(String process) {
    CompletableFuture<Done> ended = new CompletableFuture<>();
    cluster.machine(process).beginTermination(() -> ended.complete(Done.done()));
    return ended;
  }

  private CompletableFuture<TypedOutcome<RaftHolding>> waitAtOther(String lock) {
    var next = all.ask(other, one -> one.lock(lock).acquire(LIMIT));
    cluster.elapse(Duration.ofMillis(100));
    return next;
  }

  private void inPhase(String process, String phase, Supplier<CompletionStage<?>> task) {
    CoordinatedShutdown.get(cluster.system(process))
        .addTask(phase, "of the application", () -> task.get().thenApply(any -> Done.done()));
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, true", "true, false", "false, false"})
  void holders_are_notified_and_all_holdings_are_granted_to_waiters_within_a_second(
      boolean leads, boolean byMember) {
    String ending = leads ? leader : follower;
    RaftStructures own = byMember ? all.on(ending, one -> one) : all.remote(ending);
    List<RaftHolding> held =
        List.of(
            all.done(ending, any -> own.lock("lock").acquire()),
            all.done(ending, any -> own.semaphore("permits", 2).acquire()),
            all.done(ending, any -> own.map("m", Codec.text()).register("key", "old")));
    held.forEach(one -> one.lost().thenRun(() -> events.add("told")));
    all.on(ending, any -> own.latch("latch", candidate("old")));
    cluster.await("a leader", LIMIT, () -> events.contains("old leads"));
    all.done(other, one -> one.semaphore("permits", 2).acquire());
    all.on(other, one -> one.latch("latch", candidate("new")));
    var next =
        List.of(
            waitAtOther("lock"),
            all.ask(other, one -> one.semaphore("permits", 2).acquire(LIMIT)),
            all.ask(other, one -> one.map("m", Codec.text()).register("key", "new", LIMIT)));
    for (var one : next) {
      var unused = one.thenRun(() -> events.add("granted"));
    }
    cluster.elapse(SOON);

    var ended = beginShutdown(ending);

    cluster.await(
        "all holdings are granted to the waiters", GRACE.plus(SOON), () -> events.size() == 9);
    assertThat(next).allMatch(one -> one.join().isAnswered());
    assertThat(events).containsSubsequence("told", "told", "told", "granted");
    assertThat(events).containsSubsequence("old has lost", "new leads");
    cluster.await("the end", SOON, ended);
  }

  @Test
  void a_waiter_for_a_lock_is_refused_and_leaves_the_queue_when_its_process_shuts_down() {
    RaftHolding held = all.done(leader, one -> one.lock("lock").acquire());
    var waiting = all.ask(follower, one -> one.lock("lock").acquire(LIMIT));
    cluster.elapse(SOON);
    var next = waitAtOther("lock");

    cluster.terminate(follower);
    all.done(leader, any -> held.release());

    assertThat(cluster.await("the grant", SOON, next).isAnswered()).isTrue();
    assertThat(why(waiting.join()).toString()).contains("shutting down");
  }

  @Test
  void work_under_a_lock_runs_to_completion_and_does_not_delay_the_release_of_other_locks() {
    CompletableFuture<Done> mayEnd = new CompletableFuture<>();
    var worked =
        all.ask(
            follower,
            one ->
                one.lock("work")
                    .withLock(held -> mayEnd.thenCompose(go -> one.counter("c").add(1))));
    all.done(follower, one -> one.lock("idle").acquire());
    var afterWork = waitAtOther("work");
    var afterIdle = waitAtOther("idle");

    var ended = beginShutdown(follower);
    cluster.await("the idle lock", GRACE.plus(SOON), afterIdle);
    cluster.elapse(Duration.ofMillis(1_500));
    assertThat(afterWork).isNotDone();
    assertThat(why(all.await(all.ask(follower, one -> one.lock("late").acquire()))).toString())
        .contains("shutting down");
    all.on(follower, any -> mayEnd.complete(Done.done()));

    assertThat(cluster.await("the lock", SOON, afterWork).isAnswered()).isTrue();
    assertThat(worked.join().answer().answer()).isEqualTo(1);
    cluster.await("the end", SOON, ended);
  }

  @Test
  void a_job_keeps_its_lock_during_the_grace_period_until_it_has_stopped() {
    RaftHolding held = all.done(follower, one -> one.lock("job").acquire());
    CompletableFuture<Done> jobHasEnded = new CompletableFuture<>();
    var unused = held.lost().thenRun(() -> events.add("the job is asked to stop"));
    var unusedToo = jobHasEnded.thenRun(held::release);
    inPhase(follower, CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), () -> jobHasEnded);
    var next = waitAtOther("job");

    var ended = beginShutdown(follower);
    cluster.elapse(GRACE.dividedBy(2));

    assertThat(next).as("the next grant, while the job runs").isNotDone();
    all.on(follower, any -> jobHasEnded.complete(Done.done()));
    assertThat(cluster.await("the lock", GRACE.dividedBy(4), next).isAnswered()).isTrue();
    cluster.await("the end", LIMIT, ended);
  }

  @Test
  void long_work_is_told_to_stop_halfway_through_the_shutdown_phase() {
    var worked = all.ask(follower, one -> one.lock("work").withLock(RaftHolding::lost));
    cluster.elapse(SOON);
    var next = waitAtOther("work");

    cluster.await("the end", Duration.ofSeconds(3), beginShutdown(follower));

    assertThat(cluster.await("the lock", SOON, next).isAnswered()).isTrue();
    assertThat(worked.join().mayBeDone()).isTrue();
  }

  @Test
  void a_lock_is_left_to_expire_if_its_work_does_not_stop() {
    var unused =
        all.ask(follower, one -> one.lock("work").withLock(held -> new CompletableFuture<Done>()));
    cluster.elapse(SOON);
    var next = waitAtOther("work");

    cluster.await("the end", Duration.ofSeconds(5), beginShutdown(follower));
    cluster.elapse(SOON);

    assertThat(next).isNotDone();
    assertThat(cluster.await("the lock", TIME_TO_LIVE.multipliedBy(2), next).isAnswered()).isTrue();
  }

  @Test
  void locks_stay_held_until_entities_and_singletons_have_stopped_and_counters_work_even_later() {
    RaftStructures own = all.remote(follower);
    RaftHolding held = all.done(follower, any -> own.lock("lock").acquire());
    for (String phase :
        List.of(
            CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
            CoordinatedShutdown.PhaseClusterExiting(),
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate())) {
      inPhase(
          follower,
          phase,
          () ->
              own.counter("c")
                  .add(1)
                  .thenAccept(n -> events.add(n.answer() + " " + held.isHeld())));
    }

    cluster.terminate(follower);

    assertThat(events).containsExactly("1 true", "2 true", "3 false");
  }

  @Test
  void a_shutdown_ends_although_the_group_cannot_be_reached() {
    RaftHolding held = all.done(follower, one -> one.lock("lock").acquire());
    var told = held.lost().toCompletableFuture();
    cluster.isolate(follower);

    var ended = beginShutdown(follower);

    cluster.await("the holder is told", SOON, told);
    // The shutdown phase waits 2 s for the group to release the lock. Stopping the member then
    // takes a bit longer.
    cluster.await("the end", GRACE.plus(TIME_TO_LIVE).plus(SOON), ended);
  }

  @Test
  void the_shutdown_of_a_process_that_has_used_only_a_counter_does_not_wait_for_the_group() {
    all.done(follower, one -> one.counter("c").add(1));
    cluster.isolate(follower);

    cluster.await("the end", SOON, beginShutdown(follower));
  }

  @Test
  void a_shutdown_waits_for_structures_that_are_already_being_closed() {
    all.done(follower, one -> one.lock("lock").acquire());
    var next = waitAtOther("lock");
    cluster
        .machine(follower)
        .run(() -> {
          RaftStructures own = all.on(follower, one -> one);
          for (int i = 0; i < 1_500; i++) {
            var unused = own.counter("c").add(1);
          }
          own.close();
        });

    cluster.terminate(follower);

    assertThat(cluster.await("the lock", SOON, next).isAnswered()).isTrue();
  }
}
