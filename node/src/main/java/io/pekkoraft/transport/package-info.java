/**
 * Carries pekko-raft's messages between processes: over its own TCP connections (the settings call
 * them the lane), and over Artery while there is no connection. Start at {@link
 * io.pekkoraft.transport.Transport}, then read {@link io.pekkoraft.transport.TcpTransport}. It uses
 * {@link io.pekkoraft.transport.Connections}, which are sockets in production and a simulated
 * network in tests.
 */
@InternalApi
@NullMarked
package io.pekkoraft.transport;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
