package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;

/**
 * A question about a {@link Replicated} state, which changes nothing and is not stored in the log.
 * Each query names the type of its reply:
 *
 * <pre>{@code
 * record Balance(String account) implements Query<Long>, CborSerializable {}
 * }</pre>
 *
 * <p>The query and its reply need a serializer in {@code pekko.actor.serialization-bindings}.
 *
 * @param <R> the type of the reply
 */
@StableApi
public interface Query<R> {}
