package io.pekkoraft.persistence.wal;

import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.store.WalStore;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current {@link WalStore} of a directory. When the directory is reopened, a new store
 * replaces the old one. If a transient error, such as a full disk, or a failed read keeps the store
 * from opening, the handle retries. Thread-safe.
 */
public final class WalHandle {
  /** Opens the store. Blocks while the store is verified. */
  @FunctionalInterface
  public interface Opening {
    Opened open();
  }

  /** The open store, or the failure to open it. */
  public record Opened(@Nullable WalStore store, @Nullable RuntimeException failure) {}

  private record Watcher(String persistenceId, Consumer<RuntimeException> onLoss) {}

  private final Opening opening;
  private final Executor afterPause;
  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
  private volatile Opened opened;
  private boolean isClosed;

  /** This future stays incomplete for as long as a transient error keeps the store from opening. */
  private volatile CompletableFuture<Done> room = CompletableFuture.completedFuture(Done.done());

  /**
   * @param afterPause waits for a while, and then runs the next attempt to open the store. The
   *     attempt blocks its thread
   */
  public WalHandle(Opening opening, Executor afterPause) {
    this.opening = opening;
    this.afterPause = afterPause;
    this.opened = opening.open();
    awaitDamage();
    awaitRoom();
  }

  /** Returns a handle that always fails with the given exception. */
  static WalHandle failed(RuntimeException failure) {
    return new WalHandle(() -> new Opened(null, failure), attempt -> {});
  }

  /** Returns the store, or throws the failure to open it. */
  public WalStore store() {
    Opened current = opened;
    WalStore store = current.store();
    if (store == null) {
      throw Objects.requireNonNull(current.failure());
    }
    return store;
  }

  @Nullable WalStore storeOrNull() {
    return opened.store();
  }

  /** Returns whether the latest attempt to open the store has ended with a failed read. */
  boolean isUnreadable() {
    return isFailedRead(opened.failure());
  }

  boolean waitsForRoom() {
    return !room.isDone();
  }

  /**
   * Runs the task at once, unless a transient error keeps the store from opening. In that case the
   * task runs when the error has passed.
   */
  void afterWaitForRoom(Runnable task) {
    var unused = room.thenRun(task);
  }

  /** Closes and reopens a failed store. A healthy store is returned unchanged. */
  public synchronized WalStore reopen() {
    WalStore old = opened.store();
    if (old != null && old.ended() == null) {
      return old;
    }
    openAgain();
    return store();
  }

  /**
   * Reopens a store that has detected damage. Reopening determines which persistence ids have lost
   * events. If the store is too damaged to open, an empty store replaces it.
   *
   * @param setAside renames the damaged store's files before the new store is created
   */
  synchronized WalStore replaceDamaged(Runnable setAside) {
    reopenIfDamaged();
    if (!isClosed && opened.failure() instanceof WalDamagedException) {
      setAside.run();
      openAgain();
    }
    return store();
  }

  /** See {@link WalStores#watch}. */
  Runnable watch(String persistenceId, Consumer<RuntimeException> onLoss) {
    Watcher watcher = new Watcher(persistenceId, onLoss);
    watchers.add(watcher);
    tellIfLost(watcher);
    return () -> watchers.remove(watcher);
  }

  /** Closes the store, which is then never opened again. */
  synchronized void close() {
    isClosed = true;
    closeStore();
  }

  private void awaitDamage() {
    WalStore store = opened.store();
    if (store != null) {
      store.afterDamage(this::reopenAfterDamage);
    }
  }

  private void awaitRoom() {
    Opened attempt = opened;
    boolean isTransient = TransientIoException.isCauseOf(attempt.failure());
    if (!isTransient) {
      room.complete(Done.done());
    } else if (room.isDone()) {
      room = new CompletableFuture<>();
    }
    if (isTransient || isUnreadable()) {
      afterPause.execute(() -> repeat(attempt));
    }
  }

  private synchronized void repeat(Opened attempt) {
    if (opened.equals(attempt)) {
      openAgain();
    }
  }

  /** A failed read may pass, so it makes the store reopen even if nobody watches it yet. */
  private synchronized void reopenAfterDamage() {
    if (!watchers.isEmpty() || isFailedRead(damage())) {
      reopenIfDamaged();
    }
  }

  private void reopenIfDamaged() {
    if (damage() != null) {
      openAgain();
    }
  }

  /** Returns the damage that has ended the present store, if any. */
  private @Nullable WalDamagedException damage() {
    WalStore store = opened.store();
    WalException ended = store == null ? null : store.ended();
    return ended != null && ended.getCause() instanceof WalDamagedException found ? found : null;
  }

  private static boolean isFailedRead(@Nullable RuntimeException failure) {
    return failure instanceof WalDamagedException damage && damage.isUnreadable();
  }

  private void openAgain() {
    if (isClosed) {
      return; // nothing would close the new store
    }
    closeStore();
    opened = opening.open();
    awaitDamage();
    watchers.forEach(this::tellIfLost);
    awaitRoom();
  }

  private void tellIfLost(Watcher watcher) {
    try {
      store().requireWhole(watcher.persistenceId());
    } catch (RuntimeException lostOrNotOpen) {
      watcher.onLoss().accept(lostOrNotOpen);
    }
  }

  private void closeStore() {
    WalStore store = opened.store();
    if (store != null) {
      store.closeQuietly();
    }
  }
}
