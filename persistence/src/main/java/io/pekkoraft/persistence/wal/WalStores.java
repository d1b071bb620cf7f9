package io.pekkoraft.persistence.wal;

import com.typesafe.config.Config;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.file.UnreadableBlockException;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.recovery.OpeningProgress;
import io.pekkoraft.persistence.wal.recovery.SetAsideFiles;
import io.pekkoraft.persistence.wal.store.WalCounters;
import io.pekkoraft.persistence.wal.store.WalExecutors;
import io.pekkoraft.persistence.wal.store.WalFailedException;
import io.pekkoraft.persistence.wal.store.WalSettings;
import io.pekkoraft.persistence.wal.store.WalStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContext;
import scala.concurrent.ExecutionContextExecutor;

/**
 * The write-ahead logs of an actor system, one store per directory. The stores belong to the actor
 * system and not to the journal actor, so a restart of that actor neither reopens a store nor
 * clears its failure. The stores are closed when the system terminates.
 */
public final class WalStores implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(WalStores.class);
  private static final Id ID = new Id();
  private static final Duration REPORT_EVERY = Duration.ofSeconds(10);
  private static final Duration OPEN_AGAIN_AFTER = Duration.ofSeconds(5);

  private final ExtendedActorSystem system;
  private final Map<Path, WalHandle> opened = new ConcurrentHashMap<>();

  static final class Id extends AbstractExtensionId<WalStores> implements ExtensionIdProvider {
    @Override
    public WalStores createExtension(ExtendedActorSystem system) {
      return new WalStores(system);
    }

    @Override
    public Id lookup() {
      return ID;
    }
  }

  private WalStores(ExtendedActorSystem system) {
    this.system = system;
    system.registerOnTermination(this::closeAll);
  }

  public static WalStores get(org.apache.pekko.actor.ActorSystem system) {
    return ID.get(system);
  }

  /**
   * Returns the counters of the store in a directory.
   *
   * @throws IllegalStateException if this actor system has no open store there
   */
  public WalCounters counters(Path directory) {
    return store(directory).counters();
  }

  /**
   * Reopens and verifies a store that has failed or could not be opened. A healthy store is left
   * unchanged. Blocks. Call this after the cause of the failure is fixed. Persistent actors that
   * stopped with the store must be restarted by their owners.
   *
   * @throws IllegalStateException if no journal of this actor system uses that directory
   * @throws WalException if the store still cannot be opened
   */
  public void reopen(Path directory) {
    WalHandle found = opened.get(directory.toAbsolutePath().normalize());
    if (found == null) {
      throw new IllegalStateException("no journal uses the directory [" + directory + "]");
    }
    WalStore unused = found.reopen();
  }

  /**
   * Makes a damaged write-ahead log usable again. The log is reopened, and then rejects only the
   * persistence ids that have lost events. If the log is too damaged to open, its files are set
   * aside under other names and an empty log replaces it. The new log treats every persistence id
   * that it does not know as having lost events. A healthy log is left unchanged. Blocks.
   *
   * @param journal the configuration path of a journal plug-in. A plug-in that is not a {@link
   *     WalJournal} is ignored
   * @throws WalException if the log still cannot be opened
   * @throws IllegalStateException if too many logs have already been set aside
   */
  public void replaceDamaged(String journal) {
    WalSettings settings = settings(journal);
    WalHandle found = settings == null ? null : opened.get(settings.directory());
    if (settings != null && found != null) {
      WalStore unused = found.replaceDamaged(() -> setAside(settings));
    }
  }

  /**
   * Tells the caller when a persistence id has lost events, without waiting for the id's next
   * write. Otherwise an idle voter with a damaged log would look healthy, and the loss of a
   * majority could go unnoticed. A watched log is reopened as soon as damage is detected, to find
   * out which ids are affected.
   *
   * @param journal the configuration section of a journal plug-in. A plug-in that is not a {@link
   *     WalJournal} is not watched
   * @param onLoss is called if the id has lost events or the log cannot be opened again. It may be
   *     called on any thread and more than once, and must not block
   * @return an action that cancels the watch
   */
  public static Runnable watch(
      org.apache.pekko.actor.ActorSystem system,
      Config journal,
      String persistenceId,
      Consumer<RuntimeException> onLoss) {
    WalHandle found =
        isWal(journal)
            ? get(system)
                .opened
                .get(WalSettings.from(journal, system.settings().config()).directory())
            : null;
    return found == null ? () -> {} : found.watch(persistenceId, onLoss);
  }

  /**
   * Returns the free space that a journal may still use: 0 if its log is not open or the space
   * cannot be measured, and {@link Long#MAX_VALUE} if the plug-in is not a {@link WalJournal}.
   */
  public static long freeBytes(org.apache.pekko.actor.ActorSystem system, Config journal) {
    if (!isWal(journal)) {
      return Long.MAX_VALUE;
    }
    WalSettings settings = WalSettings.from(journal, system.settings().config());
    try {
      return get(system).store(settings.directory()).usableBytes() - settings.freeSpaceReserve();
    } catch (IOException | IllegalStateException failure) {
      LOG.warn("The free space of [{}] is unknown", settings.directory(), failure);
      return 0;
    }
  }

  /**
   * Returns whether a transient error, such as a full disk, keeps any log from opening. Recovering
   * actors wait until that error has passed.
   */
  public boolean waitsForRoom() {
    return opened.values().stream().anyMatch(WalHandle::waitsForRoom);
  }

  /**
   * Returns whether failed reads keep a journal's log from opening. The log is tried again until it
   * opens or is {@linkplain #replaceDamaged replaced}.
   */
  public boolean isUnreadable(String journal) {
    WalSettings settings = settings(journal);
    WalHandle found = settings == null ? null : opened.get(settings.directory());
    return found != null && found.isUnreadable();
  }

  private static boolean isWal(Config journal) {
    return journal.getString("class").equals(WalJournal.class.getName());
  }

  private void setAside(WalSettings settings) {
    try (Storage files = provider(settings).open(settings.directory())) {
      String suffix = SetAsideFiles.renameAll(files);
      LOG.warn(
          "Write-ahead log [{}] starts empty: the files of the old one are kept, and end in {}",
          settings.directory(),
          suffix);
    } catch (IOException failure) {
      throw new WalFailedException(settings.directory().toString(), failure);
    }
  }

  /** Returns null if the plug-in is not a {@link WalJournal}. */
  private @Nullable WalSettings settings(String journal) {
    Config section = system.settings().config().getConfig(journal);
    return isWal(section) ? WalSettings.from(section, system.settings().config()) : null;
  }

  /**
   * Declares that a persistence id is new, so that a damaged log does not assume that the id has
   * lost events.
   *
   * @param journal the configuration path of a journal plug-in. A plug-in that is not a {@link
   *     WalJournal} is ignored
   * @return completed when the id can be used
   */
  @SuppressWarnings("NullAway") // a Void can only be null
  public CompletionStage<Void> neverUsed(String journal, String persistenceId) {
    WalStore store = storeOrNull(journal);
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (store == null || !store.lost().contains("")) {
      done.complete(null);
      return done;
    }
    store.neverUsed(
        persistenceId,
        failure -> {
          if (failure == null) {
            done.complete(null);
          } else {
            done.completeExceptionally(failure);
          }
        });
    return done;
  }

  /**
   * See {@link WalStore#isOnlySuspected}. Returns false if the plug-in is not a {@link WalJournal}.
   */
  public boolean isOnlySuspected(String journal, String persistenceId) {
    WalStore store = storeOrNull(journal);
    return store != null && store.isOnlySuspected(persistenceId);
  }

  /** Returns null if the plug-in is not a {@link WalJournal}, or its store is not open. */
  public @Nullable WalStore storeOrNull(String journal) {
    WalSettings settings = settings(journal);
    WalHandle found = settings == null ? null : opened.get(settings.directory());
    return found == null ? null : found.storeOrNull();
  }

  private WalStore store(Path directory) {
    WalHandle found = opened.get(directory.toAbsolutePath().normalize());
    WalStore store = found == null ? null : found.storeOrNull();
    if (store == null) {
      throw new IllegalStateException("no store is open in [" + directory + "]");
    }
    return store;
  }

  /**
   * Opens the configured store, unless it is already open. Blocks while the store is verified. A
   * failure is stored in the handle instead of being thrown, because a journal actor that fails to
   * start would not reply to requests.
   */
  WalHandle open(Config config) {
    try {
      DefaultJournalCheck.require(system);
      WalSettings settings = WalSettings.from(config, system.settings().config());
      ExecutionContext background =
          system.dispatchers().lookup(config.getString("background-dispatcher"));
      Executor afterPause = attempt -> schedule(OPEN_AGAIN_AFTER, attempt, background);
      return opened.computeIfAbsent(
          settings.directory(),
          directory -> new WalHandle(() -> tryOpen(settings, config), afterPause));
    } catch (RuntimeException wrongSetting) {
      LOG.error("The write-ahead log is not configured properly", wrongSetting);
      return WalHandle.failed(wrongSetting);
    }
  }

  private WalHandle.Opened tryOpen(WalSettings settings, Config config) {
    OpeningProgress progress = new OpeningProgress();
    WalExecutors executors = executors(config);
    Cancellable reports = report(settings.directory(), progress, executors.background());
    try {
      return new WalHandle.Opened(
          WalStore.open(settings, provider(settings), executors, progress), null);
    } catch (UnreadableBlockException block) {
      LOG.warn(
          "Write-ahead log [{}] cannot be opened, and is tried again: {}",
          settings.directory(),
          block.getMessage());
      return new WalHandle.Opened(null, new WalDamagedException(block));
    } catch (IOException failure) {
      if (TransientIoException.isCauseOf(failure)) {
        LOG.warn(
            "Write-ahead log [{}] cannot be opened yet: {}. Its members start by themselves when"
                + " that error has passed",
            settings.directory(),
            failure.getMessage());
      } else {
        LOG.error("Write-ahead log [{}] cannot be opened", settings.directory(), failure);
      }
      return new WalHandle.Opened(
          null, new WalFailedException(settings.directory().toString(), failure));
    } catch (RuntimeException failure) {
      LOG.error("Write-ahead log [{}] cannot be opened", settings.directory(), failure);
      return new WalHandle.Opened(null, failure);
    } finally {
      reports.cancel();
    }
  }

  private StorageProvider provider(WalSettings settings) {
    return StorageProvider.named(settings.storageProvider(), system.dynamicAccess().classLoader());
  }

  /**
   * Periodically logs the progress of opening the store, because all persistent actors have to wait
   * until it is open.
   */
  private Cancellable report(Path directory, OpeningProgress progress, Executor background) {
    long began = System.nanoTime();
    Runnable report =
        () ->
            LOG.info(
                "Write-ahead log [{}] is still being opened, after {} s: {}. Its members start when"
                    + " it is open",
                directory,
                Duration.ofNanos(System.nanoTime() - began).toSeconds(),
                progress);
    return system
        .scheduler()
        .scheduleWithFixedDelay(
            REPORT_EVERY, REPORT_EVERY, report, ExecutionContexts.fromExecutor(background));
  }

  private WalExecutors executors(Config config) {
    ExecutionContextExecutor writer =
        system.dispatchers().lookup(config.getString("writer-dispatcher"));
    Executor background = system.dispatchers().lookup(config.getString("background-dispatcher"));
    return new WalExecutors(writer, background, (delay, task) -> schedule(delay, task, writer));
  }

  private void schedule(Duration delay, Runnable task, ExecutionContext executor) {
    try {
      system.scheduler().scheduleOnce(delay, task, executor);
    } catch (IllegalStateException schedulerIsShutDown) {
      LOG.debug("The actor system terminates, so the log's timers have ended");
    }
  }

  /** Closes all stores when the actor system terminates. Idempotent and blocking. */
  public void closeAll() {
    opened.values().forEach(WalHandle::close);
  }
}
