/**
 * The tools' main classes, under the names that earlier releases published. They delegate to {@code
 * io.pekkoraft.cli}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.bootstrap.local;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
