package io.pekkoraft.server.http.response;

/** Ends the connection of a client that takes too much. It is no fault of the node. */
public final class ConnectionDroppedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ConnectionDroppedException(String reason) {
    super(reason, null, false, false);
  }
}
