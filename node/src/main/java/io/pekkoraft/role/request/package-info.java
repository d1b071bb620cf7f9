/**
 * Requests of clients that wait for their result, and those that a follower forwards to the leader.
 * Start at {@link io.pekkoraft.role.request.PendingRequests}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.request;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
