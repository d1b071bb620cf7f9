package io.pekkoraft.transport.artery;

import io.pekkoraft.layout.MalformedBytesException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Reassembles messages that were split for Artery. Each process runs one such actor, at the same
 * path.
 */
public final class PartsActor extends AbstractBehavior<Object> {
  /**
   * The actor's name. It cannot clash with a member's actor, whose name has a hyphen in place of
   * this dot.
   */
  public static final String NAME = "pekko-raft.parts";

  private static final long MAX_BYTES = 4L * Part.MAX_MESSAGE_BYTES;

  private enum Quiet {
    FOR_LONG
  }

  private final BiConsumer<String, ByteBuffer> receiver;
  private final LongSupplier clock;
  private final Duration partTimeout;
  private final IncompleteMessages incomplete;

  private PartsActor(
      ActorContext<Object> context,
      BiConsumer<String, ByteBuffer> receiver,
      LongSupplier clock,
      Duration partTimeout) {
    super(context);
    this.receiver = receiver;
    this.clock = clock;
    this.partTimeout = partTimeout;
    this.incomplete = new IncompleteMessages(MAX_BYTES, partTimeout.toNanos());
  }

  /**
   * @param receiver receives the sender's address and the complete message
   * @param partTimeout the maximum wait for the next part of a message
   */
  public static Behavior<Object> create(
      BiConsumer<String, ByteBuffer> receiver, LongSupplier clock, Duration partTimeout) {
    return Behaviors.setup(context -> new PartsActor(context, receiver, clock, partTimeout));
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Part.class, this::onPart)
        .onMessageEquals(Quiet.FOR_LONG, this::onQuiet)
        .build();
  }

  private Behavior<Object> onPart(Part part) {
    ByteBuffer message = incomplete.add(part, clock.getAsLong());
    if (message != null) {
      deliver(part.process(), message);
    }
    if (incomplete.isEmpty()) {
      getContext().cancelReceiveTimeout();
    } else {
      getContext().setReceiveTimeout(partTimeout.plusMillis(1), Quiet.FOR_LONG);
    }
    return this;
  }

  private void deliver(String process, ByteBuffer message) {
    try {
      receiver.accept(process, message);
    } catch (MalformedBytesException malformed) {
      getContext()
          .getLog()
          .warn("a message from {} is dropped: {}", process, malformed.getMessage());
    }
  }

  private Behavior<Object> onQuiet() {
    incomplete.forget(clock.getAsLong());
    return this;
  }
}
