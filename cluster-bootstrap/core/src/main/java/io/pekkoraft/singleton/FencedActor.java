package io.pekkoraft.singleton;

import io.pekkoraft.downing.actor.Downing;
import io.pekkoraft.session.Session.Acquired;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.StashBuffer;
import org.apache.pekko.japi.function.Function2;

/**
 * Obtains a fencing token each time an actor starts. An instance that Pekko has replaced never has
 * a greater token than its successor, for these reasons:
 *
 * <ul>
 *   <li>An instance asks for a token after it has started. The token that it gets is greater than
 *       every token that existed when it asked.
 *   <li>It accepts the token only while it is alive and its node holds the node lease.
 *   <li>Pekko starts a successor only when the instance has stopped or its node is expelled, and an
 *       expelled node has no lease. So the successor asks only after the old instance has got its
 *       token.
 * </ul>
 *
 * <p>The database can still refuse the current instance's token in two cases: if node leases are
 * not in use, or if the coordination group was restored and the clock from which it derives tokens
 * is now behind the earlier tokens. The instance then fails, and gets a greater token at its next
 * start. A running instance never changes its token, because the data that it has read may be
 * stale.
 */
final class FencedActor<T> extends BehaviorInterceptor<Object, Object> {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Creates the application's behavior from a token and a callback for a refused token. */
  interface Factory<T> extends Function2<FencingToken, Consumer<SQLException>, Behavior<T>> {}

  /**
   * An internal message. It identifies the instance that it is meant for, because it can still be
   * in the mailbox after the actor has restarted.
   */
  private interface Notice extends NoSerializationVerificationNeeded, DeadLetterSuppression {
    FencedActor<?> instance();
  }

  private record Ask(FencedActor<?> instance) implements Notice {}

  private record Drawn(FencedActor<?> instance, Acquired answer) implements Notice {}

  private record Refused(FencedActor<?> instance, SQLException cause) implements Notice {}

  private final ActorContext<Object> context;
  private final ActorRef<Object> self;
  private final StashBuffer<Object> stash;
  private final Factory<T> factory;
  private boolean isOver;

  private FencedActor(ActorContext<Object> context, StashBuffer<Object> stash, Factory<T> factory) {
    super(Object.class);
    this.context = context;
    this.self = context.getSelf();
    this.stash = stash;
    this.factory = factory;
  }

  static <T> Behavior<T> create(Factory<T> factory) {
    Behavior<Object> behavior =
        Behaviors.withStash(
            Integer.MAX_VALUE,
            stash ->
                Behaviors.setup(context -> new FencedActor<>(context, stash, factory).start()));
    return behavior.narrow();
  }

  private Behavior<Object> start() {
    ask();
    return Behaviors.intercept(() -> this, Behaviors.receiveMessage(this::awaitToken));
  }

  private void ask() {
    TokenSource.of(context.getSystem()).ask(answer -> self.tell(new Drawn(this, answer)));
  }

  private Behavior<Object> awaitToken(Object message) throws Exception {
    if (message instanceof Drawn drawn) {
      return onDrawn(drawn);
    }
    if (message instanceof Ask) {
      ask();
    } else {
      stash.stash(message);
    }
    return Behaviors.same();
  }

  private Behavior<Object> onDrawn(Drawn drawn) throws Exception {
    if (!(drawn.answer() instanceof Acquired.Granted granted)) {
      context.getLog().warn("{} still waits for a fencing token: {}", self.path(), drawn.answer());
      var unused = context.scheduleOnce(RETRY_DELAY, self, new Ask(this));
      return Behaviors.same();
    }
    if (!Downing.mayRun(context.getSystem())) { // not every mailbox waits for the node lease
      var unused = context.scheduleOnce(RETRY_DELAY, self, drawn);
      return Behaviors.same();
    }
    FencingToken token = new FencingToken(granted.token());
    Behavior<T> behavior = factory.apply(token, cause -> self.tell(new Refused(this, cause)));
    return stash.unstashAll(behavior.unsafeCast());
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> ignored, Object message, ReceiveTarget<Object> target) {
    if (message instanceof Notice notice && notice.instance().isOver) {
      return Behaviors.same();
    }
    if (message instanceof Refused refused) {
      throw new IllegalStateException(refused.cause().getMessage(), refused.cause());
    }
    return target.apply(context, message);
  }

  @Override
  public Behavior<Object> aroundSignal(
      TypedActorContext<Object> ignored, Signal signal, SignalTarget<Object> target) {
    isOver |= signal instanceof PreRestart;
    return target.apply(context, signal);
  }
}
