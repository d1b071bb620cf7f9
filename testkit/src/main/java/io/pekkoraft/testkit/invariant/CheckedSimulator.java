package io.pekkoraft.testkit.invariant;

import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.Simulator;

/** Creates simulators whose runs are checked against all {@link Invariants}. */
public final class CheckedSimulator {
  private CheckedSimulator() {}

  /**
   * Simulates a group without witnesses, and with no additional machines; see {@link
   * Simulator#Simulator}.
   */
  public static Simulator of(
      int size, NodeSettings settings, double drift, long seed, String replay) {
    return of(size, 0, settings, drift, seed, replay);
  }

  /** Simulates a group without witnesses; see {@link Simulator#Simulator}. */
  public static Simulator of(
      int size, int others, NodeSettings settings, double drift, long seed, String replay) {
    return of(size, 0, others, settings, drift, seed, replay);
  }

  /** See {@link Simulator#Simulator}. */
  public static Simulator of(
      int size,
      int witnesses,
      int others,
      NodeSettings settings,
      double drift,
      long seed,
      String replay) {
    return new Simulator(size, witnesses, others, settings, drift, seed, replay, Invariants::new);
  }
}
