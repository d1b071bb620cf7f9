/**
 * Traces requests with OpenTelemetry, which the application has to add as a dependency. Start with
 * {@link io.pekkoraft.tracing.RaftTracing}.
 */
@NullMarked
package io.pekkoraft.tracing;

import org.jspecify.annotations.NullMarked;
