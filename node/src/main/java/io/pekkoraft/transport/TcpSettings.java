package io.pekkoraft.transport;

/**
 * Limits of a {@link TcpTransport}.
 *
 * @param patienceNanos how long an answer, and a connection, may take: an election timeout
 * @param maxWaitingBytes how much may wait for a connection; messages beyond are lost
 * @param mostKnown of how many processes something is remembered, unless more are connected:
 *     clients come and go
 */
public record TcpSettings(long patienceNanos, long maxWaitingBytes, int mostKnown) {
  static final int MOST_DOUBLINGS = 4;

  /** How often the transport checks its connections. */
  long tickNanos() {
    return patienceNanos / TcpTransport.PATIENCE;
  }

  /**
   * The longest that both ends take to agree: keys have to be read, and the machine may be busy.
   */
  long greetingNanos() {
    return patienceNanos << MOST_DOUBLINGS;
  }
}
