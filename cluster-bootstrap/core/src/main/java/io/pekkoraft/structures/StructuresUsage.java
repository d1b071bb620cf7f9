package io.pekkoraft.structures;

import org.apache.pekko.annotation.InternalApi;

/**
 * The memory usage of {@link Structures} on this member.
 *
 * @param heapBytes the estimated heap size of keys, values and locks
 * @param keptBytes the heap size of old values that a snapshot in progress still needs
 * @param mapBytes the size of the keys and values that counts against the limit {@link
 *     #MAX_MAP_BYTES}
 * @param claims the number of owners that hold a lock or wait for one
 */
@InternalApi
public record StructuresUsage(long heapBytes, long keptBytes, long mapBytes, int claims) {
  public static final long MAX_MAP_BYTES = StructuresLimits.MAX_BYTES;
  public static final int MAX_CLAIMS = StructuresLimits.MAX_CLAIMS;
}
