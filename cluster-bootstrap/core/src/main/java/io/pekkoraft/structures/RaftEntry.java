package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/**
 * A key of a {@link RaftMap} with the value that it had when it was read or written.
 *
 * @param key the key, without the name of the map
 * @param value null if the key is absent
 * @param revision the index of the log entry that last changed the key. It is 0 for an absent key,
 *     except in a watch, where it is the index of the entry that removed the key
 */
@StableApi
@DoNotInherit
public record RaftEntry<V>(String key, @Nullable V value, long revision) {}
