package io.pekkoraft.transport;

/**
 * Limits of a {@link TcpTransport}.
 *
 * @param patienceNanos the timeout for acknowledgements and for connecting; one election timeout
 * @param maxWaitingBytes the size of a connection's send queue, beyond which messages are dropped
 * @param mostKnown the number of peer processes that the transport remembers before it starts to
 *     evict those without a connection
 */
public record TcpSettings(long patienceNanos, long maxWaitingBytes, int mostKnown) {
  static final int MOST_DOUBLINGS = 4;

  /** How often the transport checks its connections. */
  long tickNanos() {
    return patienceNanos / TcpTransport.PATIENCE;
  }

  /**
   * Returns the longest time that a handshake may take. It is long, because loading TLS keys is
   * slow on a busy machine.
   */
  long handshakeNanos() {
    return patienceNanos << MOST_DOUBLINGS;
  }
}
