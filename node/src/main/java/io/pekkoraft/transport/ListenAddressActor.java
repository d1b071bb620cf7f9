package io.pekkoraft.transport;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Exchanges listen addresses with other processes over Artery. Each process runs one such actor, at
 * the same path.
 */
final class ListenAddressActor extends AbstractBehavior<Object> {
  /** The actor's name. Its dot prevents a clash with the actor name of any member. */
  static final String NAME = "pekko-raft.places";

  /** Requests the listen address of the process at this Artery address. */
  record Ask(String process) {}

  private final ListenAddressStatement own;
  private final Consumer<ListenAddressStatement> learnt;
  private final LongSupplier clock;
  private final long pauseNanos;

  /** The time of the last request to each recently asked process. */
  private final Map<String, Long> asked = new HashMap<>();

  private ListenAddressActor(
      ActorContext<Object> context,
      ListenAddressStatement own,
      Consumer<ListenAddressStatement> learnt,
      LongSupplier clock,
      long pauseNanos) {
    super(context);
    this.own = own;
    this.learnt = learnt;
    this.clock = clock;
    this.pauseNanos = pauseNanos;
  }

  /**
   * @param own this process's listen address, sent with requests and replies
   * @param learnt receives the listen addresses of other processes
   * @param pauseNanos the minimum interval between requests to the same process
   */
  static Behavior<Object> create(
      ListenAddressStatement own,
      Consumer<ListenAddressStatement> learnt,
      LongSupplier clock,
      long pauseNanos) {
    return Behaviors.setup(
        context -> new ListenAddressActor(context, own, learnt, clock, pauseNanos));
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Ask.class, this::onAsk)
        .onMessage(ListenAddressStatement.class, this::onStatement)
        .build();
  }

  private Behavior<Object> onAsk(Ask ask) {
    long now = clock.getAsLong();
    asked.values().removeIf(before -> now - before >= pauseNanos);
    if (asked.putIfAbsent(ask.process(), now) == null) {
      tell(ask.process(), own);
    }
    return this;
  }

  private Behavior<Object> onStatement(ListenAddressStatement statement) {
    learnt.accept(statement);
    if (statement.question()) {
      tell(statement.process(), new ListenAddressStatement(own.process(), own.place(), false));
    }
    return this;
  }

  private void tell(String process, ListenAddressStatement statement) {
    try {
      OverArtery.recipient(getContext().getSystem(), process + "/system/" + NAME).tell(statement);
    } catch (IllegalArgumentException malformed) {
      getContext().getLog().debug("'{}' is not a valid address", process);
    }
  }
}
