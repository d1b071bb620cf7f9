package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;

/**
 * A request to change a {@link Replicated} state. Each command names the type of its reply:
 *
 * <pre>{@code
 * record Deposit(String account, long amount) implements Command<Long>, CborSerializable {}
 * }</pre>
 *
 * <p>The command and its reply need a serializer in {@code pekko.actor.serialization-bindings}.
 * Commands are stored in the log, so later versions of the application must still read them.
 *
 * @param <R> the type of the reply; {@link org.apache.pekko.Done} if there is no result
 */
@StableApi
public interface Command<R> {}
