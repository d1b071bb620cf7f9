package io.pekkoraft.transport;

/**
 * A connection on which both processes may speak, and whether the other end still answers. An end
 * that has heard something says something, or at the next tick that it has heard; silence beyond
 * that means that nothing arrives there, or that nothing comes back. Time is that of {@link
 * TcpTransport#now}.
 */
final class MonitoredConnection {
  private static final long ANSWERED = -1;

  /** As long as the longest round of an election. */
  private static final int LATEST_ANSWER = 8 * TcpTransport.PATIENCE;

  private final Connection connection;
  private final long bootId;

  /** When something was said after which nothing has been heard. */
  private long unansweredSince = ANSWERED;

  private long usedAt;
  private boolean owesAnswer;

  /**
   * @param bootId random number of the other process's start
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
    said(now);
    connection.send(outgoing);
  }

  private void said(long now) {
    if (unansweredSince == ANSWERED) {
      unansweredSince = now;
    }
    usedAt = now;
    owesAnswer = false;
  }

  long waitingBytes() {
    return connection.waitingBytes();
  }

  /** The other process speaks by it. */
  void heard(long now) {
    unansweredSince = ANSWERED;
    usedAt = now;
    owesAnswer = true;
  }

  /** The other end has heard what was said. */
  void heardAnswer() {
    unansweredSince = ANSWERED;
  }

  /** To be called at each tick. */
  void answer() {
    if (owesAnswer) {
      owesAnswer = false;
      connection.send(Frames.heard());
    }
  }

  /** To be called at each tick while it is spoken by this one: asks if there is nothing to say. */
  void ask(long now) {
    if (now - usedAt >= TcpTransport.PATIENCE / 2) {
      said(now);
      connection.send(Frames.question());
    }
  }

  /** Whether an answer is missing for too long, or nobody speaks by it. */
  boolean isSilent(long now) {
    return (unansweredSince != ANSWERED && now - unansweredSince > TcpTransport.PATIENCE)
        || now - usedAt > TcpTransport.PATIENCE;
  }

  /** Whether it has been out of use for longer than any answer is waited for. */
  boolean isAbandoned(long now) {
    return now - usedAt > LATEST_ANSWER;
  }

  void close() {
    connection.close();
  }
}
