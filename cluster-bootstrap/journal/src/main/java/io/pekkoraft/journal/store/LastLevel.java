package io.pekkoraft.journal.store;

import java.util.Comparator;
import java.util.List;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that compactions drop deleted values in a new store. RocksDB's periodic compaction merges
 * an old file into the next level only if a deeper level already has files. If all files are in
 * level 0, RocksDB rewrites each file separately, so a tombstone is never merged with the value
 * that it deletes.
 */
final class LastLevel {
  private static final Logger LOG = LoggerFactory.getLogger(LastLevel.class);

  private LastLevel() {}

  /**
   * Moves the oldest file to the last level, if all files are in level 0 and some contain
   * tombstones.
   */
  static void fillIfNeeded(RocksDB rocks) {
    List<LiveFileMetaData> tables = rocks.getLiveFilesMetaData();
    if (tables.stream().anyMatch(table -> table.level() > 0 || table.beingCompacted())
        || tables.stream().allMatch(table -> table.numDeletions() == 0)) {
      return;
    }
    LiveFileMetaData oldest =
        tables.stream().min(Comparator.comparingLong(LiveFileMetaData::largestSeqno)).orElseThrow();
    try (CompactionOptions options = new CompactionOptions()) {
      options.setCompression(CompressionType.LZ4_COMPRESSION);
      options.setOutputFileSizeLimit(RocksOptions.TABLE_BYTES);
      rocks.compactFiles(options, List.of(oldest.fileName()), rocks.numberLevels() - 1, 0, null);
    } catch (RocksDBException e) {
      // Either another compaction is already working on the file, or this is a real failure, which
      // the next write will report.
      LOG.debug("The file {} stays in level 0 until the next commit", oldest.fileName(), e);
    }
  }
}
