package io.pekkoraft.server.http.security;

/** What a route lets its caller do. {@link HttpProtection} decides who may call it. */
public enum Access {
  /** Tells whether the node is healthy. Open to everybody, because probes cannot send a token. */
  PROBE,
  READ,
  WRITE,
  /** Changes the group itself, or is too costly or too revealing for every client. */
  ADMINISTER
}
