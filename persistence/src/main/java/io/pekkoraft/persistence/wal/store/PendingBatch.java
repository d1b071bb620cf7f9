package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.format.BatchBuilder;
import io.pekkoraft.persistence.wal.index.WalIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The batch that is being assembled, with its operations, records and sequence numbers. */
final class PendingBatch {
  private final String directory;
  private final WalIndex index;
  private final BatchBuilder builder = new BatchBuilder();
  private final List<WalOperation> operations = new ArrayList<>();

  /**
   * The highest sequence number of each persistence id in this batch. The index is updated only
   * when the batch is durable.
   */
  private final Map<String, Taken> taken = new HashMap<>();

  private long number;
  private boolean refusedWhenFull;
  private int reserved;

  /** An id's highest sequence number in a batch. Reused across batches to avoid allocation. */
  private static final class Taken {
    private long batch = -1;
    private long sequenceNr;
  }

  /**
   * @param directory the name of the log's directory, for error messages
   */
  PendingBatch(String directory, WalIndex index) {
    this.directory = directory;
    this.index = index;
  }

  void reset() {
    builder.reset();
    operations.clear();
    number++;
    refusedWhenFull = false;
    reserved = 0;
  }

  /** Adds an operation and its records. */
  void add(WalOperation operation) throws IOException {
    operations.add(operation);
    refusedWhenFull |= operation.isRefusedWhenFull();
    operation.compose(this);
  }

  /** Returns whether {@link WalOperation#isRefusedWhenFull} is true for any operation. */
  boolean isRefusedWhenFull() {
    return refusedWhenFull;
  }

  /** Sets how many bytes of the segment must remain free after the batch. */
  void reserve(int bytes) {
    reserved = bytes;
  }

  int reserved() {
    return reserved;
  }

  BatchBuilder builder() {
    return builder;
  }

  List<WalOperation> operations() {
    return operations;
  }

  boolean isEmpty() {
    return operations.isEmpty();
  }

  String directory() {
    return directory;
  }

  WalIndex index() {
    return index;
  }

  /** Returns the highest sequence number of an id, counting the events in this batch too. */
  long highest(String persistenceId) {
    Taken own = taken.get(persistenceId);
    return own == null || own.batch != number ? index.highest(persistenceId) : own.sequenceNr;
  }

  void take(String persistenceId, long sequenceNr) {
    Taken own = taken.computeIfAbsent(persistenceId, id -> new Taken());
    own.batch = number;
    own.sequenceNr = sequenceNr;
  }
}
