package io.pekkoraft.persistence;

import io.pekkoraft.persistence.wal.store.EventsLostException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import scala.Option;

/**
 * Deletes all events and snapshots of one persistence id, with any journal plug-in. Nothing else
 * may use the id meanwhile. Erasing an id again, or one that was never used, does no harm.
 *
 * <p>If the id is that of a member's log, the eraser writes one last event and keeps it: the
 * <em>tombstone</em>. Without the tombstone, an erased log would look like a damaged log that has
 * lost its snapshot descriptor. A member never starts from a log with a tombstone.
 */
public final class JournalEraser {
  private static final byte[] TOMBSTONE = "pekko-raft: deleted".getBytes(StandardCharsets.UTF_8);

  /** Makes actor names unique, because an earlier eraser may not have terminated yet. */
  private static final AtomicLong STARTED = new AtomicLong();

  private JournalEraser() {}

  public static boolean isTombstone(byte[] payload) {
    return Arrays.equals(payload, TOMBSTONE);
  }

  /**
   * Starts to erase a persistence id. An id that has lost events through damage is left unchanged,
   * because the journal rejects every operation on it.
   *
   * @param journalPlugin configuration path of the journal plug-in
   * @param snapshotPlugin configuration path of the snapshot-store plug-in
   * @return a stage that is completed, on an actor's thread, when the deletion is durable
   */
  public static CompletionStage<Done> erase(
      ExtendedActorSystem system, String journalPlugin, String snapshotPlugin, String id) {
    CompletableFuture<Done> erased = new CompletableFuture<>();
    // The superclass constructor asks for the plug-in ids. At that point, captured variables are
    // already initialized, but fields are not. So a local subclass supplies the ids.
    final class WithPlugins extends Eraser {
      WithPlugins() {
        super(id, erased);
      }

      @Override
      public String journalPluginId() {
        return journalPlugin;
      }

      @Override
      public String snapshotPluginId() {
        return snapshotPlugin;
      }
    }
    Props props =
        Props.create(
            Eraser.class,
            () -> {
              try {
                return new WithPlugins();
              } catch (RuntimeException noPlugin) {
                erased.completeExceptionally(noPlugin);
                throw noPlugin;
              }
            });
    system.systemActorOf(props, "pekko-raft.eraser-" + STARTED.incrementAndGet());
    return erased;
  }

  /** Writes the tombstone, then deletes the snapshots, then the events. */
  private abstract static class Eraser extends AbstractPersistentActor {
    private final String id;
    private final CompletableFuture<Done> erased;

    /** The sequence number of the last event to delete; 0 if there is none. */
    private long highest;

    Eraser(String id, CompletableFuture<Done> erased) {
      this.id = id;
      this.erased = erased;
    }

    @Override
    public String persistenceId() {
      return id;
    }

    /** Only the highest sequence number is read. */
    @Override
    public Recovery recovery() {
      return Recovery.create(SnapshotSelectionCriteria.none(), Long.MAX_VALUE, 0);
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder().match(RecoveryCompleted.class, done -> begin()).build();
    }

    private void begin() {
      highest = lastSequenceNr();
      if (highest > 0 && JournalSettings.isPersistenceId(id)) {
        persist(TOMBSTONE.clone(), written -> deleteSnapshots(SnapshotSelectionCriteria.latest()));
      } else {
        deleteSnapshots(SnapshotSelectionCriteria.latest());
      }
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(DeleteSnapshotsSuccess.class, done -> deleteEvents())
          .match(DeleteMessagesSuccess.class, done -> succeed())
          .match(DeleteSnapshotsFailure.class, failure -> fail(failure.cause()))
          .match(DeleteMessagesFailure.class, failure -> fail(failure.cause()))
          .build();
    }

    private void deleteEvents() {
      if (highest > 0) {
        deleteMessages(highest);
      } else {
        succeed();
      }
    }

    @Override
    public void onRecoveryFailure(Throwable cause, Option<Object> event) {
      if (cause instanceof EventsLostException) {
        succeed();
      } else {
        fail(cause);
      }
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
      fail(cause);
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
      fail(cause);
    }

    private void succeed() {
      erased.complete(Done.done());
      getContext().stop(getSelf());
    }

    private void fail(Throwable cause) {
      erased.completeExceptionally(cause);
      getContext().stop(getSelf());
    }

    @Override
    public void postStop() throws Exception {
      erased.completeExceptionally(new IllegalStateException("the actor system is ending"));
      super.postStop();
    }
  }
}
