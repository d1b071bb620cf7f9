package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.testkit.engine.EventQueue;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.search.OrderDelivery;
import java.time.Duration;

/**
 * A message that a {@link Hold} has kept back. The test can release it, discard it, or deliver any
 * number of copies.
 */
@StableApi
public final class HeldMessage<M extends PeerMessage> {
  private final Simulator simulation;
  private final Envelope envelope;
  private final M message;

  HeldMessage(Simulator simulation, Envelope envelope, M message) {
    this.simulation = simulation;
    this.envelope = envelope;
    this.message = message;
  }

  public M message() {
    return message;
  }

  /** Returns the name of the sender. */
  public String from() {
    return envelope.header().from().value();
  }

  /** Returns the name of the receiver. */
  public String to() {
    return envelope.header().to().value();
  }

  @SuppressWarnings("ReferenceEquality") // equal messages must be told apart
  private boolean isThis(Envelope held) {
    return held == envelope;
  }

  /** Returns true until the message is released or discarded. */
  public boolean isHeld() {
    return simulation.network().held().stream().anyMatch(this::isThis);
  }

  /**
   * Delivers the message before this method returns, even across a network cut.
   *
   * @throws IllegalStateException if the message is no longer held
   */
  public void release() {
    if (simulation.network().release(this::isThis, 1) == 0) {
      throw new IllegalStateException("the message was already released or discarded: " + this);
    }
    step("release");
    simulation.elapse(Duration.ZERO);
  }

  /** Delivers a copy before this method returns. The message itself is not affected. */
  public void deliverCopy() {
    step("deliver a copy of");
    simulation.scheduleAt(
        simulation.nowNanos(),
        simulation.node(envelope.header().to()),
        EventQueue.ANY_BOOT,
        envelope);
    simulation.elapse(Duration.ZERO);
  }

  /**
   * Drops the message.
   *
   * @throws IllegalStateException if the message is no longer held
   */
  public void discard() {
    if (!simulation.network().held().removeIf(this::isThis)) {
      throw new IllegalStateException("the message was already released or discarded: " + this);
    }
    step("lose");
    simulation.tell(listener -> listener.lost(envelope));
  }

  private void step(String verb) {
    String commands = simulation.commands().describe(envelope);
    simulation
        .story()
        .step(verb + " " + name(envelope) + (commands.isEmpty() ? "" : ": " + commands));
  }

  static String name(Envelope envelope) {
    return envelope.message().getClass().getSimpleName()
        + " "
        + envelope.header().from()
        + "->"
        + envelope.header().to();
  }

  OrderDelivery.Message inOrder() {
    simulation.commands().searched(envelope);
    return new OrderDelivery.Message(
        envelope,
        name(envelope),
        () -> simulation.commands().describe(envelope),
        from() + "->" + to(),
        this::release,
        this::deliverCopy,
        this::discard);
  }

  @Override
  public String toString() {
    return from() + " -> " + to() + "  " + message;
  }
}
