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
 * Asks other processes, over Artery, where they listen for connections, and tells them where this
 * one does. One in each process, at the same path everywhere.
 */
final class ListenAddressActor extends AbstractBehavior<Object> {
  /** No group's member has it, whatever the group is called. */
  static final String NAME = "pekko-raft.places";

  /** Asks the process at this address. */
  record Ask(String process) {}

  private final ListenAddressStatement own;
  private final Consumer<ListenAddressStatement> learnt;
  private final LongSupplier clock;
  private final long pauseNanos;

  /** Whom it has asked lately, and when. */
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
   * @param own what is asked and answered
   * @param learnt told what others say
   * @param pauseNanos between two questions to the same process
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
      getContext().getLog().debug("'{}' is no address", process);
    }
  }
}
