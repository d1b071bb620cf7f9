package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.testkit.engine.Wires;
import io.pekkoraft.testkit.fullstack.process.Parcel;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.jspecify.annotations.Nullable;

/**
 * A message in transit from one machine to another. Each duplicate of a message is a separate
 * flight.
 */
@StableApi
public final class Flight {
  private final long number;
  private final Machine from;
  private final Machine to;
  private final Object message;
  private final Parcel parcel;
  private final Wires.@Nullable Wire wire;
  private boolean wasHeld;

  /**
   * @param wire the connection that carries the message, or null for Artery
   */
  Flight(
      long number,
      Machine from,
      Machine to,
      Object message,
      Parcel parcel,
      Wires.@Nullable Wire wire) {
    this.number = number;
    this.from = from;
    this.to = to;
    this.message = message;
    this.parcel = parcel;
    this.wire = wire;
  }

  /** Returns the sequence number of the message, in the order of sending. */
  public long number() {
    return number;
  }

  public Machine from() {
    return from;
  }

  public Machine to() {
    return to;
  }

  /** Returns the object that was sent. The receiver gets a deserialized copy. */
  public Object message() {
    return message;
  }

  /** Returns the Raft message that this flight carries, or null if it carries something else. */
  public @Nullable PeerMessage peerMessage() {
    return message instanceof Envelope envelope ? envelope.message() : null;
  }

  /**
   * Returns whether this flight carries a Raft message of the given kind, such as {@code
   * VoteReply.class}.
   */
  public boolean is(Class<? extends PeerMessage> kind) {
    return kind.isInstance(peerMessage());
  }

  /** Returns a duplicate that travels independently. */
  Flight copy() {
    Flight copy = new Flight(number, from, to, message, parcel, wire);
    copy.wasHeld = wasHeld;
    return copy;
  }

  void markHeld() {
    wasHeld = true;
  }

  boolean wasHeld() {
    return wasHeld;
  }

  /**
   * Returns the message without the {@link Envelope} or {@link ActorSelectionMessage} that may wrap
   * it.
   */
  Object content() {
    return contentOf(message);
  }

  static Object contentOf(Object message) {
    if (message instanceof Envelope envelope) {
      return envelope.message();
    }
    return message instanceof ActorSelectionMessage selection ? selection.msg() : message;
  }

  /** Returns the message's class, sender and receiver, as in {@code Heartbeat a->b}. */
  String name() {
    return content().getClass().getSimpleName() + " " + from.name() + "->" + to.name();
  }

  /** Identifies the sending process and the receiving actor. */
  String route() {
    String selected =
        message instanceof ActorSelectionMessage selection
            ? selection.elements().mkString("/")
            : "";
    return from.name() + "->" + to.name() + " " + parcel.recipient() + selected;
  }

  Parcel parcel() {
    return parcel;
  }

  Wires.@Nullable Wire wire() {
    return wire;
  }

  @Override
  public String toString() {
    return from.name() + " -> " + to.name() + "  " + describe();
  }

  private String describe() {
    return message instanceof Envelope envelope
        ? envelope.header().group().group() + ": " + envelope.message()
        : message.getClass().getSimpleName();
  }
}
