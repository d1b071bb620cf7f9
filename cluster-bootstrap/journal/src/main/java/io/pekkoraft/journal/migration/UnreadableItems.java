package io.pekkoraft.journal.migration;

import io.pekkoraft.cluster.OperatorException;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Decides whether an import may skip an item that the source cannot deserialize. An item is skipped
 * only if the operator has allowed that, and if its entity can recover from its newest snapshot
 * without the item.
 *
 * @param isImport false for an export, which must be able to read back everything that it wrote
 * @param newestSnapshot returns the sequence number of an id's newest snapshot in the source
 */
record UnreadableItems(
    boolean isImport,
    boolean isAllowed,
    Function<String, OptionalLong> newestSnapshot,
    Consumer<String> notes) {
  /** Collects the events of one id that are left out. */
  final class Events implements PluginReplay.Unreadable {
    private final String id;
    private final LongSummaryStatistics numbers = new LongSummaryStatistics();
    private long replacedTo;

    Events(String id) {
      this.id = id;
    }

    @Override
    public void accept(long sequenceNr, Throwable cause) {
      String failure = "could not read event %d of '%s': %s".formatted(sequenceNr, id, cause);
      requireImport(failure);
      if (numbers.getCount() == 0) {
        replacedTo = newestSnapshot.apply(id).orElse(0);
      }
      if (sequenceNr > replacedTo) {
        throw OperatorException.failed(
            failure
                + ". No snapshot replaces it, so it cannot be skipped. Check its class and its"
                + " serializer.");
      }
      requireAllowed(failure);
      numbers.accept(sequenceNr);
    }

    void report() {
      if (numbers.getCount() > 0) {
        notes.accept(
            "Not imported: %d unreadable events of '%s', from number %d to %d."
                .formatted(numbers.getCount(), id, numbers.getMin(), numbers.getMax()));
      }
    }
  }

  /** Handles unreadable snapshots below a sequence number. Throws unless skipping is allowed. */
  void olderSnapshots(String id, long below, Throwable cause) {
    requireAllowed("could not read the snapshot of '%s' below %d: %s".formatted(id, below, cause));
    notes.accept(
        "Not imported: the snapshots of '%s' below %d, of which the newest is unreadable."
            .formatted(id, below));
  }

  private void requireImport(String failure) {
    if (!isImport) {
      throw OperatorException.failed(failure + ". Check the target and the item's serializer.");
    }
  }

  private void requireAllowed(String failure) {
    requireImport(failure);
    if (!isAllowed) {
      throw OperatorException.failed(
          failure
              + ". A later snapshot replaces it. Put the unreadable item's class back on the class"
              + " path, or let an import leave out such items (--skip-unreadable).");
    }
  }
}
