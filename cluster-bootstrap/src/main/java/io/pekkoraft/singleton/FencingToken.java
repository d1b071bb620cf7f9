package io.pekkoraft.singleton;

import org.apache.pekko.annotation.ApiMayChange;

/**
 * Identifies one tenure of a singleton. A later tenure has a greater token, in whichever process it
 * runs, and also after a restart of all processes. A resource that remembers the greatest token and
 * refuses smaller ones cannot be changed by an instance that has been replaced without knowing it.
 *
 * <p>Tokens are not consecutive, and those of different names are comparable but say nothing.
 */
@ApiMayChange
public record FencingToken(long value) implements Comparable<FencingToken> {
  @Override
  public int compareTo(FencingToken other) {
    return Long.compare(value, other.value);
  }
}
