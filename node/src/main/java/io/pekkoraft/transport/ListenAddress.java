package io.pekkoraft.transport;

/**
 * Where a process listens for connections, and what lets another one in.
 *
 * @param host a name or an address
 * @param secret to be shown when connecting; whoever was told it over Artery may
 */
public record ListenAddress(String host, int port, Secret secret) {}
