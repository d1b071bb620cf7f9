package io.pekkoraft.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.log.JournalEvent;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.log.UnloadRule;
import io.pekkoraft.persistence.JournalRefusedException.Reason;
import io.pekkoraft.persistence.file.UnreadableBlockException;
import io.pekkoraft.persistence.snapshot.SnapshotDamagedException;
import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.store.EventsLostException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.ReceiveTimeout;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.JournalProtocol.RecoverySuccess;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessagesFailure;
import org.apache.pekko.persistence.JournalProtocol.ReplayedMessage;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.RecoveryTimedOut;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * The persistent actor behind a {@link Journal}. It persists one batch at a time, each as one
 * event, and keeps only the state that compaction needs. It reports a storage failure to the {@link
 * Journal.Listener} once and then stops, because an exception would make its parent restart it
 * silently. If the write-ahead log is full, the write is retried instead.
 *
 * <p>This actor is separate from the member's, because an actor handles no messages while it
 * persists, and heartbeats must not wait for the disk. It does not use {@code persistAsync}, which
 * could leave gaps in the log. It is not an {@code EventSourcedBehavior}, because that takes a
 * snapshot only at the newest event, and so would lose the entries that follow the Raft snapshot.
 *
 * <p>Compaction saves the {@link SnapshotDescriptor} as a Pekko snapshot <em>at the sequence number
 * of the last batch that the Raft snapshot replaces</em>, and deletes events only up to that
 * number. The newest batch always stays, because it has the current hard state. Older events may
 * also stay for lagging members. Recovery skips them, and a {@link KeptLogScan} finds them on
 * demand.
 */
class JournalActor extends AbstractPersistentActor {
  private static final Logger LOG = LoggerFactory.getLogger(JournalActor.class);

  /**
   * The number of events per replay request. A journal plug-in sends all requested events at once,
   * and the log after a large snapshot may not fit into the heap.
   */
  private static final int PAGE = 4096;

  /**
   * The number of events per replay request while recovery leaves commands on disk instead of
   * keeping them in the heap (see {@link UnloadRule}). The first request is this small too, because
   * one of its events may describe a snapshot that was received from another member. If that
   * snapshot is large, recovery switches to leaving commands on disk.
   */
  private static final int SMALL_PAGE = 32;

  record Write(long ticket, LogBatch batch) implements NoSerializationVerificationNeeded {}

  record Compact(SnapshotDescriptor snapshot, long firstIndex, KeptLog kept)
      implements NoSerializationVerificationNeeded {}

  record Read(long firstIndex, long maxBytes) implements NoSerializationVerificationNeeded {}

  /** The write-ahead log was damaged, and events of this journal may be lost. */
  private record Lost(RuntimeException cause) implements NoSerializationVerificationNeeded {}

  /** A compaction whose descriptor is being saved, and the sequence number at which it is saved. */
  private record Saving(Compact asked, long sequenceNr) {}

  private final JournalSettings settings;
  private final String persistenceId;
  private final Journal.Listener listener;
  private final UnloadRule.Start unloading;
  private final RetainedBatches retained = new RetainedBatches();

  /** Null after recovery. */
  private @Nullable RecoveryCheck recovery;

  /** The journal's first event, which identifies its owner; null until recovery has completed. */
  private @Nullable Founded founded;

  private @Nullable Saving saving;
  private @Nullable Compact compactNext;
  private long savedSequenceNr;

  /**
   * Entries up to this index may be in old batches that recovery has skipped, and that are
   * therefore not in {@link #retained} yet. The value is 0 if there are no such batches.
   */
  private long unscannedIndex;

  private long unscannedSequenceNr;
  private final List<Runnable> afterScan = new ArrayList<>();
  private long pageEnd;
  private boolean failed;
  private Runnable endWatch = () -> {};

  private JournalActor(JournalSettings settings, Journal.Listener listener) {
    this.settings = settings;
    this.persistenceId = settings.persistenceId();
    this.listener = listener;
    this.unloading = settings.unloading().start();
    this.recovery = new RecoveryCheck(persistenceId, settings.founded());
  }

