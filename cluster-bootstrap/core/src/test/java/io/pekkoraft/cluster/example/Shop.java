package io.pekkoraft.cluster.example;

import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/** The examples of {@code docs/embedding.md}. */
final class Shop {
  private Shop() {}

  static final ReplicatedValue<Long, Long> COUNTER =
      Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta);

  static ReplicatedValueRef<Long, Long> start(ActorSystem<?> system) {
    try {
      return PekkoRaft.get(system).start(COUNTER);
    } catch (RuntimeException e) { // for example a wrong setting, which the message names
      system.terminate(); // otherwise the process keeps running without a member
      throw e;
    }
  }

  static CompletionStage<String> add(ReplicatedValueRef<Long, Long> counter) {
    CompletionStage<String> report =
        counter
            .withTimeout(Duration.ofSeconds(3))
            .ask(1L)
            .thenApply(count -> "The count is " + count)
            .exceptionally(thrown ->
                thrown.getCause() instanceof RaftRequestException e && !e.mayBeDone()
                    ? "Not counted, so it is safe to send it again"
                    : "Perhaps counted");
    return report;
  }

  static CompletionStage<Long> read(ReplicatedValueRef<Long, Long> counter) {
    CompletionStage<Long> count = counter.state(ReadConsistency.atMost(Duration.ofSeconds(1)));
    return count;
  }

  static CompletionStage<Long> addOrder(ReplicatedValueRef<Long, Long> counter) {
    // docs: begin once
    CompletionStage<Long> count = counter.askOnce("order-4711", Duration.ofMinutes(10), 1L);
    // docs: end
    return count;
  }

  static Runnable reportLeaders(ReplicatedValueRef<Long, Long> counter, Consumer<String> log) {
    Runnable unsubscribe =
        counter
            .member()
            .subscribe(event -> {
              if (event instanceof GroupEvent.LeaderChanged changed) {
                log.accept("The leader is " + changed.leader()); // null if none is known
              }
            });
    return unsubscribe;
  }

  static CompletionStage<Done> delete(
      ActorSystem<?> system, ReplicatedValueRef<Long, Long> counter) {
    PekkoRaft raft = PekkoRaft.get(system);
    Duration timeout = Duration.ofSeconds(30);
    CompletionStage<Done> deleted =
        counter
            .member()
            .stop(timeout)
            .thenApply(stopped -> raft.start(COUNTER)) // continues with the stored data
            .thenCompose(again -> again.member().stop(timeout))
            .thenCompose(stopped -> raft.delete("counter", timeout)); // removes the data
    return deleted;
  }
}
