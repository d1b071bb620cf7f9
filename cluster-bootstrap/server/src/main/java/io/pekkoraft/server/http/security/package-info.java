/**
 * Access control for the routes: bearer tokens, TLS and client certificates. Start at {@link
 * io.pekkoraft.server.http.security.HttpProtection}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.http.security;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
