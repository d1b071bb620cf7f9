package io.pekkoraft.persistence.wal;

import java.io.IOException;

/** An event store that the benchmarks measure. */
interface LogUnderTest extends AutoCloseable {
  /** Makes one event durable, and then runs {@code done} on any thread. */
  void write(int id, long sequenceNr, byte[] payload, Runnable done) throws IOException;

  /** Whether {@code write} returns only when the event is durable. */
  boolean blocks();

  @Override
  void close() throws IOException;
}
