package io.pekkoraft.product;

import java.util.HashSet;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;

/**
 * A classic persistent actor that all processes run under the same persistence id, so its instances
 * compete. Unlike a typed entity, it can delete all its events and persist again immediately. It
 * also saves and deletes snapshots at any time, even after another instance has taken over. Each
 * event's payload is its sequence number.
 */
final class ClassicEntity {
  private static final String ID = "Cart|contested";
  private static final String ACT = "act";

  private final Run run;

  /** The sequence numbers up to which a deletion was attempted, in any {@link Era}. */
  private final Set<Long> cuts = new HashSet<>(Set.of(0L));

  private Known newest = new Known(0);

  /** The writes and deletions observed in one era. */
  private static final class Known {
    final int era;
    long written;
    long deleted;
    long highestCut;

    /** The logical start time of the newest instance that has completed its recovery. */
    long ownerBegan;

    Known(int era) {
      this.era = era;
    }
  }

  ClassicEntity(Run run) {
    this.run = run;
  }

  void start(AppProcess process) {
    process.every(300, new Slot(process)::act);
  }

  private Known present() {
    if (newest.era != run.journal.era()) {
      newest = new Known(run.journal.era());
    }
    return newest;
  }

  /** Runs the entity in one process. Each instance starts after the previous one has ended. */
  private final class Slot {
    private final AppProcess process;
    private @Nullable ActorRef instance;

    Slot(AppProcess process) {
      this.process = process;
    }

    void act() {
      if (instance != null) {
        instance.tell(ACT, ActorRef.noSender());
      } else if (run.chance(0.2)) {
        instance =
            ((ExtendedActorSystem) process.system.classicSystem())
                .systemActorOf(
                    Props.create(Cart.class, () -> new Cart(this)),
                    "cart" + run.journal.nextMoment());
      }
    }
  }

  private final class Cart extends AbstractPersistentActor {
    private final Slot slot;

    // The writes and deletions that were known when this instance started.
    private final Known known = present();
    private final long writtenBefore = known.written;
    private final long deletedBefore = known.deleted;
    private final long began = run.journal.nextMoment();

    private long replayed;
    private long recovered;
    private long cut;

    /** Whether a deletion or a snapshot request is pending. */
    private boolean isBusy;

    /** Whether another process had taken over the id when the pending request began. */
    private boolean wasDeposed;

    Cart(Slot slot) {
      this.slot = slot;
    }

    @Override
    public String persistenceId() {
      return ID;
    }

    @Override
    public Recovery recovery() {
      return Recovery.create(SnapshotSelectionCriteria.none());
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(Long.class, event -> replayed++)
          .match(RecoveryCompleted.class, completed -> checkRecovery())
          .build();
    }

    private void checkRecovery() {
      recovered = run.journal.nextMoment();
      known.ownerBegan = Math.max(known.ownerBegan, began);
      long last = lastSequenceNr();
      long gone = last - replayed;
      // A successor can write and then delete all events while this instance awaits its replay.
      boolean isOvertaken = replayed == 0 && known.highestCut > last;
      run.require(
          known != present()
              || ((cuts.contains(gone) || isOvertaken)
                  && gone >= deletedBefore
                  && last >= writtenBefore),
          Invariant.DELETIONS_ARE_EXACT,
          () ->
              "%s at %s replays the events after %d up to %d, but %d were written and %d deleted"
                  .formatted(ID, slot.process.node, gone, last, writtenBefore, deletedBefore));
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchEquals(ACT, order -> act())
          .match(DeleteMessagesSuccess.class, done -> eventsDeleted())
          .match(SaveSnapshotSuccess.class, this::snapshotsChanged)
          .match(DeleteSnapshotsSuccess.class, this::snapshotsChanged)
          .match(DeleteMessagesFailure.class, failure -> failed())
          .match(SaveSnapshotFailure.class, failure -> failed())
          .match(DeleteSnapshotsFailure.class, failure -> failed())
          .build();
    }

    private void act() {
      if (isBusy) {
        return;
      }
      isBusy = true;
      wasDeposed = known.ownerBegan > recovered && run.journal.isSecondVersion();
      switch (run.random.nextInt(4)) {
        case 0 -> saveSnapshot(lastSequenceNr());
        case 1 -> deleteSnapshots(SnapshotSelectionCriteria.latest());
        case 2 -> {
          cut = lastSequenceNr();
          cuts.add(cut);
          known.highestCut = Math.max(known.highestCut, cut);
          deleteMessages(Long.MAX_VALUE);
          write();
        }
        default -> {
          isBusy = false;
          write();
        }
      }
    }

    private void write() {
      persist(lastSequenceNr() + 1, event -> known.written = Math.max(known.written, event));
    }

    private void eventsDeleted() {
      isBusy = false;
      known.deleted = Math.max(known.deleted, cut);
      run.story.reached(Situation.ALL_EVENTS_DELETED);
    }

    private void snapshotsChanged(Object result) {
      isBusy = false;
      run.require(
          !wasDeposed || known != present(),
          Invariant.DEPOSED_CHANGES_NOTHING,
          () -> "%s at %s was deposed, but gets %s".formatted(ID, slot.process.node, result));
    }

    private void failed() {
      isBusy = false;
      if (wasDeposed) {
        run.story.reached(Situation.DEPOSED_INSTANCE_REFUSED);
      }
    }

    @Override
    public void postStop() throws Exception {
      slot.instance = null;
      super.postStop();
    }
  }
}
