/**
 * Checks a {@link io.pekkoraft.testkit.fullstack.FullStackCluster} by its messages, by the flushed
 * bytes of its disks, and by what its clients were told.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fullstack.check;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
