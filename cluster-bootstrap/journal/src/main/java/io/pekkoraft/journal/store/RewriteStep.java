package io.pekkoraft.journal.store;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;

/**
 * One step of a purge, which removes deleted values from the disk by rewriting RocksDB's files. A
 * step covers a key range that ends at a file boundary in RocksDB's deepest level. That level has
 * most of the data, and this boundary ensures that no two steps rewrite the same file in it.
 *
 * <p>A purge rewrites all files, because RocksDB cannot say which files hold deleted values. The
 * replaced files stay on disk while the store's latest commit refers to them, so the store is
 * committed between the steps to free that space.
 *
 * @param last the last key of the step; null if the step reaches the end
 * @param bytes the size of the step's files in the deepest level
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record RewriteStep(byte @Nullable [] last, long bytes) {

  /** The maximum size of a step. Large steps are preferred, because each costs a commit. */
  private static final long MAX_BYTES = 1L << 30;

  /**
   * A step uses at most one eighth of the free disk space, which leaves room for other levels and
   * the application.
   */
  private static final int SHARE_OF_FREE_SPACE = 8;

  /** Returns the step that starts at a key. It includes at least one file, if any is left. */
  static RewriteStep from(byte[] first, List<LiveFileMetaData> all, long freeBytes) {
    int deepest = all.stream().mapToInt(LiveFileMetaData::level).max().orElse(0);
    List<LiveFileMetaData> left =
        all.stream()
            .filter(file -> file.level() == deepest)
            .filter(file -> Arrays.compareUnsigned(file.largestKey(), first) >= 0)
            .sorted(Comparator.comparing(LiveFileMetaData::largestKey, Arrays::compareUnsigned))
            .toList();
    long most = Math.min(MAX_BYTES, freeBytes / SHARE_OF_FREE_SPACE);
    long bytes = 0;
    for (int i = 0; i < left.size(); i++) {
      // The files of level 0 overlap, so RocksDB compacts them together anyway.
      if (i > 0 && deepest > 0 && bytes + left.get(i).size() > most) {
        return new RewriteStep(left.get(i - 1).largestKey(), bytes);
      }
      bytes += left.get(i).size();
    }
    return new RewriteStep(null, bytes);
  }

  /** Returns the first key of the next step, or null if there is none. */
  byte @Nullable [] next() {
    return last == null ? null : Arrays.copyOf(last, last.length + 1);
  }
}
