package io.pekkoraft.journal.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The events of all ids, with their indexes by entity type and by tag, and the list of ids. */
final class EventTable {
  private final OrderedStore store;
  private final JournalCounters counters;
  private final HeadTable heads;
  private final WrittenTopics topics;
  private final EventRemovals removals;
  private final int emptyHeads;
  private final Consumer<EntityHead> beforeOwnerEnds;

  /**
   * @param beforeOwnerEnds receives a head that is about to be removed, or left without an owner
   */
  EventTable(
      OrderedStore store,
      JournalCounters counters,
      HeadTable heads,
      WrittenTopics topics,
      EventRemovals removals,
      int emptyHeads,
      Consumer<EntityHead> beforeOwnerEnds) {
    this.store = store;
    this.counters = counters;
    this.heads = heads;
    this.topics = topics;
    this.removals = removals;
    this.emptyHeads = emptyHeads;
    this.beforeOwnerEnds = beforeOwnerEnds;
  }

  /**
   * @param generation how many times the journal's import and export lock has changed, or -1 in
   *     state machine version 1, which does not store this number in the id's head
   */
  OperationResult open(long bootId, EntityHead head, JournalOperation.Open open, long generation) {
    String id = open.persistenceId();
    if (WriteFences.takesOwnership(head, bootId, open.count())) {
      head.owner = bootId;
      head.ownerCount = open.count();
      if (generation >= 0) {
        head.openCount = open.count();
        head.openGeneration = generation;
      }
      if (head.highest == 0) {
        head.emptyOpen = takeRingSlot(id);
      }
      heads.put(id, head);
    }
    return new OperationResult(OperationResult.Code.DONE, head.highest);
  }

  /**
   * Assigns the next slot of a ring buffer to an id that is opened but has no events. The {@link
   * EntityHead} of the id that had the slot before is removed, unless that id has been opened again
   * or written since. Clients can open arbitrary ids, so the number of such empty heads needs a
   * bound. The ring bounds their number at any request rate, and needs no clock.
   */
  private long takeRingSlot(String id) {
    long number = ++counters.emptyOpens;
    byte[] place = StoreKeys.emptyHead(number % emptyHeads);
    if (number > emptyHeads) {
      String earlier = new String(StampScan.referenced(store, place), UTF_8);
      EntityHead expired = heads.get(earlier);
      if (expired.emptyOpen == number - emptyHeads) {
        if (!earlier.equals(id)) { // the caller stores that head again, with its new owner
          beforeOwnerEnds.accept(expired);
        }
        heads.remove(earlier);
      }
    }
    store.put(place, id.getBytes(UTF_8));
    return number;
  }

  /** Stores a write that has passed the {@link WriteFences}. */
  void append(long bootId, EntityHead head, JournalOperation.Append write) {
    String id = write.persistenceId();
    int slice = Stamps.sliceOf(id);
    byte[] ofId = StoreKeys.events(id);
    byte[] ofType = StoreKeys.eventIndex(false, Stamps.entityTypeOf(id));
    for (EntityEvent event : write.events()) {
      long stamp = counters.nextStamp(slice);
      listIfNew(id, head, stamp);
      put(id, ofId, ofType, stamp, event);
      head.highest = event.sequenceNr();
    }
    if (write.asOwner()) {
      head.owner = bootId;
      head.ownerCount = write.count();
    }
    head.writer = bootId;
    head.writerCount = write.count();
    head.emptyOpen = 0;
    heads.put(id, head);
  }

  private void listIfNew(String id, EntityHead head, long stamp) {
    if (head.highest == 0) {
      store.put(StoreKeys.numbered(StoreKeys.IDS, stamp), id.getBytes(UTF_8));
      topics.addId(id);
    }
  }

  private void put(String id, byte[] ofId, byte[] ofType, long stamp, EntityEvent event) {
    topics.addEvent(id, event.tags());
    FieldOutput value = new FieldOutput(event.sizeBound()).putLong(stamp);
    event.write(value);
    byte[] key = StoreKeys.numbered(ofId, event.sequenceNr());
    store.put(key, value.toBytes());
    store.put(StoreKeys.numbered(ofType, stamp), key);
    for (String tag : event.tags()) {
      store.put(StoreKeys.numbered(StoreKeys.eventIndex(true, tag), stamp), key);
    }
  }

