package io.pekkoraft.journal.store;

import java.nio.file.Path;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The RocksDB options for the databases of one store. Close the databases before the options. */
final class RocksOptions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RocksOptions.class);

  /** One memtable accepts writes while the others are flushed. Writes wait when all are full. */
  private static final int MEMTABLES = 3;

  /** A memtable is flushed when it has this many range deletions. */
  static final int RANGE_DELETIONS = 500;

  /** The size of the files that a compaction writes. */
  static final long TABLE_BYTES = 64 << 20;

  /**
   * The format of table files is pinned, so that a newer RocksDB does not write files that an older
   * version cannot read.
   */
  private static final int TABLE_FORMAT = 6;

  private final SharedCache cache;
  private final BloomFilter filter = new BloomFilter(10);
  private final Slf4jLog log;
  private final Options options;

  RocksOptions(Path directory, RocksStore.Settings settings) {
    cache = settings.cache();
    log = new Slf4jLog(directory);
    // Indexes and filters grow with the data, so they are split into blocks and kept in the cache.
    BlockBasedTableConfig tables =
        new BlockBasedTableConfig()
            .setFormatVersion(TABLE_FORMAT)
            .setBlockCache(cache.acquire())
            .setBlockSize(16 << 10)
            .setFilterPolicy(filter)
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinTopLevelIndexAndFilter(true);
    options =
        new Options()
            .setTableFormatConfig(tables)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setWriteBufferSize(settings.writeBufferBytes() / settings.stores() / MEMTABLES)
            .setTargetFileSizeBase(TABLE_BYTES)
            // Limits a file's overlap with the next level, and thus a compaction's disk usage.
            .setMaxCompactionBytes(4 * TABLE_BYTES)
            .setMaxWriteBufferNumber(MEMTABLES)
            .setMemtableWholeKeyFiltering(true)
            .setMemtablePrefixBloomSizeRatio(0.02)
            // The number of range deletions in a memtable is limited, because the first read after
            // each new range deletion sorts them all.
            .setMemtableMaxRangeDeletions(RANGE_DELETIONS)
            .setTtl(settings.rewriteAfter().toSeconds())
            .setPeriodicCompactionSeconds(settings.rewriteAfter().toSeconds())
            .setMaxBackgroundJobs(4)
            // Each commit adds a small file with keys from the whole range, so each compaction of
            // level 0 rewrites all of the next level. To make that rarer, compact after 12 files
            // instead of RocksDB's default of 4.
            .setLevel0FileNumCompactionTrigger(12)
            .setLevel0SlowdownWritesTrigger(28)
            .setLevel0StopWritesTrigger(44)
            .setMaxOpenFiles(Math.max(64, 512 / settings.stores()))
            // Keep the manifest small, because each commit copies it.
            .setMaxManifestFileSize(256 << 10)
            // Large unflushed writes would delay the flushes of the Raft log on the same disk.
            .setBytesPerSync(1 << 20)
            .setAllowFAllocate(false)
            // A flush at shutdown is useless, because the directory of a closed database is never
            // used again.
            .setAvoidFlushDuringShutdown(true)
            .setCreateIfMissing(true)
            .setStatsDumpPeriodSec(0)
            .setStatsPersistPeriodSec(0)
            .setLogger(log);
  }

  Options get() {
    return options;
  }

  @Override
  public void close() {
    if (!options.isOwningHandle()) {
      return;
    }
    options.close();
    log.close();
    filter.close();
    cache.release();
  }

  /**
   * Takes the place of RocksDB's log file. Details appear only if DEBUG logging is on when the
   * store is opened.
   */
  private static final class Slf4jLog extends org.rocksdb.Logger {
    private final Path directory;

    Slf4jLog(Path directory) {
      super(LOG.isDebugEnabled() ? InfoLogLevel.INFO_LEVEL : InfoLogLevel.WARN_LEVEL);
      this.directory = directory;
    }

    @Override
    protected void log(InfoLogLevel level, String message) {
      switch (level) {
        case ERROR_LEVEL, FATAL_LEVEL -> LOG.error("RocksDB in {}: {}", directory, message);
        // RocksDB also warns of ordinary events, such as a compaction that ends at a shutdown.
        case WARN_LEVEL -> LOG.info("RocksDB in {}: {}", directory, message);
        default -> LOG.debug("RocksDB in {}: {}", directory, message);
      }
    }
  }
}
