package io.pekkoraft.machine;

/**
 * Implemented by a state machine whose equal results may have different bytes and sizes on
 * different members, as the output of a serializer may. No replicated decision must depend on those
 * bytes. So {@link ResultHashes} compares a digest, and the {@link SessionTable} admits commands
 * without regard to the sizes of the results that it keeps.
 */
public interface VaryingResults {

  /**
   * Returns a digest that is equal for equal results. An entry without a command has an empty
   * result.
   */
  long digestOf(byte[] result);

  /**
   * Returns a short placeholder with the same digest, which is stored if the result does not fit.
   * It tells a retrying client that its command was applied.
   */
  byte[] placeholderFor(byte[] result);
}
