package io.pekkoraft.coordination;

import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * A session's heartbeat to the leader.
 *
 * @param sentNanos when, on its own clock; grows from ping to ping
 * @param revision of its wishes; from 1
 * @param wishes all of them; null if the coordinator said that it knows this revision
 */
@ApiMayChange
public record Ping(SessionId session, long sentNanos, long revision, @Nullable Wishes wishes)
    implements CoordinationMessage {}
