/**
 * The server's state machine: keys and values. Start with {@link
 * io.pekkoraft.server.kv.KeyValueStore}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.kv;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
