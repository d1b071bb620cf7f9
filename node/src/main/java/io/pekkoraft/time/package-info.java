/** The clocks, random numbers and deadlines of an actor system. A simulation replaces them. */
@InternalApi
@NullMarked
package io.pekkoraft.time;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
