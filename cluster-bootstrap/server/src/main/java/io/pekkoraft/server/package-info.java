/**
 * The server: a process that serves one group's keys and values over HTTP. Start at {@link
 * io.pekkoraft.server.Server}. The group itself is run by {@link io.pekkoraft.cluster}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
