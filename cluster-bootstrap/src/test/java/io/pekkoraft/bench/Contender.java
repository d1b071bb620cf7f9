package io.pekkoraft.bench;

/** One of the two systems of a comparison. */
interface Contender {
  /** Returns when the load is over. */
  LoadResult run(Load load);

  /** The processor time that all of its processes have used. */
  long cpuNanos();
}
