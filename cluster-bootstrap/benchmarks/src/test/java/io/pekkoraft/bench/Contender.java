package io.pekkoraft.bench;

import java.util.List;

/** One of the two systems that a benchmark compares. */
interface Contender {
  /**
   * Counters that are summed over all processes of the system, since those processes started.
   *
   * @param jitNanos the part of the processor time that the JIT compilers used
   * @param waits voluntary context switches
   * @param allocatedBytes the allocations on the JVMs' heaps
   * @param writesAtLeader the writes that began in the leader's process
   */
  record Totals(
      long cpuNanos, long jitNanos, long waits, long allocatedBytes, long writesAtLeader) {}

  /** Runs the load, and returns when it is over. */
  LoadResult run(Load load);

  Totals totals();

  /**
   * Runs the given loads in turn for a second each, so that the JIT compiles the code that each of
   * them uses.
   */
  default void warmUp(List<Load> rows, int seconds) {
    for (int i = 0; i < seconds; i++) {
      run(rows.get(i % rows.size()).lasting(1000));
    }
  }
}
