package io.pekkoraft.server.http.response;

/**
 * Aborts the connection of a client that uses too many resources. It does not indicate a server
 * error.
 */
public final class ConnectionDroppedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ConnectionDroppedException(String reason) {
    super(reason, null, false, false);
  }
}
