package io.pekkoraft.machine;

/**
 * Implemented by a state machine whose equal results may have different bytes on different members.
 * {@link ResultHashes} then compares this digest, and not a hash of the bytes.
 */
public interface ResultDigest {

  /** The same for equal results. An entry without a command has an empty result. */
  long digestOf(byte[] result);
}
