/**
 * TLS for the members' connections, with Artery's keys: reloading, host names and expiry. Start at
 * {@link io.pekkoraft.transport.tls.Tls}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.transport.tls;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
