/**
 * Code shared by all routes: request validation, body reading, conditions and idempotency keys.
 * Start at {@link io.pekkoraft.server.http.request.Route}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.http.request;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
