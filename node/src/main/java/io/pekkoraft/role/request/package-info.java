/**
 * Tracks client requests until their results are known, including the requests that a follower
 * forwards to the leader. Start at {@link io.pekkoraft.role.request.PendingRequests}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.request;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
