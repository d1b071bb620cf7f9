/**
 * Pauses an actor in its own mailbox. Singletons and the actors that downing protects share this
 * mechanism, and differ in the lease that they check.
 */
@InternalApi
@NullMarked
package io.pekkoraft.mailbox;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
