package io.pekkoraft.server.http;

/** Ends the connection of a client that takes too much. It is no fault of the node. */
final class ConnectionDroppedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ConnectionDroppedException(String reason) {
    super(reason, null, false, false);
  }
}
