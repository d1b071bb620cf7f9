package io.pekkoraft.cluster.address;

/**
 * The identity of what a member keeps. That of a data directory holds for all its groups; a group
 * to which the member came back as a new one has another, by which the directory is known all the
 * same.
 */
public final class Incarnation {
  private static final long OF_DIRECTORY = 0xFFFF_FFFFL;

  private Incarnation() {}

  /** Another one of the same data directory. */
  public static long another(long ofDirectory, long random) {
    return (random & ~OF_DIRECTORY) | (ofDirectory & OF_DIRECTORY);
  }

  /** Whether they are of one data directory. */
  public static boolean isSameDirectory(long one, long other) {
    return ((one ^ other) & OF_DIRECTORY) == 0;
  }
}