  /**
   * Creates the actor.
   *
   * @throws RuntimeException if a plug-in is not configured or cannot be loaded
   */
  static JournalActor create(JournalSettings settings, Journal.Listener listener) {
    // The superclass constructor asks for the plug-in ids. At that point, captured variables are
    // already initialized, but fields are not. So an anonymous subclass supplies the ids.
    return new JournalActor(settings, listener) {
      @Override
      public String journalPluginId() {
        return settings.journalPlugin();
      }

      @Override
      public String snapshotPluginId() {
        return settings.snapshotPlugin();
      }
    };
  }

  @Override
  public String persistenceId() {
    return persistenceId;
  }

  // --- recovery

  @Override
  public void preStart() {
    if (RecoveryPermits.areSkipped(getContext().getSystem())) {
      RecoveryPermits.grant(getSelf());
    }
  }

  /**
   * Lets Pekko's recovery load only the descriptor and the highest sequence number. This actor then
   * replays the events itself, one page at a time.
   */
  @Override
  public Recovery recovery() {
    return Recovery.create(SnapshotSelectionCriteria.latest(), Long.MAX_VALUE, 0);
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(SnapshotOffer.class, this::onSnapshotOffer)
        .match(RecoveryCompleted.class, done -> orFail(this::replay))
        .matchAny(this::onUnknown)
        .build();
  }

  private void onSnapshotOffer(SnapshotOffer offer) {
    if (offer.snapshot() instanceof StoredSnapshot stored) {
      savedSequenceNr = offer.metadata().sequenceNr();
      unscannedSequenceNr = savedSequenceNr;
      unscannedIndex = stored.snapshot().index();
      recovering().onSnapshot(savedSequenceNr, stored);
    } else {
      onUnknown(offer.snapshot());
    }
  }

  private Config plugin() {
    return Persistence.get(getContext().getSystem())
        .journalConfigFor(journalPluginId(), ConfigFactory.empty());
  }

  private void replay() {
    Config plugin = plugin();
    getContext().setReceiveTimeout(plugin.getDuration("recovery-event-timeout"));
    ActorRef self = getSelf();
    endWatch =
        WalStores.watch(
            getContext().getSystem(),
            plugin,
            persistenceId(),
            cause -> self.tell(new Lost(cause), ActorRef.noSender()));
    replayNextPage();
  }

  private void onReplayTimeout() {
    if (recovery != null) {
      fail(
          new RecoveryTimedOut(
              "the journal has replayed no event within its recovery-event-timeout"));
    }
  }

  private void replayNextPage() {
    long replayed = recovering().lastSequenceNr();
    if (replayed >= lastSequenceNr() || replayed < pageEnd) {
      onRecoveryCompleted(); // rejects the log if events are missing
      return;
    }
    boolean isLarge = unloading.unloads(recovering().newestSnapshot());
    pageEnd = replayed + (isLarge || pageEnd == 0 ? SMALL_PAGE : PAGE);
    journal()
        .tell(
            new ReplayMessages(replayed + 1, pageEnd, Long.MAX_VALUE, persistenceId(), getSelf()),
            getSelf());
  }

  private void onReplayed(PersistentRepr stored) {
    RecoveryCheck check = recovering();
    if (stored.payload() instanceof LogBatch batch) {
      check.onEvent(stored.sequenceNr(), unloading.recovered(check.newestSnapshot(), batch));
      retained.add(stored.sequenceNr(), batch);
    } else if (stored.payload() instanceof JournalEvent event) {
      check.onEvent(stored.sequenceNr(), event);
    } else {
      onUnknown(stored.payload());
    }
  }

  private void onUnknown(Object stored) {
    throw new JournalRefusedException(
        Reason.FOREIGN,
        "journal '"
            + persistenceId()
            + "' holds a "
            + stored.getClass().getName()
            + ", which pekko-raft did not write: another persistent actor uses its persistence id");
  }

