/**
 * Runs real members in one JVM, to cover behaviour that the simulator cannot show. Each member has
 * an actor system with Artery TCP on loopback, a write-ahead log and a data directory.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.real;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
