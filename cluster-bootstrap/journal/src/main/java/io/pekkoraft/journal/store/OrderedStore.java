package io.pekkoraft.journal.store;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.api.PreparedCommit;
import io.pekkoraft.persistence.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A sorted key-value store in which all writes between two commits form one transaction. A store
 * opens at its last commit, and {@link #close} discards the writes since then.
 *
 * <p>One thread at a time reads and writes, and its reads see all earlier writes. Any thread may
 * call {@link #purge} and {@link #close}.
 */
public interface OrderedStore extends StoreView {

  /** Supplies the entries for {@link #replaceAll}. */
  @FunctionalInterface
  interface Entries {
    /** Returns the next key with its value, or null at the end. */
    Map.@Nullable Entry<byte[], byte[]> next() throws IOException;
  }

  /**
   * Commits the store when a {@link #purge} asks for it. The purge cannot commit by itself, because
   * it does not know the log position of the latest writes.
   */
  @FunctionalInterface
  interface Committer {
    /** Completes when a commit that began after this call is durable. Called by any thread. */
    CompletionStage<?> commit();
  }

  void put(byte[] key, byte[] value);

  void delete(byte[] key);

  /** Deletes the entries with {@code from <= key < to}. */
  void deleteRange(byte[] from, byte[] to);

  /**
   * Returns an unchanging view of the present contents, which another thread may read and must
   * close. After {@link #rollback}, {@link #replaceAll} or {@link #close}, reading the view may
   * throw {@link StoreException}; the view never returns any contents but the captured ones.
   */
  StoreView capture();

  /**
   * Makes all writes and {@code place} durable in one atomic step. {@code place} is the encoded
   * position up to which the Raft log has been applied to the store.
   *
   * @throws IOException if the commit is not known to be durable. The store keeps the writes, and
   *     the call may be repeated. After such a failure, a rollback returns to either this commit or
   *     the one before
   */
  void commit(byte[] place) throws IOException;

  /**
   * Begins a {@link #commit} of the writes so far. Another thread may complete it while the caller
   * continues to read and write. If the store is committed, rolled back, restored or closed
   * meanwhile, the prepared commit either completes before that operation or fails.
   */
  PreparedCommit prepareCommit(byte[] place) throws IOException;

  /**
   * Returns the store to its last commit.
   *
   * @return the log position of that commit; null if there is none, in which case the store is
   *     empty
   */
  byte @Nullable [] rollback() throws IOException;

  /** Estimates the size of the store on disk. A store in memory counts as empty. */
  default long sizeBytes() {
    return 0;
  }

  /**
   * Discards the contents and the last commit, and writes the given entries, which come in
   * ascending order. Until the next commit, a rollback or a crash leaves an empty store.
   */
  void replaceAll(Entries sorted) throws IOException;

  /**
   * Returns the present contents as immutable files. Close them before calling this method again.
   */
  CapturedFiles captureFiles() throws IOException;

  /**
   * Like {@link #replaceAll}, but takes the new contents from the files that {@link #captureFiles}
   * has returned for a store.
   */
  void restoreFiles(List<StateFile> files) throws IOException;

  /**
   * Returns the store's present immutable files. A snapshot transfer need not fetch these files
   * again. Any thread may call this method.
   */
  default List<Path> reusableFiles() throws IOException {
    return List.of();
  }

  /**
   * Removes from the disk, in the background, the values that were deleted or overwritten before
   * the last commit. The stage may wait for captured views to be closed, and fails if the store is
   * closed first.
   *
   * @param committer called after each step of the purge if the store has uncommitted writes. A new
   *     commit is needed because the old files stay on disk for as long as the last commit links to
   *     them
   */
  CompletionStage<Void> purge(Committer committer);

  /**
   * Verifies the checksums of all files in a throttled background task, and reports corruption
   * through {@link #damage}. The check ends early if the store is rolled back or closed.
   * Thread-safe.
   */
  CompletionStage<Void> verify();

  /**
   * Returns the corruption detected so far, or a file that stays unreadable, or null. Thread-safe.
   */
  default @Nullable IOException damage() {
    return null;
  }

  /**
   * Replaces a damaged store with an empty one, and keeps the damaged files. Only a store that can
   * reopen itself supports this.
   */
  default void setAside() throws IOException {
    throw new IOException("This store cannot replace itself. Move its directory aside.");
  }
}
