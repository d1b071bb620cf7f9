/**
 * Secures the members' connections with TLS, using Artery's keys. This package also makes keys from
 * a secret, refuses open remoting, reloads key stores, checks host names and monitors the expiry of
 * certificates. Start at {@link io.pekkoraft.transport.tls.Tls} and {@link
 * io.pekkoraft.transport.tls.SharedSecretTls}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.transport.tls;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
