package io.pekkoraft.machine;

/**
 * Implemented by a state machine whose members may encode the same result differently, for example
 * because they use a serializer. Replicated decisions must not depend on those bytes or their
 * length. So {@link ResultHashes} compares a digest, and the {@link SessionTable} ignores the sizes
 * of stored results when it admits commands.
 */
public interface VaryingResults {

  /**
   * Returns a digest that is the same for all encodings of one result. For a log entry without a
   * command, {@code result} is empty.
   */
  long digestOf(byte[] result);

  /**
   * Returns a short placeholder with the same digest as the result. The session table stores the
   * placeholder if it has no room for the result. The placeholder tells a retrying client that its
   * command was applied.
   */
  byte[] placeholderFor(byte[] result);
}