  private void onRecoveryCompleted() {
    getContext().cancelReceiveTimeout();
    RecoveredLog found = recovering().complete(lastSequenceNr());
    recovery = null;
    if (found != null) {
      founded = found.founded();
      listener.recovered(found);
    } else if (settings.mayFound()) {
      persist(settings.founded(), stored -> orFail(() -> onFounded(stored)));
    } else {
      throw new JournalRefusedException(
          Reason.NEEDS_READMISSION,
          "journal '"
              + persistenceId()
              + "' is empty, but this member is not new. If this member was in the group before,"
              + " its log and its past votes are lost, so it must not vote again. Check the"
              + " configured data directory, or put the lost one back. Otherwise this member can"
              + " only come back as a new one");
    }
  }

  private void onFounded(Founded stored) {
    founded = stored;
    listener.recovered(new RecoveredLog(stored, null, List.of(), true));
  }

  private RecoveryCheck recovering() {
    if (recovery == null) {
      throw new IllegalStateException("recovery is over");
    }
    return recovery;
  }

  // --- commands

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Write.class, write -> orFail(() -> onWrite(write)))
        .match(Compact.class, compact -> orFail(() -> onCompact(compact)))
        .match(Read.class, read -> orFail(() -> whenScanned(read.firstIndex(), () -> onRead(read))))
        .match(KeptLogScan.Found.class, found -> orFail(() -> onScanned(found.batches())))
        .match(ReplayedMessage.class, one -> orFail(() -> onReplayed(one.persistent())))
        .match(RecoverySuccess.class, page -> orFail(this::replayNextPage))
        .match(ReplayMessagesFailure.class, failure -> fail(failure.cause()))
        .match(Lost.class, lost -> fail(lost.cause()))
        .match(ReceiveTimeout.class, timeout -> onReplayTimeout())
        .match(SaveSnapshotSuccess.class, saved -> orFail(this::onSaved))
        .match(SaveSnapshotFailure.class, failure -> orFail(() -> onSaveFailed(failure.cause())))
        .match(DeleteMessagesFailure.class, failure -> onDeleteFailed("events", failure.cause()))
        .match(
            DeleteSnapshotsFailure.class, failure -> onDeleteFailed("snapshots", failure.cause()))
        .match(DeleteMessagesSuccess.class, done -> {})
        .match(DeleteSnapshotsSuccess.class, done -> {})
        .matchEquals(RecoveryPermits.GRANTED, second -> {})
        .build();
  }

  private void onWrite(Write write) {
    if (!failed) {
      persist(write.batch(), batch -> orFail(() -> onPersisted(write.ticket(), batch)));
    }
  }

  @Override
  public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
    if (!FullLogRetry.takes(message, getContext(), this::journal)) {
      super.aroundReceive(receive, message);
    }
  }

  private void onPersisted(long ticket, LogBatch batch) {
    retained.add(lastSequenceNr(), batch);
    listener.persisted(ticket);
  }

  /** Runs the step as soon as {@link #retained} covers the log from this index on. */
  private void whenScanned(long index, Runnable step) {
    if (unscannedIndex == 0 || index > unscannedIndex) {
      step.run();
      return;
    }
    if (afterScan.isEmpty()) {
      getContext().actorOf(KeptLogScan.props(journal(), persistenceId(), unscannedSequenceNr));
    }
    afterScan.add(step);
  }

  private void onScanned(RetainedBatches older) {
    if (unscannedIndex > 0) { // otherwise the batches were deleted during the scan
      retained.prepend(older);
      unscannedIndex = 0;
    }
    afterScan.forEach(Runnable::run);
    afterScan.clear();
  }

  private void onRead(Read read) {
    RetainedBatches.Span span = retained.holding(read.firstIndex(), read.maxBytes());
    if (span == null) {
      listener.read(read.firstIndex(), List.of());
      return;
    }
    ActorRef reader = getContext().actorOf(LogReader.props(read.firstIndex(), span, listener));
    LogReader.start(reader, journal(), persistenceId(), span);
  }

  private void onCompact(Compact compact) {
    if (saving != null) {
      compactNext = compact;
      return;
    }
    SnapshotDescriptor snapshot = compact.snapshot();
    long sequenceNr = retained.lastReplacedBy(snapshot.index());
    if (founded == null || sequenceNr <= savedSequenceNr) {
      LOG.debug(
          "{}: no batch lies wholly below snapshot {} yet", persistenceId(), snapshot.index());
      return;
    }
    saving = new Saving(compact, sequenceNr);
    saveSnapshot(new StoredSnapshot(founded, snapshot));
  }

  /**
   * Makes Pekko store the descriptor at the sequence number of the last batch that the Raft
   * snapshot replaces, so that later batches are still replayed.
   */
  @Override
  public long snapshotSequenceNr() {
    return saving == null ? super.snapshotSequenceNr() : saving.sequenceNr();
  }

  private void onSaved() {
    Saving saved = saving;
    if (saved == null) {
      return;
    }
    saving = null;
    savedSequenceNr = saved.sequenceNr();
    whenScanned(saved.asked().kept().firstIndex(), () -> deleteUnneeded(saved.asked()));
    deleteSnapshots(SnapshotSelectionCriteria.create(savedSequenceNr - 1, Long.MAX_VALUE));
    listener.compacted(saved.asked().snapshot());
    compactAgain();
  }

  private void deleteUnneeded(Compact asked) {
    boolean keeps = asked.kept().firstIndex() < asked.firstIndex();
    long free = keeps ? WalStores.freeBytes(getContext().getSystem(), plugin()) : 0;
    long unread = retained.lastUnneeded(asked.firstIndex(), asked.kept(), free);
    if (unread > 0) {
      long deleted = Math.min(savedSequenceNr, unread);
      unscannedIndex = 0;
      retained.dropThrough(deleted);
      deleteMessages(deleted);
    }
  }

  private void onSaveFailed(Throwable cause) {
    LOG.warn(
        "{}: the snapshot descriptor could not be saved, so the log is kept until the next"
            + " snapshot",
        persistenceId(),
        cause);
    saving = null;
    compactAgain();
  }

  private void compactAgain() {
    Compact next = compactNext;
    compactNext = null;
    if (next != null) {
      onCompact(next);
    }
  }

  private void onDeleteFailed(String what, Throwable cause) {
    LOG.warn(
        "{}: old {} could not be deleted; the next snapshot tries again",
        persistenceId(),
        what,
        cause);
  }

  // --- failures

  @Override
  public void onPersistFailure(Throwable cause, @Nullable Object event, long sequenceNr) {
    fail(cause);
  }

  @Override
  public void onPersistRejected(Throwable cause, @Nullable Object event, long sequenceNr) {
    fail(cause);
  }

  @Override
  public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
    fail(cause);
  }

  @Override
  public void preRestart(Throwable reason, scala.Option<Object> message) {
    fail(reason);
  }

  @Override
  public void postStop() throws Exception {
    endWatch.run();
    super.postStop();
  }

  private static boolean isDamage(Throwable cause) {
    return cause instanceof EventsLostException
        || cause instanceof WalDamagedException
        || cause instanceof UnreadableBlockException
        || cause instanceof SnapshotDamagedException;
  }

  private static JournalRefusedException refusedForRepair(Throwable cause) {
    return new JournalRefusedException(Reason.NEEDS_REPAIR, cause);
  }

  private void orFail(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void fail(Throwable cause) {
    if (failed) {
      return;
    }
    failed = true;
    Throwable reported = isDamage(cause) ? refusedForRepair(cause) : cause;
    // A JournalRefusedException is logged only at DEBUG here, because the member reports it to the
    // operator.
    LOG.atLevel(reported instanceof JournalRefusedException ? Level.DEBUG : Level.ERROR)
        .setCause(reported)
        .log("{}: the log failed", persistenceId());
    getContext().stop(getSelf());
    listener.failed(reported);
  }
}
