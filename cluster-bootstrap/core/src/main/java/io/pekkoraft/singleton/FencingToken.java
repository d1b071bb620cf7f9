package io.pekkoraft.singleton;

import io.pekkoraft.annotation.StableApi;

/**
 * A number that identifies one instance of a singleton, or of an actor that uses {@link Fenced}. A
 * later instance has a greater token, in whichever process it runs, and even after a restart of all
 * processes.
 *
 * <p>Send the token with each write to an external resource. If the resource remembers the greatest
 * token and refuses smaller ones, an instance that was replaced without noticing it cannot change
 * the resource.
 *
 * <p>Tokens are not consecutive. Comparing the tokens of different singletons has no meaning.
 */
@StableApi
public record FencingToken(long value) implements Comparable<FencingToken> {
  @Override
  public int compareTo(FencingToken other) {
    return Long.compare(value, other.value);
  }
}
