/**
 * Measurements of whole groups of real members: {@code bin/benchmark}. Start with {@link
 * io.pekkoraft.bench.ClusterBenchmark}.
 */
@NullMarked
package io.pekkoraft.bench;

import org.jspecify.annotations.NullMarked;
