/**
 * The routes of the key-value store, {@code /kv} and {@code /kv-local}. Start at {@link
 * io.pekkoraft.server.http.keys.KeyReads} and {@link io.pekkoraft.server.http.keys.KeyWrites}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.http.keys;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
