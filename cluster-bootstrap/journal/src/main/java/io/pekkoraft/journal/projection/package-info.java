/**
 * Runs a {@link io.pekkoraft.journal.RaftProjection}. Only this package and that class need the jar
 * of Pekko Projections.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.projection;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
