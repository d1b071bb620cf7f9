package io.pekkoraft.cluster.address;

/**
 * Operations on incarnations, the random numbers that identify a member's stored data. Members
 * normally use the incarnation of their data directory. A member that replaces an earlier one in
 * the same directory gets a new incarnation, whose lower 32 bits still identify the directory.
 *
 * <p>A node is identified by its id and incarnation rather than by its address, because the result
 * of an address lookup can be out of date.
 */
public final class Incarnation {
  private static final long OF_DIRECTORY = 0xFFFF_FFFFL;

  private Incarnation() {}

  /** Returns a new incarnation for the same data directory. */
  public static long another(long ofDirectory, long random) {
    return (random & ~OF_DIRECTORY) | (ofDirectory & OF_DIRECTORY);
  }

  /** Whether two incarnations belong to the same data directory. */
  public static boolean isSameDirectory(long one, long other) {
    return ((one ^ other) & OF_DIRECTORY) == 0;
  }
}
