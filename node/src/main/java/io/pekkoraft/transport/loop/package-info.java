/**
 * The event loop that serves the sockets and runs the members, and its watchdog. Start at {@link
 * io.pekkoraft.transport.loop.Loop}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.transport.loop;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
