package io.pekkoraft.machine;

/**
 * Implemented by a state machine whose equal results may have different bytes and sizes on
 * different members, as the output of a serializer may. No replicated decision must depend on those
 * bytes. So {@link ResultHashes} compares a digest, and the {@link SessionTable} admits commands
 * without regard to the sizes of the results that it keeps.
 */
public interface VaryingResults {

  /** The same for equal results. An entry without a command has an empty result. */
  long digestOf(byte[] result);

  /**
   * A few bytes with the same digest, which a member keeps if it has no room for the result. They
   * tell a client that asks again that its command was applied.
   */
  byte[] placeholderFor(byte[] result);
}