  void importEvent(StampedEvent imported) {
    String id = imported.persistenceId();
    long number = imported.event().sequenceNr();
    EntityHead head = heads.get(id);
    byte[] ofId = StoreKeys.events(id);
    if (number > head.highest || store.get(StoreKeys.numbered(ofId, number)) == null) {
      long stamp = counters.importedStamp(imported.stamp(), id);
      listIfNew(id, head, stamp);
      put(id, ofId, StoreKeys.eventIndex(false, Stamps.entityTypeOf(id)), stamp, imported.event());
      head.highest = Math.max(head.highest, number);
      heads.putAndWrite(id, head);
    }
  }

  void importHighest(String id, long highest) {
    EntityHead head = heads.get(id);
    if (highest > head.highest) {
      listIfNew(id, head, counters.nextStamp(Stamps.sliceOf(id)));
      head.highest = highest;
      heads.putAndWrite(id, head);
    }
  }

  /** Clears the owner, so that any process may change the id until it is opened again. */
  void disown(String id) {
    EntityHead head = heads.get(id);
    if (head.owner != 0) {
      beforeOwnerEnds.accept(head);
      head.disown();
      heads.put(id, head);
    }
  }

  /**
   * @param isAtomic whether the whole deletion takes effect in this command. It is false in state
   *     machine version 1, where a deletion that exceeds the budget takes several commands
   */
  OperationResult delete(
      JournalBatch batch,
      JournalOperation.DeleteEvents deletion,
      DeletionBudget budget,
      boolean isAtomic) {
    String id = deletion.persistenceId();
    EntityHead head = heads.get(id);
    long to = Math.min(deletion.to(), head.highest);
    if (to <= head.deletedTo) {
      return OperationResult.DONE;
    }
    if (!WriteFences.mayDelete(head, batch, deletion)) {
      return WriteFences.fenced(head);
    }
    // A delayed duplicate of "delete everything" would delete newer events, so the sender must
    // retry with the highest sequence number instead.
    OperationResult more = new OperationResult(OperationResult.Code.CONTINUE, to);
    if (deletion.to() > head.highest || (!isAtomic && budget.isSpent())) {
      return more;
    }
    if (isAtomic) {
      removals.add(id, head.deletedTo, to, budget);
      head.deletedTo = to;
    } else {
      head.deletedTo = removals.remove(id, head.deletedTo, to, budget);
    }
    heads.put(id, head);
    return head.deletedTo == to ? OperationResult.DONE : more;
  }

  static byte[] eventsOf(StoreView store, EntityHead head, PageQuery.EventsOf query) {
    String id = query.persistenceId();
    long from = Math.max(query.from(), head.deletedTo + 1);
    long to = Math.min(query.to(), head.highest);
    PageBuilder page = new PageBuilder(query.max(), Math.max(from, to + 1));
    if (from <= to) {
      byte[] ofId = StoreKeys.events(id);
      byte[] name = id.getBytes(UTF_8);
      store.scan(
          StoreKeys.numbered(ofId, from),
          StoreKeys.numbered(ofId, to + 1),
          (key, value) -> {
            if (page.isFull()) {
              page.continueAt(StoreKeys.numberOf(key));
            } else {
              page.add().putBytes(name).putRaw(value);
            }
            return page.atEnd;
          });
    }
    return page.encode(head.highest);
  }

  /**
   * @param isDeleted tells from an event's key whether the event is deleted
   */
  static byte[] eventsAfter(
      StoreView store, StampScan scan, Predicate<byte[]> isDeleted, PageQuery.EventsAfter query) {
    StampSelection selection = query.selection();
    return scan.page(
        StoreKeys.eventIndex(selection.byTag(), selection.name()),
        query.window(),
        (stamp, key) -> selection.includes(stamp) && !isDeleted.test(key),
        (stamp, key, out) ->
            out.putText(StoreKeys.nameOf(key)).putRaw(StampScan.referenced(store, key)));
  }

  static byte[] idsAfter(StampScan scan, PageQuery.IdsAfter query) {
    return scan.page(
        StoreKeys.IDS,
        query.window(),
        (stamp, id) -> true,
        (stamp, id, out) -> out.putBytes(id).putLong(stamp));
  }
}
