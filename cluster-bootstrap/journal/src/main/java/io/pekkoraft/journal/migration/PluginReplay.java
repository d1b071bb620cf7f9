package io.pekkoraft.journal.migration;

import io.pekkoraft.cluster.OperatorException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.PersistentRepr;

/**
 * Reads the events of one persistence id from any journal plug-in. The plug-in deserializes them,
 * which fails for an old event whose class is gone. If a range of events cannot be read, the range
 * is halved repeatedly until the unreadable event is found.
 */
final class PluginReplay {
  static final int PAGE = 64;

  /** How many sequence numbers the next page covers if the previous page had no events. */
  private static final int PAGE_IN_GAP = 1024;

  /** Handles an unreadable event. It throws unless the replay may skip the event. */
  interface Unreadable {
    void accept(long sequenceNr, Throwable cause);
  }

  private final PluginActor journal;
  private final String id;
  private final UnaryOperator<List<PersistentRepr>> dating;
  private final Unreadable unreadable;
  private final Consumer<PersistentRepr> receiver;
  private long last;
  private long highest;

  /**
   * @param dating fills in the missing timestamps of consecutive events
   */
  PluginReplay(
      PluginActor journal,
      String id,
      UnaryOperator<List<PersistentRepr>> dating,
      Unreadable unreadable,
      Consumer<PersistentRepr> receiver) {
    this.journal = journal;
    this.id = id;
    this.dating = dating;
    this.unreadable = unreadable;
    this.receiver = receiver;
  }

  /** Returns the highest sequence number of an id, or 0. */
  static long highest(PluginActor journal, String id) {
    return journal
        .ask(
            "read the events of '" + id + "'",
            self -> new JournalProtocol.ReplayMessages(1, 0, Long.MAX_VALUE, id, self),
            JournalProtocol.RecoverySuccess.class)
        .highestSequenceNr();
  }

  /**
   * Delivers all events. Each page covers a range of sequence numbers. Paging by event count could
   * end too early, because a plug-in may count deleted events towards the limit and then return an
   * empty page.
   *
   * @return the id's highest sequence number if the event with that number was not delivered, or
   *     else 0
   */
  long run() {
    long covered = 0;
    int width = PAGE;
    do {
      read(covered + 1, covered + width);
      boolean wasEmpty = last <= covered;
      covered += width;
      width = wasEmpty ? PAGE_IN_GAP : PAGE;
    } while (covered < highest);
    return last < highest ? highest : 0;
  }

  private void read(long from, long to) {
    List<Object> replies =
        journal.ask(
            "read the events of '" + id + "'",
            self -> new JournalProtocol.ReplayMessages(from, to, Long.MAX_VALUE, id, self),
            JournalProtocol.ReplayedMessage.class::isInstance,
            JournalProtocol.Response.class);
    int count = replies.size() - 1;
    if (replies.get(count) instanceof JournalProtocol.ReplayMessagesFailure failure) {
      narrowDown(from, to, failure.cause());
      return;
    }
    highest = ((JournalProtocol.RecoverySuccess) replies.get(count)).highestSequenceNr();
    dating
        .apply(
            replies.stream()
                .limit(count)
                .map(it -> ((JournalProtocol.ReplayedMessage) it).persistent())
                .toList())
        .forEach(this::deliver);
  }

  private void narrowDown(long from, long to, Throwable cause) {
    highest = highest(journal, id); // throws if the database itself is failing
    if (from == to) {
      unreadable.accept(from, cause);
    } else {
      long middle = from + (to - from) / 2;
      read(from, middle);
      read(middle + 1, to);
    }
  }

  private void deliver(PersistentRepr event) {
    if (event.sequenceNr() <= last) {
      throw OperatorException.refused(
          "'%s' repeats the sequence number %d. Two writers have used this id: remove the events of the second one."
              .formatted(id, event.sequenceNr()));
    }
    last = event.sequenceNr();
    receiver.accept(event);
  }
}
