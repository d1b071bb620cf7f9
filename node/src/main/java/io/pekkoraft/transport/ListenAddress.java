package io.pekkoraft.transport;

/**
 * Where a process listens for connections, and what lets another one in.
 *
 * @param host a name or an address
 * @param secret to be shown when connecting; a process that was told it over Artery may connect
 */
public record ListenAddress(String host, int port, Secret secret) {}
