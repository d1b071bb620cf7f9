package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.SharedProcesses.LIMIT;
import static io.pekkoraft.simulated.SharedProcesses.TIMEOUT;
import static io.pekkoraft.simulated.SharedProcesses.TIME_TO_LIVE;
import static io.pekkoraft.simulated.SharedProcesses.why;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftLock;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests {@code tryAcquire} and {@code withLock} under faults, cancellations and failing work. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietLog.class)
@Tag("slow")
final class LockCallsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SharedProcesses all = new SharedProcesses();
  private final ApplicationCluster cluster = all.cluster;

  /** Work that ends when the test says so. */
  private final class Work implements Function<RaftHolding, CompletionStage<String>> {
    final List<RaftHolding> calls = new ArrayList<>();
    final CompletableFuture<String> result = new CompletableFuture<>();

    @Override
    public CompletionStage<String> apply(RaftHolding holding) {
      calls.add(holding);
      return result;
    }

    RaftHolding awaitStart() {
      cluster.await("the work starts", LIMIT, () -> !calls.isEmpty());
      return calls.get(0);
    }

    void finish(String process) {
      all.on(process, any -> result.complete("done"));
    }
  }

  @AfterEach
  void recover() {
    all.recover();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private RaftHolding acquire(String process, String lock) {
    return all.done(process, one -> one.lock(lock).acquire());
  }

  private List<String> owners(String lock) {
    return all.done("c", one -> one.lock(lock).owners());
  }

  // --- tryAcquire

  @Test
  void try_acquire_returns_empty_for_a_busy_lock_and_fails_without_a_leader() {
    RaftHolding held = all.done("a", one -> one.lock("busy").tryAcquire()).orElseThrow();
    assertThat(all.done("b", one -> one.lock("busy").tryAcquire()).isPresent()).isFalse();
    assertThat(all.done("a", one -> one.lock("busy").tryAcquire()).isPresent()).isFalse();
    all.done("a", any -> held.release());

    String cutOff = all.follower();
    cluster.isolate(cutOff);
    Duration before = cluster.now();
    why(all.await(all.ask(cutOff, one -> one.lock("busy").tryAcquire())));
    assertThat(cluster.now().minus(before)).isBetween(TIMEOUT.minus(SECOND), TIMEOUT.plus(SECOND));
  }

  @Test
  void on_members_and_remote_clients_a_timed_acquire_returns_empty_when_its_time_is_up() {
    acquire("a", "wait");
    RaftStructures remote = all.remote("b");
    Duration wait = TIMEOUT.plus(SECOND);
    Duration before = cluster.now();
    var local = all.ask("b", one -> one.lock("wait").tryAcquireWithin(wait));
    var distant = all.ask("b", any -> remote.lock("wait").tryAcquireWithin(wait));
    assertThat(all.await(local).answer()).isEmpty();
    assertThat(all.await(distant).answer()).isEmpty();
    assertThat(cluster.now().minus(before)).isBetween(wait, wait.plus(SECOND));
    for (Duration brief : List.of(Duration.ofNanos(1), Duration.ofSeconds(-1))) {
      assertThat(all.done("b", one -> one.lock("wait").tryAcquireWithin(brief)).isEmpty()).isTrue();
    }
  }

  @Test
  void an_unlimited_wait_gets_the_lock_and_a_cancelled_wait_leaves_the_queue() {
    Duration ever = ChronoUnit.FOREVER.getDuration();
    RaftHolding first = acquire("a", "ever");
    var cancelled = all.ask("c", one -> one.lock("ever").tryAcquireWithin(ever));
    cluster.elapse(SECOND);
    var waiting = all.ask("b", one -> one.lock("ever").withTimeout(ever).tryAcquireWithin(ever));
    all.on("c", any -> cancelled.cancel(false));
    all.on("c", one -> one.lock("crossed").tryAcquire().toCompletableFuture().cancel(false));
    cluster.elapse(SECOND);
    all.done("a", any -> first.release());
    assertThat(all.await(waiting).answer().orElseThrow().isHeld()).isTrue();
    assertThat(owners("crossed")).isEmpty();
  }

  @Test
  void a_waiter_is_rejected_with_a_session_error_when_its_session_ends() {
    String cutOff = all.follower();
    acquire(cluster.others(cutOff).get(0), "ended");
    CompletableFuture<TypedOutcome<Optional<RaftHolding>>> waiting =
        all.ask(cutOff, one -> one.lock("ended").tryAcquireWithin(LIMIT));
    cluster.elapse(SECOND);
    cluster.pause(cutOff);
    cluster.elapse(TIME_TO_LIVE.multipliedBy(3));
    cluster.resume(cutOff);
    assertThat(why(all.await(waiting)).toString()).contains("Rejected", "session");
  }

  @Test
  void attempts_to_acquire_that_never_reached_the_group_are_not_followed_by_release_commands() {
    String cutOff = all.follower();
    cluster.isolate(cutOff);
    cluster.elapse(SECOND.multipliedBy(3));
    RaftMember member = PekkoRaft.get(cluster.system(cutOff)).group("shared").orElseThrow();
    RaftStructures fresh =
        cluster.on(cutOff, system -> RaftStructures.of(system, member, TIME_TO_LIVE));
    RaftLock lock = fresh.lock("tried").withTimeout(Duration.ofMillis(10));
    int tries = 100;
    for (int i = 0; i < tries; i++) {
      assertThat(all.await(all.ask(cutOff, any -> lock.tryAcquire())).mayBeDone()).isFalse();
    }
    long before =
        all.done(cluster.others(cutOff).get(0), one -> one.map("m", Codec.text()).put("k", "v"))
            .revision();
    all.recover();
    cluster.elapse(TIME_TO_LIVE);
    long after = all.done(cutOff, any -> fresh.map("m", Codec.text()).put("k", "v")).revision();
    assertThat(after - before).as("entries after the outage").isLessThan(tries);
  }

  // --- withLock

  @Test
  void work_keeps_its_lock_until_it_ends_even_past_the_timeout_and_across_a_change_of_leader() {
    String leader = all.leader();
    String worker = cluster.others(leader).get(0);
    Work work = new Work();
    var outcome = all.ask(worker, one -> one.lock("long").withLock(work));
    work.awaitStart();
    cluster.elapse(TIMEOUT.plus(SECOND));
    cluster.crash(leader);
    cluster.elapse(TIME_TO_LIVE);
    cluster.start(leader);
    assertThat(outcome).isNotDone();
    work.finish(worker);
    assertThat(all.await(outcome).answer()).isEqualTo("done");
    assertThat(work.calls).hasSize(1);
    assertThat(owners("long")).isEmpty();
  }

  @Test
  void the_caller_learns_that_the_lock_was_lost_during_the_work() {
    String worker = all.follower();
    Work work = new Work();
    var outcome = all.ask(worker, one -> one.lock("lost").withLock(work));
    RaftHolding holding = work.awaitStart();
    cluster.isolate(worker);
    all.await(holding.lost());
    acquire(cluster.others(worker).get(0), "lost");
    cluster.heal();
    work.finish(worker);
    assertThat(why(all.await(outcome))).isInstanceOf(Outcome.Indeterminate.class);
    assertThat(owners("lost")).hasSize(1); // the late release has not freed the next grant
  }

  @Test
  void the_result_of_the_work_does_not_wait_for_the_end_of_an_outage() {
    String worker = all.follower();
    Duration ever = ChronoUnit.FOREVER.getDuration();
    Work work = new Work();
    var outcome = all.ask(worker, one -> one.lock("outage").withTimeout(ever).withLock(work));
    work.awaitStart();
    cluster.isolate(worker);
    work.finish(worker);
    assertThat(cluster.await("the result", TIME_TO_LIVE.plus(SECOND), outcome).answer())
        .isEqualTo("done");
    assertThat(acquire(cluster.others(worker).get(0), "outage").isHeld()).isTrue();
  }

  @Test
  void closing_the_structures_during_the_work_counts_as_losing_the_lock() {
    RaftStructures remote = all.remote("b");
    Work work = new Work();
    var outcome = all.ask("b", any -> remote.lock("closed").withLock(work));
    work.awaitStart();
    all.on(
        "b",
        any -> {
          remote.close();
          return work.result.complete("done");
        });
    assertThat(why(all.await(outcome))).isInstanceOf(Outcome.Indeterminate.class);
    assertThat(acquire("a", "closed").isHeld()).isTrue();
  }

  @Test
  void work_that_did_not_start_is_never_reported_as_possibly_done() {
    Work work = new Work();
    acquire("a", "taken");
    assertThat(why(all.await(all.ask("b", one -> one.lock("taken").withLock(work)))))
        .isEqualTo(new Outcome.TimedOut(TIMEOUT));

    String leader = all.leader();
    cluster.hold(PeerMessage.AppendEntries.class); // the request is in the log, but not committed
    var unknown = all.ask(leader, one -> one.lock("unknown").withTimeout(SECOND).withLock(work));
    assertThat(all.await(unknown).mayBeDone()).isFalse();
    all.recover();
    cluster.elapse(TIME_TO_LIVE.multipliedBy(2));
    assertThat(owners("unknown")).isEmpty();
    assertThat(work.calls).isEmpty();
  }

  @Test
  @SuppressWarnings("NullAway") // work that returns null is one of the cases
  void the_lock_is_released_after_every_kind_of_failure_of_the_work() {
    assertFails(holding -> undeclared(new IOException()), IOException.class);
    assertFails(holding -> undeclared(new NoClassDefFoundError()), NoClassDefFoundError.class);
    assertFails(holding -> undeclared(new OutOfMemoryError()), OutOfMemoryError.class);
    assertFails(holding -> null, NullPointerException.class);
    assertFails(holding -> CompletableFuture.failedStage(new IOException()), IOException.class);
  }

  private void assertFails(
      Function<RaftHolding, CompletionStage<String>> work, Class<? extends Throwable> expected) {
    var outcome = all.ask("a", one -> one.lock("fails").withLock(work));
    cluster.await("the failure", LIMIT, outcome::isDone);
    assertThatThrownBy(outcome::join).hasCauseInstanceOf(expected);
    assertThat(owners("fails")).isEmpty();
  }

  @SuppressWarnings("unchecked") // throws undeclared checked exceptions, as Scala and Kotlin do
  private static <T extends Throwable> CompletionStage<String> undeclared(Throwable any) throws T {
    throw (T) any;
  }

  @Test
  void work_may_have_no_result_and_may_take_another_lock() {
    CompletionStage<Void> nothing = CompletableFuture.allOf();
    assertThat(all.await(all.ask("a", one -> one.lock("void").withLock(h -> nothing))).isAnswered())
        .isTrue();
    TypedOutcome<String> inner =
        all.done(
            "a",
            one ->
                one.lock("outer")
                    .withLock(outer -> one.lock("inner").withLock(h -> completedFuture("both"))));
    assertThat(inner.answer()).isEqualTo("both");
  }

  @Test
  void cancelling_ends_a_wait_for_the_lock_but_work_that_has_started_keeps_its_lock() {
    Work running = new Work();
    Work waiting = new Work();
    var first = all.ask("a", one -> one.lock("cancel").withLock(running));
    RaftHolding holding = running.awaitStart();
    var second = all.ask("b", one -> one.lock("cancel").withLock(waiting));
    cluster.elapse(SECOND);
    all.on("a", any -> first.cancel(true));
    all.on("b", any -> second.cancel(true));
    cluster.elapse(SECOND);
    assertThat(holding.isHeld()).isTrue();
    running.finish("a");
    cluster.elapse(SECOND);
    assertThat(owners("cancel")).isEmpty();
    assertThat(waiting.calls).isEmpty();
  }
}
