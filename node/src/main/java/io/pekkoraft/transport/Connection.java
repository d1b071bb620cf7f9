package io.pekkoraft.transport;

import org.jspecify.annotations.Nullable;

/** A bidirectional connection that delivers complete frames in order until it breaks. */
public interface Connection {

  /**
   * Sends a frame; it is lost if the connection has broken.
   *
   * @param frame the parts of the frame, which the caller must not modify afterwards
   */
  void send(byte[]... frame);

  /** Sends an actor message as a frame. */
  default void send(OutgoingMessage outgoing) {
    send(outgoing.head(), outgoing.body().toArray());
  }

  /** Returns the number of bytes queued for sending. */
  long waitingBytes();

  /**
   * Checks the peer's authenticated identity against this Artery address. Returns the reason for a
   * mismatch, or null if the peer is acceptable.
   */
  default @Nullable String objection(String process) {
    return null;
  }

  /** Closes both directions. The listener receives no further events. */
  void close();

  /** Receives the events of a connection. */
  interface Listener {

    /** The remote host has accepted the TCP connection. A TLS handshake may still follow. */
    default void answered() {}

    /** The remote host has refused the connection. {@link #closed} follows. */
    default void refused() {}

    /**
     * The connection is ready, including the TLS handshake if TLS is enabled. A listener that
     * accepts plain text beside TLS gets the first frame of such a connection without this event.
     */
    void opened();

    /** Part of a frame has arrived. */
    void arriving();

    /**
     * A frame has arrived. If this method throws, the connection ends and {@link #closed} is
     * called.
     *
     * @param frame the frame's bytes, which are valid only until this method returns
     */
    void received(java.nio.ByteBuffer frame);

    /** The connection failed to open or has broken. This is the last event. */
    void closed(String reason);
  }
}
