/**
 * The bytes of the write-ahead log, as specified in {@code docs/internals/format.md}. A log
 * consists of segments ({@link io.pekkoraft.persistence.wal.format.SegmentFormat}). Each segment
 * contains batches ({@link io.pekkoraft.persistence.wal.format.BatchHeader}), and each batch
 * contains records ({@link io.pekkoraft.persistence.wal.format.RecordFormat}).
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence.wal.format;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
