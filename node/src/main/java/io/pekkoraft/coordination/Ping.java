package io.pekkoraft.coordination;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeat that a {@linkplain SessionId session} sends to the leader of the coordination
 * group.
 *
 * @param session the sender
 * @param sentNanos the send time on the sender's clock, which grows from one ping to the next
 * @param revision the revision of the session's {@link Wishes}. It starts at 1, and grows whenever
 *     they change
 * @param wishes the session's requests and status, or null if the leader has acknowledged this
 *     revision
 */
@InternalApi
public record Ping(SessionId session, long sentNanos, long revision, @Nullable Wishes wishes)
    implements CoordinationMessage {}
