package io.pekkoraft.bench;

import java.util.List;

/** One of the two systems of a comparison. */
interface Contender {
  /** Returns when the load is over. */
  LoadResult run(Load load);

  /** The processor time that all of its processes have used. */
  long cpuNanos();

  /** Runs the rows for a second each, in turn, so that the JIT compiles the code of all of them. */
  default void warmUp(List<Load> rows, int seconds) {
    for (int i = 0; i < seconds; i++) {
      run(rows.get(i % rows.size()).lasting(1000));
    }
  }
}
