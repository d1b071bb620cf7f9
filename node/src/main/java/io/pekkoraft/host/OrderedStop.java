package io.pekkoraft.host;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/**
 * Stops a member gracefully. It transfers the leadership while still accepting requests, then
 * drains the pending requests, and finally stops the actor. Thread-safe.
 */
final class OrderedStop {
  private final ActorSystem<?> system;
  private final RequestQueue requestQueue;
  private final CompletableFuture<Done> ended;
  private @Nullable CompletionStage<Done> answer;

  /**
   * @param ended completes when the member's actor and its children have stopped, for any reason
   */
  OrderedStop(ActorSystem<?> system, RequestQueue requestQueue, CompletableFuture<Done> ended) {
    this.system = system;
    this.requestQueue = requestQueue;
    this.ended = ended;
  }

  CompletionStage<Done> ended() {
    return ended.copy();
  }

  /**
   * Begins the stop. It allows half of the timeout for transferring the leadership, a quarter for
   * draining the requests, and the rest for stopping the actors.
   */
  synchronized CompletionStage<Done> begin(RaftGroup group, ActorRef<?> actor, Duration timeout) {
    CompletionStage<Done> present = answer;
    if (present == null) {
      present = Completions.of(system).handOver(Deadlines.fail(system, ended.copy(), timeout));
      answer = present;
      Duration quarter = timeout.dividedBy(4);
      group
          .transferLeadership(null, quarter.multipliedBy(2))
          .thenCompose(transferred -> drained(quarter))
          // A guardian that runs its termination hooks ignores requests to stop its children.
          .thenRun(((InternalActorRef) Adapter.toClassic(actor))::stop);
    }
    return present;
  }

  /**
   * Runs {@code giveUp} if the member's actor stops before it has completed {@code answer}.
   *
   * @param giveUp completes {@code answer}; runs immediately if the actor has already stopped
   */
  void ifEndedBefore(CompletableFuture<?> answer, Runnable giveUp) {
    var unused =
        CompletableFuture.anyOf(answer, ended) // ended.thenRun would leak one callback per call
            .thenRun(() -> {
              if (!answer.isDone()) {
                giveUp.run();
              }
            });
  }

  private CompletionStage<Done> drained(Duration atMost) {
    CompletableFuture<Done> drained = requestQueue.drain(Refusals.MEMBER_IS_STOPPING);
    return Deadlines.complete(system, drained, atMost, Done::done);
  }
}
