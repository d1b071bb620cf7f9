/** Runs a group on one machine, to try it out: {@code bin/run-cluster} and {@code bin/run-node}. */
@InternalApi
@NullMarked
package io.pekkoraft.server.demo;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
