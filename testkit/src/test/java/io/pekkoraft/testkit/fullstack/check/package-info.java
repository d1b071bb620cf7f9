/**
 * Checks the messages, the flushed data and the client outcomes of a {@link
 * io.pekkoraft.testkit.fullstack.FullStackCluster}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fullstack.check;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
