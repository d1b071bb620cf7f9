package io.pekkoraft.machine;

import io.pekkoraft.api.DurableState;

/** A state machine whose store can answer queries on another thread while commands are applied. */
public interface SlowQueries extends DurableState {

  /**
   * A query with an unchanging view of the state. The member closes the query before any rollback
   * or restore. A member that stops may leave the query open.
   */
  interface Captured extends AutoCloseable {
    byte[] answer();

    @Override
    void close();
  }

  /** Whether the query may have to wait for the disk. Called between two commands. */
  boolean isSlow(byte[] query);

  /** Binds a query to the present state. Called between two commands. */
  Captured captureQuery(byte[] query);
}
