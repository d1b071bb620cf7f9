package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the examples of {@code docs/state-machines.md} on simulated processes. */
class ByteCounterTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(ByteCounterTest::start)
          .config("include classpath(\"pekko-raft-application.conf\")")
          .start();

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void the_counter_survives_an_invalid_command_and_restarts_from_its_snapshot() {
    assertThat(this.<Outcome>answer(counter -> counter.propose(ByteCounter.encode(1), LIMIT)))
        .isInstanceOf(Outcome.NoLeader.class);
    assertThat(answer(ByteCounterTest::propose)).isEqualTo("The count is 5");
    assertThat(this.<Outcome>answer(counter -> counter.propose(new byte[1], LIMIT)))
        .isInstanceOfSatisfying(
            Outcome.Committed.class, done -> assertThat(done.result()).isEmpty());
    answer(ByteCounterTest::bySessionAndKey);
    answer(ByteCounterTest::bySessionAndKey);

    answer(counter -> counter.snapshot(LIMIT));
    cluster.crash("a");
    cluster.start("a");
    answer(RaftGroup::whenReady);
    assertThat(answer(ByteCounterTest::read)).isEqualTo("The count is 8");
  }

  private static RaftGroup start(ActorSystem<?> system) {
    // docs: begin start
    RaftGroup counter = PekkoRaft.get(system).start("counter", new ByteCounter());
    // docs: end
    return counter;
  }

  private static CompletionStage<String> propose(RaftGroup counter) {
    // docs: begin propose
    CompletionStage<String> report =
        counter
            .whenReady()
            .thenCompose(ready -> counter.propose(ByteCounter.encode(5), Duration.ofSeconds(5)))
            .thenApply(outcome ->
                outcome instanceof Outcome.Committed committed
                    ? "The count is " + ByteCounter.decode(committed.result())
                    : "No result: " + outcome);
    // docs: end
    return report;
  }

  private static CompletionStage<String> read(RaftGroup counter) {
    CompletionStage<String> report =
        counter
            .read(new byte[0], ReadConsistency.linearizable(), Duration.ofSeconds(5))
            .thenApply(outcome ->
                outcome instanceof ReadOutcome.Answered answered
                    ? "The count is " + ByteCounter.decode(answered.answer())
                    : "No answer: " + outcome);
    return report;
  }

  private static CompletionStage<Outcome> bySessionAndKey(RaftGroup counter) {
    byte[] addOne = ByteCounter.encode(1);
    Duration timeout = Duration.ofSeconds(30);

    RaftSession session = counter.session(Duration.ofMinutes(1));
    CompletionStage<Outcome> bySession = session.propose(addOne, timeout);

    CompletionStage<Outcome> byKey =
        counter.proposeOnce("order-4711", Duration.ofMinutes(10), addOne, timeout);
    session.close();
    return bySession.thenCompose(done -> byKey);
  }

  private <T> T answer(Function<RaftGroup, CompletionStage<T>> request) {
    CompletionStage<T> asked =
        cluster.on(
            "a", system -> request.apply(PekkoRaft.get(system).group("counter").orElseThrow()));
    return cluster.await("an answer", LIMIT, asked);
  }
}
