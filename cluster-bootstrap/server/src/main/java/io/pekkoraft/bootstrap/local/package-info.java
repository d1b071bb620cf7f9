/** The released names of the tools' main classes. They delegate to {@code io.pekkoraft.cli}. */
@InternalApi
@NullMarked
package io.pekkoraft.bootstrap.local;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
