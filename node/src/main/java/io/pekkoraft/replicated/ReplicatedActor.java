package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * An actor that passes each {@link ReplicatedRequest} on to a replicated state, and answers with a
 * {@code StatusReply}.
 *
 * <pre>{@code
 * ActorRef<ReplicatedRequest<Accounts>> bank =
 *     context.spawn(ReplicatedActor.create(PekkoRaft.get(system).start(new Bank())), "bank");
 * CompletionStage<Long> balance = AskPattern.askWithStatus(
 *     bank,
 *     replyTo -> ReplicatedRequest.command(new Deposit("ann", 5), replyTo),
 *     Duration.ofSeconds(15),
 *     system.scheduler());
 * }</pre>
 *
 * <p>Each request gets one reply, within the {@linkplain ReplicatedRef#timeout timeout of the
 * handle}. An error is always a {@link RaftRequestException}. Give the ask a longer timeout than
 * the handle. If the ask times out first, you cannot tell whether the command may have taken
 * effect.
 *
 * <p>The actor accepts requests only from its own process, because a remote message could be lost.
 * In a process without a member, spawn the actor with the handle from {@code PekkoRaft.connect}.
 * When the member stops or the handle is closed, the actor keeps running and answers with errors.
 * Stopping the actor does not close the handle.
 */
@StableApi
@DoNotInherit
public final class ReplicatedActor {

  private ReplicatedActor() {}

  /**
   * Handles one request at a time, in the order of arrival, as an {@code EventSourcedBehavior}
   * does. However, if a command fails with an {@linkplain RaftRequestException#mayBeDone unknown
   * outcome}, it can still take effect after later requests.
   *
   * <p>Up to {@code pekko-raft.max-requests} requests wait for their turn, and further ones are
   * {@code Overloaded}. A request that has waited for more than half of its timeout is {@code
   * TimedOut}, and requests that are still waiting when the actor stops are {@code Rejected}. A
   * request with one of these three outcomes never takes effect.
   */
  public static <S> Behavior<ReplicatedRequest<S>> create(ReplicatedRef<S> ref) {
    Objects.requireNonNull(ref, "ref");
    return Behaviors.<Object>setup(context -> new InOrder<>(context, ref)).narrow();
  }

  /**
   * Passes each request on at once, so that many requests share a round trip and a flush of the
   * disks. Requests that are outstanding together take effect and are answered in any order, even
   * if they have the same sender.
   */
  public static <S> Behavior<ReplicatedRequest<S>> createUnordered(ReplicatedRef<S> ref) {
    Objects.requireNonNull(ref, "ref");
    return Behaviors.receiveMessage(request -> {
      request.send(ref, () -> {});
      return Behaviors.same();
    });
  }

  private enum Ended implements DeadLetterSuppression, NoSerializationVerificationNeeded {
    INSTANCE
  }

  private record Waiting<S>(ReplicatedRequest<S> request, long sinceNanos) {}

  /**
   * Sends one request at a time. The waiting requests need no timer. All requests have the same
   * timeout, so the request in progress ends before the deadline of any request behind it.
   */
  private static final class InOrder<S> extends AbstractBehavior<Object> {
    private static final Outcome OVERLOADED = new Outcome.Overloaded(Duration.ofMillis(100));
    private static final Outcome STOPPED = new Outcome.Rejected("the actor has stopped");

    private final ReplicatedRef<S> ref;
    private final ActorRef<Object> self;
    private final TimeAndChance time;
    private final int maxWaiting;
    private final Deque<Waiting<S>> waiting = new ArrayDeque<>();
    private boolean isBusy;

    InOrder(ActorContext<Object> context, ReplicatedRef<S> ref) {
      super(context);
      this.ref = ref;
      this.self = context.getSelf();
      this.time = TimeAndChance.of(context.getSystem());
      this.maxWaiting = context.getSystem().settings().config().getInt("pekko-raft.max-requests");
    }

    @Override
    @SuppressWarnings("unchecked") // the actor's reference accepts no other requests
    public Receive<Object> createReceive() {
      return newReceiveBuilder()
          .onMessage(ReplicatedRequest.class, request -> onRequest((ReplicatedRequest<S>) request))
          .onMessageEquals(Ended.INSTANCE, this::onEnded)
          .onSignal(PostStop.class, signal -> onStop())
          .build();
    }

    private Behavior<Object> onRequest(ReplicatedRequest<S> request) {
      if (!isBusy) {
        send(request, ref);
      } else if (waiting.size() < maxWaiting) {
        waiting.add(new Waiting<>(request, time.monotonicNanos()));
      } else {
        request.refuse(ref, OVERLOADED);
      }
      return this;
    }

    private Behavior<Object> onEnded() {
      isBusy = false;
      while (!isBusy && !waiting.isEmpty()) {
        Waiting<S> next = waiting.remove();
        Duration waited = Duration.ofNanos(time.monotonicNanos() - next.sinceNanos());
        Duration left = ref.timeout().minus(waited);
        // Refuse a request that has used over half of its timeout. Under overload, each command
        // would otherwise be sent just before its deadline, and end with an unknown outcome.
        if (waited.compareTo(left) > 0) {
          next.request().refuse(ref, new Outcome.TimedOut(waited));
        } else {
          send(next.request(), ref.withTimeout(left));
        }
      }
      return this;
    }

    private void send(ReplicatedRequest<S> request, ReplicatedRef<S> through) {
      isBusy = true;
      request.send(through, () -> self.tell(Ended.INSTANCE));
    }

    private Behavior<Object> onStop() {
      waiting.forEach(unsent -> unsent.request().refuse(ref, STOPPED));
      return this;
    }
  }
}
