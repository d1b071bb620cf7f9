/**
 * Bounds the memory that clients can make the server use. Start at {@link
 * io.pekkoraft.server.http.limits.NodeLimits}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.http.limits;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
