package io.pekkoraft.persistence;

import io.pekkoraft.log.JournalEvent.LogBatch;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.JournalProtocol.RecoverySuccess;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessagesFailure;
import org.apache.pekko.persistence.JournalProtocol.ReplayedMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans the batches in a member's journal that precede its snapshot. They are kept for lagging
 * members, and recovery skips them. This actor reports them to its parent, the {@link
 * JournalActor}, and then stops.
 */
final class KeptLogScan extends AbstractActor {
  private static final Logger LOG = LoggerFactory.getLogger(KeptLogScan.class);

  /** The number of batches that are in the heap at a time. */
  private static final int PAGE = 32;

  record Found(RetainedBatches batches) implements NoSerializationVerificationNeeded {}

  private final ActorRef journal;
  private final String persistenceId;
  private final long lastSequenceNr;
  private final RetainedBatches found = new RetainedBatches();
  private long next = 1;
  private long pageStart;

  private KeptLogScan(ActorRef journal, String persistenceId, long lastSequenceNr) {
    this.journal = journal;
    this.persistenceId = persistenceId;
    this.lastSequenceNr = lastSequenceNr;
  }

  static Props props(ActorRef journal, String persistenceId, long lastSequenceNr) {
    return Props.create(
        KeptLogScan.class, () -> new KeptLogScan(journal, persistenceId, lastSequenceNr));
  }

  @Override
  public void preStart() {
    readPage();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(ReplayedMessage.class, this::onReplayed)
        .match(RecoverySuccess.class, page -> readPage())
        .match(ReplayMessagesFailure.class, this::onFailure)
        .build();
  }

  private void readPage() {
    if (next == pageStart || next > lastSequenceNr) {
      end(new Found(found));
      return;
    }
    pageStart = next;
    journal.tell(
        new ReplayMessages(next, lastSequenceNr, PAGE, persistenceId, getSelf()), getSelf());
  }

  private void onReplayed(ReplayedMessage replayed) {
    long sequenceNr = replayed.persistent().sequenceNr();
    next = sequenceNr + 1;
    if (replayed.persistent().payload() instanceof LogBatch batch) {
      found.add(sequenceNr, batch);
    }
  }

  /** Escalates storage damage to the parent, which then fails the journal. */
  private void onFailure(ReplayMessagesFailure failure) {
    if (Readmission.isNeededAfter(failure.cause())) {
      end(failure);
      return;
    }
    LOG.warn(
        "{}: the kept log cannot be read, so lagging members get a snapshot instead",
        persistenceId,
        failure.cause());
    end(new Found(new RetainedBatches()));
  }

  private void end(Object result) {
    getContext().getParent().tell(result, getSelf());
    getContext().stop(getSelf());
  }
}
