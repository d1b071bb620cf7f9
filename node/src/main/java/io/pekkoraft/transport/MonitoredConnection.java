package io.pekkoraft.transport;

/**
 * An established connection with failure detection. When one end receives data, it acknowledges the
 * data no later than the next tick, either with a message of its own or with an explicit
 * acknowledgement. If the acknowledgement does not arrive, one direction of the connection is
 * probably broken. All times are in ticks of {@link TcpTransport#now}.
 */
final class MonitoredConnection {
  private static final long ANSWERED = -1;

  /**
   * The time after which an unused connection is abandoned. It is eight election timeouts, because
   * an election round can wait that long for its answers.
   */
  private static final int ABANDON_TICKS = 8 * TcpTransport.PATIENCE;

  private final Connection connection;
  private final long bootId;

  /** The send time of the oldest unacknowledged frame, or {@link #ANSWERED}. */
  private long unansweredSince = ANSWERED;

  private long usedAt;
  private boolean owesAnswer;

  /**
   * @param bootId the peer's boot id
   */
  MonitoredConnection(Connection connection, long bootId, long now) {
    this.connection = connection;
    this.bootId = bootId;
    this.usedAt = now;
  }

  long bootId() {
    return bootId;
  }

  void send(long now, OutgoingMessage outgoing) {
    recordSend(now);
    connection.send(outgoing);
  }

  private void recordSend(long now) {
    if (unansweredSince == ANSWERED) {
      unansweredSince = now;
    }
    usedAt = now;
    owesAnswer = false;
  }

  long waitingBytes() {
    return connection.waitingBytes();
  }

  /** Records that data has arrived, which has to be acknowledged. */
  void heard(long now) {
    unansweredSince = ANSWERED;
    usedAt = now;
    owesAnswer = true;
  }

  /** Records an acknowledgement from the peer. */
  void recordAck() {
    unansweredSince = ANSWERED;
  }

  /** Sends a pending acknowledgement. Called at each tick. */
  void answer() {
    if (owesAnswer) {
      owesAnswer = false;
      connection.send(Frames.heard());
    }
  }

  /**
   * Sends a ping if the connection is idle. Called at each tick, but only on the connection that is
   * currently used for sending.
   */
  void ask(long now) {
    if (now - usedAt >= TcpTransport.PATIENCE / 2) {
      recordSend(now);
      connection.send(Frames.question());
    }
  }

  /**
   * Returns whether an acknowledgement is overdue or the connection has been unused for an election
   * timeout.
   */
  boolean isSilent(long now) {
    return (unansweredSince != ANSWERED && now - unansweredSince > TcpTransport.PATIENCE)
        || now - usedAt > TcpTransport.PATIENCE;
  }

  /** Returns whether the connection has been unused for so long that no late answer is expected. */
  boolean isAbandoned(long now) {
    return now - usedAt > ABANDON_TICKS;
  }

  void close() {
    connection.close();
  }
}
