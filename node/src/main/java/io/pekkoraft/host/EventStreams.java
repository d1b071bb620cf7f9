package io.pekkoraft.host;

import io.pekkoraft.api.GroupEvent;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.BufferOverflowException;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.QueueOfferResult;
import org.apache.pekko.stream.UniqueKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Delivers the events of a member's {@link Listeners} to streams and actors. */
public final class EventStreams {
  /** A stream fails if its consumer lags by more than this many events. */
  static final int BUFFER = 1024;

  private EventStreams() {}

  /** Implements {@link io.pekkoraft.api.RaftGroup#events}. */
  public static Source<GroupEvent, NotUsed> source(Listeners listeners) {
    return Source.<GroupEvent>queue(BUFFER)
        .watchTermination((queue, ended) -> {
          Runnable detach =
              listeners.attach(event -> offer(queue, event), () -> end(queue::complete));
          // Pass a direct executor, because the stage that Pekko provides would otherwise run
          // the callback on the common pool.
          var unused = ended.whenCompleteAsync((done, failure) -> detach.run(), Runnable::run);
          return NotUsed.getInstance();
        });
  }

  /** Implements {@link io.pekkoraft.api.RaftGroup#subscribe(ActorRef)}. */
  public static Runnable subscribe(
      ActorSystem<?> system, Listeners listeners, ActorRef<? super GroupEvent> subscriber) {
    UniqueKillSwitch subscription =
        source(listeners)
            .watch(Adapter.toClassic(subscriber))
            .viaMat(KillSwitches.single(), Keep.right())
            .to(Sink.foreach(subscriber::tell))
            .run(system);
    return subscription::shutdown;
  }

  private static void offer(BoundedSourceQueue<GroupEvent> queue, GroupEvent event) {
    if (queue.offer(event).equals(QueueOfferResult.dropped())) {
      String message =
          "the consumer is more than %d group events behind. A new stream begins with the current state"
              .formatted(BUFFER);
      end(() -> queue.fail(new BufferOverflowException(message)));
    }
  }

  private static void end(Runnable how) {
    try {
      how.run();
    } catch (IllegalStateException alreadyEnded) {
      // The consumer has just cancelled the stream, so it has ended already.
    }
  }
}
