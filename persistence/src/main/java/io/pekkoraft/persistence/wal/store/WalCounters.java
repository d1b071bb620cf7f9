package io.pekkoraft.persistence.wal.store;

/**
 * What a store has done since it was opened.
 *
 * @param flushes how often a segment was flushed, for whatever reason
 * @param flushNanos how long they took, all together
 * @param batches how many of them carried operations of callers
 * @param events how many events were written
 * @param bytes how many bytes were written, padding included
 * @param queuedBytes how many wait to be written now
 */
public record WalCounters(
    long flushes, long flushNanos, long batches, long events, long bytes, long queuedBytes) {}
