package io.pekkoraft.machine;

/**
 * Implemented by a state machine whose members may encode the same result differently, for example
 * because they use a serializer. Replicated decisions must not depend on those bytes or their
 * length. So members compare {@link #digests}, and the {@link SessionTable} ignores the sizes of
 * stored results when it admits commands.
 */
public interface VaryingResults {

  ComparedByValue digests();

  /**
   * Returns a rough digest of a stored result, for which neither the order of its bytes nor the
   * text of a failure counts.
   */
  long digestOf(byte[] result);

  /**
   * Returns a short placeholder with the same digest as the result. The session table stores the
   * placeholder if it has no room for the result. The placeholder tells a retrying client that its
   * command was applied.
   */
  byte[] placeholderFor(byte[] result);
}
