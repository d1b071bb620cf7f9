package io.pekkoraft.host;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.message.Refusal;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Stops a member in order: leadership first, while requests are still taken; then what waits is let
 * be answered; then the actor. Safe for use by any thread.
 */
final class OrderedStop {
  private final ActorSystem<?> system;
  private final RequestQueue requestQueue;
  private final Runnable stopActor;
  private final CompletableFuture<Done> ended;
  private @Nullable CompletionStage<Done> answer;

  /**
   * @param stopActor ends the node's actor and its helpers
   * @param ended completed when they are gone, in order or not
   */
  OrderedStop(
      ActorSystem<?> system,
      RequestQueue requestQueue,
      Runnable stopActor,
      CompletableFuture<Done> ended) {
    this.system = system;
    this.requestQueue = requestQueue;
    this.stopActor = stopActor;
    this.ended = ended;
  }

  CompletionStage<Done> ended() {
    return ended.copy();
  }

  /** Half of the time is for the transfer, a quarter for requests, the rest for the actors. */
  synchronized CompletionStage<Done> begin(RaftGroup group, Duration timeout) {
    CompletionStage<Done> present = answer;
    if (present == null) {
      present = Completions.of(system).handOver(Deadlines.fail(system, ended.copy(), timeout));
      answer = present;
      Duration quarter = timeout.dividedBy(4);
      group
          .transferLeadership(null, quarter.multipliedBy(2))
          .thenCompose(transferred -> drained(quarter))
          .thenRun(stopActor);
    }
    return present;
  }

  /**
   * Ends a wait for the member's actor when that is gone.
   *
   * @param giveUp completes {@code answer}; run at once if the actor is gone already
   */
  void ifEndedBefore(CompletableFuture<?> answer, Runnable giveUp) {
    var unused =
        CompletableFuture.anyOf(answer, ended) // unlike thenRun, leaves nothing behind in "ended"
            .thenRun(
                () -> {
                  if (!answer.isDone()) {
                    giveUp.run();
                  }
                });
  }

  private CompletionStage<Done> drained(Duration atMost) {
    CompletableFuture<Done> drained = requestQueue.drain(Refusal.MEMBER_IS_STOPPING);
    return Deadlines.complete(system, drained, atMost, Done::done);
  }
}
