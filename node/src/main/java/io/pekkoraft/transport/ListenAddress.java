package io.pekkoraft.transport;

/**
 * The address at which a process accepts direct connections, with the secret that it requires.
 *
 * @param host a host name or an IP address
 * @param secret must be presented when connecting; other processes learn it over Artery
 */
public record ListenAddress(String host, int port, Secret secret) {}
