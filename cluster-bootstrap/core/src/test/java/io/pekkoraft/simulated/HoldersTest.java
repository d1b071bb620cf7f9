package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.LeaderLatch;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Locks, ephemeral keys and latches never have two holders. A holder is notified when it loses one
 * of them. A grant is released if its caller has stopped waiting for it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HoldersTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(3);

  private final List<RaftStructures> shared = new ArrayList<>();
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(this::start)
          .config("include classpath(\"pekko-raft-application.conf\")")
          .seed(11)
          .start();
  private final String a = cluster.names().get(0);
  private final String b = cluster.names().get(1);
  private final String c = cluster.names().get(2);

  private void start(ActorSystem<?> system) {
    Structures here = new Structures();
    RaftGroup group = PekkoRaft.get(system).start("shared", here);
    shared.add(RaftStructures.of(system, group, here, TIME_TO_LIVE));
  }

  @AfterEach
  void heal() {
    cluster.calm();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private <T> T on(String process, Function<RaftStructures, T> code) {
    return cluster.on(process, system -> code.apply(shared.get(cluster.names().indexOf(process))));
  }

  private <T> CompletableFuture<T> ask(
      String process, Function<RaftStructures, CompletionStage<T>> request) {
    return on(process, request).toCompletableFuture();
  }

  private <T> T done(
      String process, Function<RaftStructures, CompletionStage<TypedOutcome<T>>> request) {
    return cluster.await("an answer", LIMIT, ask(process, request)).answer();
  }

  private <T> Outcome why(
      String process, Function<RaftStructures, CompletionStage<TypedOutcome<T>>> request) {
    TypedOutcome<T> outcome = cluster.await("an answer", LIMIT, ask(process, request));
    assertThat(outcome).isInstanceOf(TypedOutcome.Unanswered.class);
    return ((TypedOutcome.Unanswered<T>) outcome).why();
  }

  private List<String> owners(String process, String lock) {
    return done(process, one -> one.lock(lock).owners(LIMIT));
  }

  private void run(String process, Supplier<Boolean> code) {
    cluster.on(process, system -> code.get());
  }

  private String follower() {
    done(a, one -> one.counter("a leader is known").add(1, LIMIT));
    return cluster.names().stream().filter(name -> !leads(name)).findFirst().orElseThrow();
  }

  private RaftGroup member(String process) {
    return PekkoRaft.get(cluster.system(process)).group("shared").orElseThrow();
  }

  private boolean leads(String process) {
    return member(process).leadership() != null;
  }

  private static RaftMap<String> services(RaftStructures structures) {
    return structures.map("services", Codec.text());
  }

  // --- locks

  @Test
  void a_wait_that_is_cancelled_or_timed_out_by_its_caller_leaves_the_queue() {
    RaftHolding first = done(a, one -> one.lock("queue").acquire(LIMIT));
    CompletableFuture<?> cancelled = ask(b, one -> one.lock("queue").acquire(LIMIT));
    CompletableFuture<?> timedOut = ask(b, one -> one.lock("queue").acquire(LIMIT));
    cluster.elapse(SECOND);
    run(b, () -> cancelled.cancel(true));
    run(b, () -> timedOut.completeExceptionally(new TimeoutException())); // as orTimeout does
    cluster.elapse(SECOND);
    done(a, any -> first.release(LIMIT));
    assertThat(done(c, one -> one.lock("queue").tryAcquire()).orElseThrow().isHeld()).isTrue();
  }

  @Test
  void a_grant_that_arrives_after_cancellation_is_released() {
    on(b, one -> one.lock("late").acquire(LIMIT).toCompletableFuture().cancel(true));
    on(b, one -> services(one).register("late", "b", LIMIT).toCompletableFuture().cancel(true));
    cluster.elapse(SECOND);
    assertThat(owners(c, "late")).isEmpty();
    assertThat(done(c, one -> services(one).get("late", LIMIT)).value()).isNull();
  }

  @Test
  void a_release_goes_on_when_its_caller_stops_waiting_for_it() {
    String cutOff = follower();
    RaftHolding held = done(cutOff, one -> one.lock("release").acquire(LIMIT));
    on(cutOff, any -> held.release(Duration.ZERO).toCompletableFuture().cancel(true));
    RaftHolding again = done(cutOff, one -> one.lock("release").acquire(LIMIT));
    cluster.isolate(cutOff);
    on(cutOff, any -> again.release(Duration.ofMillis(100)).toCompletableFuture().cancel(true));
    cluster.elapse(Duration.ofMillis(300));
    cluster.heal();
    String other = cluster.others(cutOff).get(0);
    assertThat(done(other, one -> one.lock("release").acquire(LIMIT)).isHeld()).isTrue();
  }

  @Test
  void a_second_release_does_not_free_the_next_grant_of_the_same_process() {
    RaftHolding first = done(a, one -> one.lock("twice").acquire(LIMIT));
    done(a, any -> first.release(LIMIT));
    done(a, one -> one.lock("twice").acquire(LIMIT));
    done(a, any -> first.release(LIMIT));
    assertThat(owners(b, "twice")).hasSize(1);
  }

  @Test
  void a_semaphore_is_refused_while_a_lock_with_the_same_name_is_held() {
    done(a, one -> one.lock("permits").acquire(LIMIT));
    cluster.elapse(SECOND); // waits until the group uses version 2 of the structures
    Outcome refused = why(b, one -> one.semaphore("permits", 3).tryAcquire());
    assertThat(refused.toString()).contains("is held with permits=1");
  }

  /**
   * Acquires the lock as the server's HTTP API does: with a time to live, and without a session.
   */
  @Test
  void a_lock_lasts_its_full_time_to_live_even_if_a_new_leader_starts_slowly() {
    String asker = follower();
    String old = cluster.names().stream().filter(this::leads).findFirst().orElseThrow();
    cluster.hold(PeerMessage.AppendEntries.class);
    cluster.isolate(old);
    cluster.elapse(Duration.ofSeconds(5));
    long timeToLive = Duration.ofSeconds(5).toNanos();
    byte[] acquire = Layout.command(new Command.Acquire("timed", "ann", 1, timeToLive, 0, 0));
    CompletableFuture<Outcome> asked = ask(asker, any -> member(asker).propose(acquire, LIMIT));
    cluster.elapse(Duration.ofMillis(100));
    cluster.calm();
    Outcome outcome = cluster.await("the lock", LIMIT, asked);
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    cluster.elapse(Duration.ofSeconds(4));
    assertThat(done(asker, one -> one.lock("timed").tryAcquire()).isPresent()).isFalse();
    assertThat(done(asker, one -> one.lock("timed").acquire(LIMIT)).isHeld()).isTrue();
  }

  // --- ephemeral keys

  @Test
  void the_holder_of_a_key_learns_that_somebody_has_removed_or_overwritten_it() {
    RaftStructures remote =
        cluster.on(
            c,
            system ->
                RaftStructures.of(
                    system,
                    DistantGroup.at(system, "shared", "pekko://application@a:2551"),
                    TIME_TO_LIVE));
    RaftHolding removed = done(a, one -> services(one).register("removed", "a", LIMIT));
    RaftHolding overwritten = done(c, any -> services(remote).register("put", "c", LIMIT));
    RaftHolding untouched = done(a, one -> services(one).register("remove", "a", LIMIT));
    done(b, one -> services(one).step().remove("removed").put("put", "c").commit(LIMIT));
    cluster.await("a is told", SECOND, removed.lost());
    cluster.await("c is told", SECOND, overwritten.lost());
    assertThat(removed.isHeld() || overwritten.isHeld()).isFalse();
    assertThat(untouched.isHeld()).isTrue();

    done(c, any -> overwritten.release(LIMIT));
    assertThat(done(b, one -> services(one).get("put", LIMIT)).value()).isEqualTo("c");
    done(a, any -> untouched.release(LIMIT));
    cluster.elapse(SECOND);
    assertThat(untouched.lost().toCompletableFuture()).isNotDone();
  }

  @Test
  void a_key_that_another_process_holds_is_registered_only_when_it_is_free() {
    String cutOff = follower();
    String other = cluster.others(cutOff).get(0);
    RaftHolding first = done(cutOff, one -> services(one).register("one", "first", LIMIT));
    Outcome refused = why(other, one -> services(one).register("one", "", SECOND));
    assertThat(refused).isInstanceOf(Outcome.Rejected.class);

    CompletableFuture<TypedOutcome<RaftHolding>> second =
        ask(other, one -> services(one).register("one", "second", LIMIT));
    cluster.isolate(cutOff);
    cluster.await("the first is told", LIMIT, first.lost());
    assertThat(second).isNotDone();
    assertThat(cluster.await("the key", LIMIT, second).answer().isHeld()).isTrue();
  }

  @Test
  void a_registration_replaces_an_ordinary_key_and_an_earlier_registration_by_the_same_process() {
    done(b, one -> services(one).withTimeout(LIMIT).put("own", "ordinary"));
    RaftHolding first = done(a, one -> services(one).register("own", "first", LIMIT));
    RaftHolding second = done(a, one -> services(one).register("own", "second", LIMIT));
    cluster.await("the first is told", SECOND, first.lost());
    done(a, any -> first.release(LIMIT));
    assertThat(second.isHeld()).isTrue();
    assertThat(done(b, one -> services(one).get("own", LIMIT)).value()).isEqualTo("second");
  }

  @Test
  void a_key_is_removed_again_if_its_registration_is_confirmed_after_the_deadline() {
    String slow = follower();
    done(slow, one -> services(one).remove("slow", LIMIT)); // opens its session
    CompletableFuture<TypedOutcome<RaftHolding>> late =
        ask(slow, one -> services(one).register("slow", "v", Duration.ofMillis(200)));
    cluster.others(slow).forEach(other -> cluster.cutOneWay(other, slow));
    cluster.await("the deadline", SECOND, late);
    assertThat(late.join().toString()).contains("Indeterminate");
    String other = cluster.others(slow).get(0);
    assertThat(done(other, one -> services(one).get("slow", LIMIT)).value()).isEqualTo("v");
    cluster.heal();
    cluster.elapse(TIME_TO_LIVE.multipliedBy(2));
    assertThat(done(other, one -> services(one).get("slow", LIMIT)).value()).isNull();
  }

  /**
   * The group's clock stops while there is no leader, so the session is still open when the client
   * gives up on the reply.
   */
  @Test
  void a_key_whose_registration_is_never_answered_is_removed() {
    String slow = follower();
    String other = cluster.others(slow).get(0);
    done(slow, one -> services(one).remove("unknown", LIMIT)); // opens its session
    CompletableFuture<TypedOutcome<RaftHolding>> late =
        ask(slow, one -> services(one).register("unknown", "v", Duration.ofMillis(200)));
    cluster.others(slow).forEach(name -> cluster.cutOneWay(name, slow));
    cluster.await("the deadline", SECOND, late);
    assertThat(done(other, one -> services(one).get("unknown", LIMIT)).value()).isEqualTo("v");
    cluster.names().forEach(cluster::isolate);
    cluster.elapse(TIME_TO_LIVE.multipliedBy(2));
    cluster.heal();
    assertThat(done(other, one -> services(one).register("unknown", "w", LIMIT)).isHeld()).isTrue();
  }

  // --- latches

  /** Records its callbacks, and throws from the one that {@code throwsWhen} names. */
  private record Listener(List<String> told, String throwsWhen) implements LeaderLatch.Listener {
    Listener(String throwsWhen) {
      this(new ArrayList<>(), throwsWhen);
    }

    @Override
    public void elected(RaftHolding leadership) {
      tell("elected");
    }

    @Override
    public void lost() {
      tell("lost");
    }

    private void tell(String what) {
      told.add(what);
      if (what.equals(throwsWhen)) {
        throw new AssertionError("the listener fails");
      }
    }
  }

  @Test
  void a_latch_gives_up_leadership_if_its_elected_callback_throws() {
    cluster.expectError(AssertionError.class);
    Listener failing = new Listener("elected");
    LeaderLatch first = on(a, one -> one.latch("elected", failing));
    cluster.await("a is elected", LIMIT, () -> !failing.told().isEmpty());
    LeaderLatch second = on(b, one -> one.latch("elected", new Listener("never")));
    cluster.await("b leads", LIMIT, second::isLeader);
    assertThat(first.isLeader()).isFalse();
    assertThat(failing.told()).startsWith("elected", "lost");
  }

  @Test
  void a_latch_competes_again_even_if_its_lost_callback_throws() {
    cluster.expectError(AssertionError.class);
    String cutOff = follower();
    Listener failing = new Listener("lost");
    LeaderLatch latch = on(cutOff, one -> one.latch("lost", failing));
    cluster.await("it leads", LIMIT, latch::isLeader);
    cluster.isolate(cutOff);
    cluster.await("it is told", LIMIT, () -> failing.told().contains("lost"));
    cluster.heal();
    cluster.await("it leads again", LIMIT, latch::isLeader);
  }

  @Test
  void a_latch_rejoins_the_end_of_the_queue_when_its_leadership_is_released() {
    List<RaftHolding> terms = new ArrayList<>();
    LeaderLatch.Listener releasing =
        new LeaderLatch.Listener() {
          @Override
          public void elected(RaftHolding leadership) {
            terms.add(leadership);
          }

          @Override
          public void lost() {}
        };
    LeaderLatch first = on(a, one -> one.latch("released", releasing));
    cluster.await("a leads", LIMIT, () -> !terms.isEmpty());
    LeaderLatch second = on(b, one -> one.latch("released", new Listener("never")));
    cluster.elapse(SECOND);
    done(a, any -> terms.get(0).release(LIMIT));
    cluster.await("b leads", LIMIT, second::isLeader);
    on(
        b,
        any -> {
          second.close();
          return Done.done();
        });
    cluster.await("a leads again", LIMIT, first::isLeader);
  }

  @Test
  void closing_a_waiting_latch_removes_it_from_the_queue() {
    RaftHolding leader = done(a, one -> one.lock("closed").acquire(LIMIT));
    LeaderLatch latch = on(b, one -> one.latch("closed", new Listener("never")));
    cluster.elapse(SECOND);
    on(
        b,
        any -> {
          latch.close();
          return Done.done();
        });
    cluster.elapse(SECOND);
    cluster.pause(b);
    done(a, any -> leader.release(LIMIT));
    List<String> owners = owners(c, "closed");
    cluster.resume(b);
    assertThat(owners).isEmpty();
  }

  // --- extreme durations

  @Test
  void the_most_negative_timeout_expires_at_once() {
    Duration never = Duration.ofSeconds(Long.MIN_VALUE);
    List<Function<RaftStructures, CompletionStage<Object>>> requests =
        List.of(
            one -> one.lock("never").acquire(never).thenApply(outcome -> outcome),
            one -> services(one).register("never", "v", never).thenApply(outcome -> outcome),
            one -> services(one).get("never", never).thenApply(outcome -> outcome),
            one -> services(one).update("never", old -> "v", never).thenApply(outcome -> outcome),
            one -> services(one).step().put("k", "v", never).commit(LIMIT).thenApply(any -> any));
    for (Function<RaftStructures, CompletionStage<Object>> request : requests) {
      Object outcome = cluster.await("an answer", SECOND, ask(a, request));
      assertThat(outcome).isInstanceOf(TypedOutcome.Unanswered.class);
    }
  }
}
