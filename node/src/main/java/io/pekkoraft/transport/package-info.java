/**
 * What carries the messages of pekko-raft from one process to another: connections of its own, the
 * lane, and Artery where there is none. Start at {@link io.pekkoraft.transport.Transport}, then
 * {@link io.pekkoraft.transport.TcpTransport}, whose logic runs on {@link
 * io.pekkoraft.transport.Connections}: sockets in production, a simulated network in tests.
 */
@InternalApi
@NullMarked
package io.pekkoraft.transport;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
