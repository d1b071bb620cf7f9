/**
 * The HTTP API of the server. Start at {@link io.pekkoraft.server.http.HttpApi}, which handles a
 * request; {@code Routes} lists all routes.
 *
 * <p>The routes are implemented in {@code keys}, {@code structures} and {@code admin}. They share
 * {@code request}, {@code security}, {@code limits} and {@code response}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.http;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
