/**
 * Carries pekko-raft's messages between processes: over its own TCP connections (the settings call
 * them the lane), and over Artery while there is no connection. Start at {@link
 * io.pekkoraft.transport.Transport}, then {@link io.pekkoraft.transport.TcpTransport}, whose logic
 * runs on {@link io.pekkoraft.transport.Connections}: sockets in production, a simulated network in
 * tests.
 */
@InternalApi
@NullMarked
package io.pekkoraft.transport;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
