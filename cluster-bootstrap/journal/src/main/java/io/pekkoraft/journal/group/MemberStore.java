package io.pekkoraft.journal.group;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.api.PreparedCommit;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.ReadWatch;
import io.pekkoraft.journal.store.StoreDamagedException;
import io.pekkoraft.journal.store.StoreView;
import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.file.UnreadableBlockException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A store that is opened lazily, when the local member first needs its state. Opening is slow and
 * can fail. Because it is lazy, it runs on the state machine's thread, and a failure is reported in
 * the member's status. Lazy opening also lets the store be opened afresh when a damaged member is
 * replaced.
 *
 * <p>The store is inside the group's directory, so that it is lost, set aside and recovered
 * together with the log.
 */
final class MemberStore implements OrderedStore {

  /** Opens the store in the group's directory, or creates it there. */
  interface Opener {
    OrderedStore open(ReadWatch reads) throws IOException;
  }

  /** Sets the files of the closed store aside. */
  interface Mover {
    void setAside() throws IOException;
  }

  private final Opener opener;
  private final Mover mover;
  private final IntConsumer onBytesStored;
  private final ReadWatch reads = new ReadWatch();
  private volatile @Nullable IOException damageAtOpen;
  private volatile @Nullable OrderedStore store;
  private boolean isClosed;

  MemberStore(Opener opener, Mover mover, IntConsumer onBytesStored) {
    this.onBytesStored = onBytesStored;
    this.mover = mover;
    this.opener = opener;
  }

  private synchronized OrderedStore open() throws IOException {
    if (isClosed) {
      throw new IOException("the journal's store was closed, because the actor system has ended");
    }
    OrderedStore present = store;
    if (present == null) {
      present = opener.open(reads);
      store = present;
    }
    return present;
  }

  private OrderedStore opened() {
    OrderedStore present = store;
    if (present == null) {
      throw new IllegalStateException("the journal's store is not open");
    }
    return present;
  }

  /**
   * Closes the files, so that their directory can be moved. The store is opened again when a
   * restarted member needs it.
   */
  synchronized void release() {
    OrderedStore present = store;
    store = null;
    damageAtOpen = null;
    reads.forget();
    if (present != null) {
      present.close();
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    release();
  }

  @Override
  public byte @Nullable [] rollback() throws IOException {
    try {
      return open().rollback();
    } catch (StoreDamagedException | UnreadableBlockException e) {
      damageAtOpen = e;
      throw e;
    }
  }

  @Override
  public @Nullable IOException damage() {
    OrderedStore present = store;
    if (damageAtOpen != null) {
      return damageAtOpen;
    }
    return present == null ? reads.damage() : present.damage();
  }

  @Override
  public synchronized void setAside() throws IOException {
    if (!isClosed) {
      release();
      mover.setAside();
    }
  }

  @Override
  public void replaceAll(Entries sorted) throws IOException {
    open().replaceAll(sorted);
  }

  @Override
  public CapturedFiles captureFiles() throws IOException {
    return opened().captureFiles();
  }

  @Override
  public void restoreFiles(List<StateFile> files) throws IOException {
    try {
      open().restoreFiles(files);
    } catch (StoreDamagedException e) {
      damageAtOpen = e;
      throw e;
    }
  }

  @Override
  public List<Path> reusableFiles() throws IOException {
    OrderedStore present = store;
    return present == null ? List.of() : present.reusableFiles();
  }

  @Override
  public void commit(byte[] place) throws IOException {
    opened().commit(place);
  }

  @Override
  public long sizeBytes() {
    return opened().sizeBytes();
  }

  @Override
  public PreparedCommit prepareCommit(byte[] place) throws IOException {
    return opened().prepareCommit(place);
  }

  @Override
  public CompletionStage<Void> purge(Committer committer) {
    OrderedStore present = store;
    return present == null
        ? CompletableFuture.failedFuture(
            new IllegalStateException("the journal's store is not open"))
        : present.purge(committer);
  }

  @Override
  public CompletionStage<Void> verify() {
    OrderedStore present = store;
    return present == null ? CompletableFuture.completedStage(null) : present.verify();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return opened().get(key);
  }

  @Override
  public void scan(byte[] from, byte[] to, Visitor visitor) {
    opened().scan(from, to, visitor);
  }

  @Override
  public boolean scanBounded(byte[] from, byte[] to, int maxDeleted, Visitor visitor) {
    return opened().scanBounded(from, to, maxDeleted, visitor);
  }

  @Override
  public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
    opened().scanBackward(from, to, visitor);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    opened().put(key, value);
    onBytesStored.accept(key.length + value.length);
  }

  @Override
  public void delete(byte[] key) {
    opened().delete(key);
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    opened().deleteRange(from, to);
  }

  @Override
  public StoreView capture() {
    return opened().capture();
  }
}
