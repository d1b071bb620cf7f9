/**
 * Publishes the members' metrics to Micrometer, which the application has to add as a dependency.
 * Start with {@link io.pekkoraft.metrics.RaftMetrics}.
 */
@NullMarked
package io.pekkoraft.metrics;

import org.jspecify.annotations.NullMarked;
