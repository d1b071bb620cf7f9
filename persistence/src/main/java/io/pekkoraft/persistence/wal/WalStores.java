package io.pekkoraft.persistence.wal;

import com.typesafe.config.Config;
import io.pekkoraft.persistence.file.NoSpaceException;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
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
 * The stores that an actor system has opened, one per directory. They belong to the system and not
 * to the journal actor, so that a restart of that actor neither re-opens nor un-fails a store. They
 * are closed when the system has terminated.
 */
public final class WalStores implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(WalStores.class);
  private static final Id ID = new Id();
  private static final Duration REPORT_EVERY = Duration.ofSeconds(10);
  private static final Duration OPEN_AGAIN_AFTER = Duration.ofSeconds(5);

  private final ExtendedActorSystem system;
  private final Map<Path, WalHandle> opened = new ConcurrentHashMap<>();

  /** Creates the extension. */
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
    DefaultJournalCheck.warn(
        system.settings().config(), system.provider().getDefaultAddress().hasGlobalScope());
  }

  /** The extension of an actor system. */
  public static WalStores get(org.apache.pekko.actor.ActorSystem system) {
    return ID.get(system);
  }

  /**
   * What the store of a directory has done.
   *
   * @throws IllegalStateException if this actor system has no open store there
   */
  public WalCounters counters(Path directory) {
    return store(directory).counters();
  }

  /**
   * Opens the store of a directory again if it has failed, or could not be opened before: closes
   * its files, then reads and verifies all of them. Does nothing to a store that is sound. Blocks;
   * to be called by an operator's command when the cause is removed. Persistent actors that have
   * failed with the store are to be started again by their owners.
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
   * Makes a journal usable again. A log that has failed because it met damage is opened again, and
   * refuses only who has lost something. The files of one that cannot be opened, being damaged as a
   * whole, are set aside, and another log begins, which has lost whatever it does not know. A sound
   * log is left as it is. Blocks.
   *
   * @param journal configuration path of a journal; nothing is done if it is not one of these
   * @throws WalException if it cannot be opened all the same
   * @throws IllegalStateException if that was done too often
   */
  public void replaceDamaged(String journal) {
    WalSettings settings = settings(journal);
    WalHandle found = settings == null ? null : opened.get(settings.directory());
    if (settings != null && found != null) {
      WalStore unused = found.replaceDamaged(() -> setAside(settings));
    }
  }

  /**
   * Reports lost events of an id without waiting for its next write. A log that is watched is
   * opened again as soon as it meets damage, which shows the ids that have lost events.
   *
   * @param journal the section of a journal's configuration; other plug-ins are not watched
   * @param onLoss called by any thread, possibly more than once, and also if the log cannot be
   *     opened again; must not block
   * @return ends the watch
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
   * Returns the free space that a journal may still use: 0 if its log has failed, and {@link
   * Long#MAX_VALUE} for other plug-ins.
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

  /** Whether a log could not be opened because its disk is full, so that its recoveries wait. */
  public boolean waitsForRoom() {
    return opened.values().stream().anyMatch(WalHandle::waitsForRoom);
  }

  private static boolean isWal(Config journal) {
    return journal.getString("class").equals(WalJournal.class.getName());
  }

  private void setAside(WalSettings settings) {
    try (Storage files = provider(settings).open(settings.directory())) {
      String suffix = SetAsideFiles.all(files);
      LOG.warn(
          "Write-ahead log [{}] starts empty: the files of the old one are kept, and end in {}",
          settings.directory(),
          suffix);
    } catch (IOException failure) {
      throw new WalFailedException(settings.directory().toString(), failure);
    }
  }

  /** Null if the journal is not one of these. */
  private @Nullable WalSettings settings(String journal) {
    Config section = system.settings().config().getConfig(journal);
    return isWal(section) ? WalSettings.from(section, system.settings().config()) : null;
  }

  /**
   * States that an id was never used before: nothing of it can be lost, whatever was.
   *
   * @param journal configuration path of a journal; nothing is done if it is not one of these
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

  /** See {@link WalStore#isOnlySuspected}. False if the journal is not one of these. */
  public boolean isOnlySuspected(String journal, String persistenceId) {
    WalStore store = storeOrNull(journal);
    return store != null && store.isOnlySuspected(persistenceId);
  }

  /** Null if the journal is not one of these, or is not open. */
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
   * Opens the store that the journal's section of the configuration describes, once. Blocks while
   * it is read and verified. A failure is kept and told with every request: an actor that fails to
   * start would leave them unanswered.
   */
  WalHandle open(Config config) {
    try {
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
    } catch (IOException failure) {
      if (NoSpaceException.isCauseOf(failure)) {
        LOG.warn(
            "Write-ahead log [{}] cannot be opened, because its disk is full. Free some space; its"
                + " members then start by themselves",
            settings.directory());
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

  /** Says now and then what all persistent actors wait for. */
  private Cancellable report(Path directory, OpeningProgress progress, Executor background) {
    long began = System.nanoTime();
    Runnable report =
        () ->
            LOG.info(
                "Write-ahead log [{}] is still being opened, after {} s: {}. What is stored in it"
                    + " starts after that",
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

  /** Only for a system that terminates; does nothing the second time. Blocks. */
  public void closeAll() {
    opened.values().forEach(WalHandle::close);
  }
}
