/** How the commands find the cluster that {@code bin/run-cluster} has started. */
@InternalApi
@NullMarked
package io.pekkoraft.cli.local;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
