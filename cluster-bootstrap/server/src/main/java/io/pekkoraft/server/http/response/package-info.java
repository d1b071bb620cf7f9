/**
 * Error responses ({@link io.pekkoraft.server.http.response.Problem}), and response bodies that are
 * sent in chunks.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.http.response;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
