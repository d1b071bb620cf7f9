package io.pekkoraft.server.http.security;

/** The access level of a route, which {@link HttpProtection} enforces. */
public enum Access {
  /** Tells whether the node is healthy. Open to everybody, because probes cannot send a token. */
  PROBE,
  READ,
  WRITE,
  /** Changes the group itself, or is too expensive or too sensitive for ordinary clients. */
  ADMINISTER
}
