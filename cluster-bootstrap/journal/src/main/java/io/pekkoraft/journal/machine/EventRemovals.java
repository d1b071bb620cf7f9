package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Removes the keys of deleted events. Work that exceeds a command's budget is stored in a list of
 * pending removals, which a timer processes later. The deletion itself takes effect at once, so
 * that a recovering entity never sees a partly finished deletion. The id's {@link EntityHead}
 * records which events are deleted. A query that does not read the head must check the list of
 * pending removals instead.
 */
final class EventRemovals {
  /** The events with {@code after < sequenceNr <= upTo} are deleted, but still have their keys. */
  private record Removal(long after, long upTo) {
    static Removal decode(byte[] value) {
      FieldInput in = new FieldInput(value);
      return new Removal(in.getLong(), in.getLong());
    }

    byte[] encode() {
      return new FieldOutput(16).putLong(after).putLong(upTo).toBytes();
    }
  }

  private final OrderedStore store;
  private int listed;

  EventRemovals(OrderedStore store) {
    this.store = store;
  }

  boolean isEmpty() {
    return listed == 0;
  }

  void reload() {
    listed = 0;
    store.scan(
        StoreKeys.REMOVALS, StoreKeys.endOfKind(StoreKeys.REMOVALS), (key, value) -> ++listed > 0);
  }

  /** Removes the events with {@code after < sequenceNr <= upTo}, now or later. */
  void add(String id, long after, long upTo, DeletionBudget budget) {
    byte[] key = StoreKeys.removal(id);
    byte[] earlier = isEmpty() ? null : store.get(key);
    if (earlier != null) {
      store.put(key, new Removal(Removal.decode(earlier).after, upTo).encode());
      return;
    }
    long reached = budget.isSpent() ? after : remove(id, after, upTo, budget);
    if (reached < upTo) {
      store.put(key, new Removal(reached, upTo).encode());
      listed++;
    }
  }

  void removePending(DeletionBudget budget) {
    while (!isEmpty() && !budget.isSpent()) {
      List<Map.Entry<byte[], Removal>> first = new ArrayList<>();
      store.scan(
          StoreKeys.REMOVALS,
          StoreKeys.endOfKind(StoreKeys.REMOVALS),
          (key, value) -> !first.add(Map.entry(key, Removal.decode(value))));
      byte[] key = first.get(0).getKey();
      Removal removal = first.get(0).getValue();
      long reached = remove(StoreKeys.nameOf(key), removal.after, removal.upTo, budget);
      budget.spend(16); // the scan has to skip the tombstones of finished removals
      if (reached < removal.upTo) {
        store.put(key, new Removal(reached, removal.upTo).encode());
      } else {
        store.delete(key);
        listed--;
      }
    }
  }

  /**
   * Removes events in the range, oldest first, until the budget is spent. Returns the sequence
   * number up to which the events are now removed.
   */
  long remove(String id, long after, long upTo, DeletionBudget budget) {
    byte[] ofId = StoreKeys.events(id);
    byte[] ofType = StoreKeys.eventIndex(false, Stamps.entityTypeOf(id));
    List<byte[]> keys = new ArrayList<>();
    long[] reached = {after};
    store.scan(
        StoreKeys.numbered(ofId, after + 1),
        StoreKeys.numbered(ofId, upTo + 1),
        (key, value) -> {
          FieldInput in = new FieldInput(value);
          long stamp = in.getLong();
          EntityEvent event = EntityEvent.read(in);
          keys.add(key);
          keys.add(StoreKeys.numbered(ofType, stamp));
          for (String tag : event.tags()) {
            keys.add(StoreKeys.numbered(StoreKeys.eventIndex(true, tag), stamp));
          }
          reached[0] = event.sequenceNr();
          budget.spend(2 + event.tags().size() + value.length / 1024);
          return !budget.isSpent();
        });
    keys.forEach(store::delete);
    return budget.isSpent() ? reached[0] : upTo;
  }

  /** Returns a predicate that tests whether an event's key is pending removal. */
  static Predicate<byte[]> listedIn(StoreView store) {
    return eventKey -> {
      byte[] value = store.get(StoreKeys.removal(StoreKeys.nameOf(eventKey)));
      return value != null && StoreKeys.numberOf(eventKey) <= Removal.decode(value).upTo;
    };
  }
}
