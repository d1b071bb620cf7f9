/**
 * Secures the members' connections with TLS, using Artery's keys. This package also reloads key
 * stores, checks host names and monitors the expiry of certificates. Start at {@link
 * io.pekkoraft.transport.tls.Tls}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.transport.tls;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
