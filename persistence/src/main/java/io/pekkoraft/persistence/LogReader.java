package io.pekkoraft.persistence;

import io.pekkoraft.log.JournalEvent.LogBatch;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.JournalProtocol.RecoverySuccess;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessagesFailure;
import org.apache.pekko.persistence.JournalProtocol.ReplayedMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a range of the log from the journal, concurrently with writes, and then stops. */
final class LogReader extends AbstractActor {
  private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);

  private final long firstIndex;
  private final RetainedBatches.Span span;
  private final Journal.Listener listener;
  private final List<LogBatch> batches = new ArrayList<>();

  private LogReader(long firstIndex, RetainedBatches.Span span, Journal.Listener listener) {
    this.firstIndex = firstIndex;
    this.span = span;
    this.listener = listener;
  }

  static Props props(long firstIndex, RetainedBatches.Span span, Journal.Listener listener) {
    return Props.create(LogReader.class, () -> new LogReader(firstIndex, span, listener));
  }

  /**
   * @param reader an actor created from {@link #props}
   */
  static void start(
      ActorRef reader, ActorRef journal, String persistenceId, RetainedBatches.Span span) {
    journal.tell(
        new ReplayMessages(
            span.firstSequenceNr(), span.lastSequenceNr(), Long.MAX_VALUE, persistenceId, reader),
        reader);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(ReplayedMessage.class, this::onReplayed)
        .match(RecoverySuccess.class, done -> end())
        .match(ReplayMessagesFailure.class, this::onFailure)
        .build();
  }

  private void onReplayed(ReplayedMessage replayed) {
    if (replayed.persistent().payload() instanceof LogBatch batch) {
      batches.add(batch);
    }
  }

  /**
   * Escalates storage damage to the parent. Other failures may be temporary, and give an empty
   * result.
   */
  private void onFailure(ReplayMessagesFailure failure) {
    if (Readmission.isNeededAfter(failure.cause())) {
      getContext().getParent().tell(failure, getSelf());
      getContext().stop(getSelf());
      return;
    }
    LOG.warn("the log cannot be read back from entry {} on", firstIndex, failure.cause());
    batches.clear();
    end();
  }

  private void end() {
    listener.read(firstIndex, span.entries(batches, firstIndex));
    getContext().stop(getSelf());
  }
}
