package io.pekkoraft.transport;

import org.jspecify.annotations.Nullable;

/** Carries frames in both directions, each whole, in their order, until it breaks. */
public interface Connection {

  /**
   * Sends a frame; it is lost if the connection has broken.
   *
   * @param frame not to be changed any more
   */
  void send(byte[]... frame);

  /** The same with a message for an actor. */
  default void send(OutgoingMessage outgoing) {
    send(outgoing.head(), outgoing.body().toArray());
  }

  /**
   * Both ends have agreed on this version of the frames. Until then, only the oldest may be sent.
   */
  default void useVersion(int version) {}

  /** How many bytes have not left this process yet. */
  long waitingBytes();

  /**
   * Why the other end cannot be the process at this Artery address, by what it has proved; null if
   * it can.
   */
  default @Nullable String objection(String process) {
    return null;
  }

  /** Ends it in both directions; its listener hears no more. */
  void close();

  /** Hears what becomes of a connection. */
  interface Listener {

    /** The machine of the other end has answered; what follows takes the time that it needs. */
    default void answered() {}

    /** The machine of the other end says that nothing listens there. {@link #closed} follows. */
    default void refused() {}

    /** It is there, and protected if connections are. */
    void opened();

    /** Some bytes of a frame have arrived, and not yet all. */
    void arriving();

    /**
     * A frame has arrived. An exception ends the connection: {@link #closed} is called then.
     *
     * @param frame valid until this returns
     */
    void received(java.nio.ByteBuffer frame);

    /** It could not be opened, or has broken. The last that is heard of it. */
    void closed(String reason);
  }
}
