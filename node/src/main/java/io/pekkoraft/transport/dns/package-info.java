/**
 * Resolves host names without the JVM's cache. Start at {@link
 * io.pekkoraft.transport.dns.HostResolver}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.transport.dns;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
