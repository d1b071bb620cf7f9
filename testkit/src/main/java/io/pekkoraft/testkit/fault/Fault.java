package io.pekkoraft.testkit.fault;

import java.util.SplittableRandom;

/** A fault or another external event that a random run applies to a group. */
@FunctionalInterface
interface Fault {

  /**
   * Applies the fault now. A temporary fault schedules its own end with {@link World#later}.
   *
   * @param random a generator that only this call uses, so that other faults do not affect the
   *     numbers that it draws
   * @return a description of the effect, or null if the fault does not apply now, for example
   *     because there is no leader to isolate
   */
  @org.jspecify.annotations.Nullable
  String strike(World world, SplittableRandom random);
}
