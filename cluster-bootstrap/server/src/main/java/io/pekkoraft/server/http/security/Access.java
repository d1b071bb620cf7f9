package io.pekkoraft.server.http.security;

/** The access level of a route, which {@link HttpProtection} enforces. */
public enum Access {
  /**
   * The route reports the node's health. It needs no credentials, because health probes cannot send
   * a token.
   */
  PROBE,
  READ,
  WRITE,
  /**
   * The route changes the group itself, or is too expensive or too sensitive for ordinary clients.
   */
  ADMINISTER
}
