package io.pekkoraft.bench;

import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.host.RaftNode;
import io.pekkoraft.transport.Transport;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Sends messages that another member echoes, over the transport that heartbeats use. This round
 * trip is the lower bound for a read that a majority has to confirm.
 */
final class RoundTrips {
  private static final String ASKED = "benchmark-asked";
  private static final String ANSWERED = "benchmark-answered";
  private static final ReadOutcome DONE = new ReadOutcome.Answered(0, new byte[0]);
  private static final long TIMEOUT_SECONDS = 10;

  private final Queue<CompletableFuture<ReadOutcome>> waiting = new ConcurrentLinkedQueue<>();
  private final Transport.Recipient other;
  private final String self;

  /**
   * @param system the member's actor system, whose connections are used
   * @param other Artery address of another member
   */
  RoundTrips(ActorSystem<?> system, String other) {
    Transport transport = Transport.of(system);
    this.self = system.address().toString();
    this.other = transport.recipient(other, ASKED);
    start(
        transport,
        ASKED,
        Behaviors.receiveMessage(from -> {
          transport.recipient(from, ANSWERED).tell(self);
          return Behaviors.same();
        }));
    start(
        transport,
        ANSWERED,
        Behaviors.receiveMessage(from -> {
          CompletableFuture<ReadOutcome> first = waiting.poll();
          if (first != null) {
            first.complete(DONE);
          }
          return Behaviors.same();
        }));
  }

  /** Starts a receiver. Each message consists of its sender's address. */
  private static void start(Transport transport, String name, Behavior<String> behavior) {
    var unused =
        transport.start(
            behavior,
            name,
            DispatcherSelector.fromConfig(RaftNode.DISPATCHER),
            String.class,
            from -> from);
  }

  CompletionStage<ReadOutcome> ask() {
    CompletableFuture<ReadOutcome> answer = new CompletableFuture<>();
    waiting.add(answer);
    other.tell(self);
    return answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
