package io.pekkoraft.failover;

import io.pekkoraft.testing.Waiting;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * The singleton actor, which answers {@link Question}s. If a fenced resource is configured, the
 * actor accesses it for each question and reports the result.
 */
final class Instance extends AbstractBehavior<String> {
  /** The stop message. */
  static final String STOP = "stop";

  private static final AtomicInteger COUNT = new AtomicInteger();

  private final String name;
  private final long token;
  private final BooleanSupplier holds;
  private final FencedResource resource;
  private final Map<String, ActorRef<String>> users = new HashMap<>();

  private Instance(
      ActorContext<String> context,
      String name,
      long token,
      BooleanSupplier holds,
      FencedResource resource) {
    super(context);
    this.name = name;
    this.token = token;
    this.holds = holds;
    this.resource = resource;
    Report.say("started", name, token, System.nanoTime());
  }

  /** Creates the instances of one node. The behavior may be started many times. */
  record Factory(String node, String resourceAddress) {

    /**
     * @param token called at each start; returns a greater value for each later instance
     * @param holds tests whether, in this node's view, the lease with a given token is still valid
     */
    Behavior<String> behavior(LongSupplier token, LongPredicate holds) {
      return Behaviors.setup(context -> {
        long mine = token.getAsLong();
        // No other instance has this name.
        String name = node + "/" + ProcessHandle.current().pid() + "/" + COUNT.incrementAndGet();
        FencedResource resource = FencedResource.at(resourceAddress);
        return new Instance(context, name, mine, () -> holds.test(mine), resource);
      });
    }
  }

  @Override
  public Receive<String> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(STOP, Behaviors::stopped)
        .onAnyMessage(this::onQuestion)
        .onSignal(PostStop.class, signal -> onStopped())
        .build();
  }

  private Behavior<String> onQuestion(String text) {
    // Read the clock first, because the safety checks use this as the handler's start time.
    long start = System.nanoTime();
    boolean held = holds.getAsBoolean();
    Question question = Question.parse(text);
    if (question.holdMillis() > 0) {
      Report.say("inside", name, question.id());
      // Block the thread, like a handler that waits for I/O.
      Waiting.letPassUntil(start + question.holdMillis() * 1_000_000L);
    }
    if (resource.exists()) {
      String outcome = resource.use(token, name, question.id());
      long end = System.nanoTime();
      Report.say("handled", name, token, start, end, question.id(), held, outcome);
    }
    user(question.replyTo()).tell(new Question.Answer(question.id(), name).text());
    return this;
  }

  private ActorRef<String> user(String path) {
    return users.computeIfAbsent(
        path, p -> ActorRefResolver.get(getContext().getSystem()).resolveActorRef(p));
  }

  private Behavior<String> onStopped() {
    Report.say("stopped", name, System.nanoTime());
    resource.close();
    return this;
  }
}
