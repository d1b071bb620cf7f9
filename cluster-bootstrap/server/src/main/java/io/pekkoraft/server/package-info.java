/**
 * The runnable node: one group with keys and values behind HTTP, as a process. Start at {@link
 * io.pekkoraft.server.Server}; the groups themselves are {@link io.pekkoraft.cluster}'s.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
