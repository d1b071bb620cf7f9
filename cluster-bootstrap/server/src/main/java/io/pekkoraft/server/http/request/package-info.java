/**
 * What all routes share: checking a request, reading its body, conditions and idempotency keys.
 * Start at {@link io.pekkoraft.server.http.request.Route}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.http.request;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
