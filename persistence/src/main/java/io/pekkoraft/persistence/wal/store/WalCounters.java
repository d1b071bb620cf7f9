package io.pekkoraft.persistence.wal.store;

/**
 * The statistics of a store since it was opened.
 *
 * @param flushes the number of segment flushes
 * @param flushNanos the total duration of those flushes
 * @param batches the number of data batches
 * @param events the number of events written
 * @param bytes the number of bytes written, including padding
 * @param queuedBytes the number of bytes currently waiting to be written
 */
public record WalCounters(
    long flushes, long flushNanos, long batches, long events, long bytes, long queuedBytes) {}
