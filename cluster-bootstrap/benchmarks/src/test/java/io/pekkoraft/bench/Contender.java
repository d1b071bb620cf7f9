package io.pekkoraft.bench;

import java.util.List;

/** One of the two systems of a comparison. */
interface Contender {
  /**
   * The counters of all of its processes since their start.
   *
   * @param jitNanos the part of the processor time that the JIT compilers used
   * @param waits voluntary context switches
   * @param allocatedBytes the allocations on the JVMs' heaps
   * @param writesAtLeader the writes that began in the leader's process
   */
  record Totals(
      long cpuNanos, long jitNanos, long waits, long allocatedBytes, long writesAtLeader) {}

  /** Returns when the load is over. */
  LoadResult run(Load load);

  Totals totals();

  /** Runs the rows for a second each, in turn, so that the JIT compiles the code of all of them. */
  default void warmUp(List<Load> rows, int seconds) {
    for (int i = 0; i < seconds; i++) {
      run(rows.get(i % rows.size()).lasting(1000));
    }
  }
}
