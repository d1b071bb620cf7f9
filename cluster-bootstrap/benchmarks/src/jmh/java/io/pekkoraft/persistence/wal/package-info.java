/**
 * Compares the write-ahead log with a bare file and RocksDB. The benchmarks share the log's
 * package, so that they can measure its writer without Pekko. Start with {@link
 * io.pekkoraft.persistence.wal.LogBenchmark}.
 */
@NullMarked
package io.pekkoraft.persistence.wal;

import org.jspecify.annotations.NullMarked;
