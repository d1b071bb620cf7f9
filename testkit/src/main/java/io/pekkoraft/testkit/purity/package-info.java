/**
 * Reads the class files of a replicated state, and finds handlers whose results depend on the
 * process that runs them. {@link io.pekkoraft.testkit.purity.HandlerPurity} is the entry.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.purity;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
