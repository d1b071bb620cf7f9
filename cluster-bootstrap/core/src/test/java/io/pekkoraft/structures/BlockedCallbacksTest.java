package io.pekkoraft.structures;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests lock holders whose callbacks block. The tests use real threads, because the simulation has
 * only one thread.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BlockedCallbacksTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /**
   * Enables {@code direct-completion}, which lets the library's own threads complete futures. That
   * setting must not affect the callbacks of lock holders.
   */
  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString("pekko-raft.direct-completion = on")
              .withFallback(ConfigFactory.load()));

  private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();

  /** A fake group with one session, which applies each command immediately. */
  private static final class Group implements RaftClient {
    final Log log = new Log();
    final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    volatile boolean hasEndedTheSession;

    @Override
    public synchronized CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
      if (hasEndedTheSession) {
        return CompletableFuture.completedFuture(Refusals.sessionEnded("the session is over"));
      }
      byte[] answer = log.apply(1, command);
      return CompletableFuture.completedFuture(new Outcome.Committed(log.index(), answer));
    }

    @Override
    public synchronized CompletionStage<ReadOutcome> read(
        byte[] query, ReadConsistency consistency, Duration timeout) {
      return CompletableFuture.completedFuture(
          new ReadOutcome.Answered(log.index(), log.structures.query(query)));
    }

    @Override
    public RaftSession session(Duration timeToLive) {
      return new RaftSession() {
        @Override
        public long id() {
          return 1;
        }

        @Override
        public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
          return Group.this.propose(command, timeout);
        }

        @Override
        public void close() {
          closed.complete(true);
        }

        @Override
        public CompletionStage<Boolean> closeAsync() {
          close();
          return closed;
        }

        @Override
        public long epoch() {
          return 0;
        }
      };
    }

    @Override
    public long epoch() {
      return 0;
    }

    @Override
    public boolean isSuccessor() {
      return false;
    }

    @Override
    public RaftClient inEpoch(long epoch) {
      return this;
    }

    @Override
    public CompletionStage<Outcome> proposeOnce(
        String key, Duration remembered, byte[] command, Duration timeout) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Done> whenReady(Duration timeout) {
      throw new UnsupportedOperationException();
    }
  }

  @AfterAll
  void stop() {
    unblocked.complete(true);
    kit.shutdownTestKit();
  }

  private CompletableFuture<Boolean> blockWhenLost(RaftHolding holding) {
    CompletableFuture<Boolean> told = new CompletableFuture<>();
    var unused =
        holding
            .lost()
            .thenRun(() -> {
              told.complete(true);
              unblocked.join();
            });
    return told;
  }

  @Test
  void
      a_blocking_callback_for_a_lost_lock_delays_neither_other_callbacks_nor_the_end_of_the_session() {
    Group group = new Group();
    RaftStructures structures = RaftStructures.of(kit.system(), group, Duration.ofMinutes(10));
    RaftHolding first = structures.lock("a").acquire(LIMIT).toCompletableFuture().join().answer();
    RaftHolding second = structures.lock("b").acquire(LIMIT).toCompletableFuture().join().answer();
    List<CompletableFuture<Boolean>> told =
        List.of(blockWhenLost(first), blockWhenLost(first), blockWhenLost(second));

    group.hasEndedTheSession = true;
    var unused = CompletableFuture.runAsync(() -> structures.counter("c").add(1, LIMIT));
    told.forEach(one -> assertThat(one).succeedsWithin(LIMIT));
    assertThat(group.closed).succeedsWithin(LIMIT);
  }

  @Test
  void a_shutdown_frees_each_lock_when_the_callbacks_of_its_holder_have_returned() {
    Group group = new Group();
    RaftStructures structures = RaftStructures.of(kit.system(), group, Duration.ofMinutes(10));
    RaftHolding slow = structures.lock("a").acquire(LIMIT).toCompletableFuture().join().answer();
    assertThat(structures.lock("b").acquire(LIMIT)).succeedsWithin(LIMIT);
    CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
    var unused = slow.lost().thenRun(mayReturn::join);

    var ended =
        structures.shutDown(
            new CompletableFuture<>(), CompletableFuture.completedFuture(true), LIMIT);
    boolean isOtherFreed = Waiting.within(LIMIT, () -> !isTaken(structures, "b"));
    boolean wasKept = isTaken(structures, "a") && !group.closed.isDone();
    mayReturn.complete(true);

    assertThat(wasKept).isTrue();
    assertThat(isOtherFreed).isTrue();
    assertThat(ended).succeedsWithin(LIMIT);
    assertThat(isTaken(structures, "a")).isFalse();
  }

  @Test
  void a_shutdown_keeps_a_lock_while_its_acquire_callback_is_running() {
    RaftStructures structures = RaftStructures.of(kit.system(), new Group(), LIMIT);
    // Hold the lock, so that the next request waits and its callback runs on another thread.
    RaftHolding before = structures.lock("a").acquire(LIMIT).toCompletableFuture().join().answer();
    CompletableFuture<RaftHolding> working = new CompletableFuture<>();
    CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
    var unused =
        structures
            .lock("a")
            .acquire(LIMIT)
            .thenAccept(outcome -> {
              working.complete(outcome.answer());
              mayReturn.join();
            });
    var unusedToo = before.release();
    assertThat(working).succeedsWithin(LIMIT);

    var ended =
        structures.shutDown(
            new CompletableFuture<>(), CompletableFuture.completedFuture(true), LIMIT);
    boolean wasKept = isTaken(structures, "a");
    mayReturn.complete(true);

    assertThat(wasKept).isTrue();
    assertThat(working.join().isHeld()).isFalse();
    assertThat(ended).succeedsWithin(LIMIT);
    assertThat(isTaken(structures, "a")).isFalse();
  }

  private static boolean isTaken(RaftStructures structures, String lock) {
    return !structures.lock(lock).owners(LIMIT).toCompletableFuture().join().answer().isEmpty();
  }

  @Test
  void closed_structures_are_no_longer_registered_for_the_shutdown_of_the_actor_system() {
    RaftStructures structures = RaftStructures.of(kit.system(), new Group(), LIMIT);
    assertThat(structures.lock("a").acquire(LIMIT)).succeedsWithin(LIMIT);
    assertThat(StructuresShutdown.of(kit.system()).instances()).contains(structures);

    structures.close();

    assertThat(StructuresShutdown.of(kit.system()).instances()).doesNotContain(structures);
  }
}
