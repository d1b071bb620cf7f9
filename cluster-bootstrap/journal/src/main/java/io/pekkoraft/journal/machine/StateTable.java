package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The durable states, with indexes of their latest changes by entity type and by tag. Only the
 * revision protects a state from conflicting writes. Unlike the recovery of an event-sourced
 * entity, reading a state does not make the process its only allowed writer, because any reader
 * would then lock out the actual writer. A deleted state leaves a tombstone, so that its revision
 * does not start again at 1 and queries see the deletion.
 */
final class StateTable {
  /** A stored value begins with the boot id and the serial number of the request that wrote it. */
  record Stored(long bootId, long count, EntityState state) {
    static Stored decode(byte[] value) {
      FieldInput in = new FieldInput(value);
      return new Stored(in.getLong(), in.getLong(), EntityState.read(in));
    }
  }

  private final OrderedStore store;
  private final JournalCounters counters;
  private final WrittenTopics topics;

  StateTable(OrderedStore store, JournalCounters counters, WrittenTopics topics) {
    this.store = store;
    this.counters = counters;
    this.topics = topics;
  }

  OperationResult put(JournalBatch batch, JournalOperation.PutState put, boolean isFull) {
    long bootId = batch.bootId();
    String id = put.persistenceId();
    byte[] key = StoreKeys.state(id);
    byte[] value = store.get(key);
    String tag = put.tag();
    if (value != null) {
      Stored stored = Stored.decode(value);
      OperationResult notStored = check(stored, bootId, put);
      if (notStored != null) {
        return notStored;
      } else if (isFull) {
        return OperationResult.FULL;
      }
      indexKeys(stored.state).forEach(store::delete);
      tag = put.value() == null ? stored.state.tag() : tag;
    } else if (put.revision() == 0) {
      return OperationResult.DONE;
    } else if (put.revision() > 1 && batch.epochCount() != 0) {
      // The sender has seen the epoch change, so the earlier revisions of this state were lost in a
      // restore.
      return new OperationResult(OperationResult.Code.CONFLICT, 0);
    } else if (isFull) {
      return OperationResult.FULL;
    }
    long stamp = counters.nextStamp(Stamps.sliceOf(id));
    EntityState state =
        new EntityState(id, stamp, put.revision(), put.value(), tag, put.timestamp());
    write(key, bootId, put.count(), state);
    return OperationResult.DONE;
  }

  void importState(EntityState state) {
    String id = state.persistenceId();
    byte[] key = StoreKeys.state(id);
    byte[] value = store.get(key);
    if (value != null) {
      indexKeys(Stored.decode(value).state).forEach(store::delete);
    }
    long stamp = counters.importedStamp(state.stamp(), id);
    write(
        key,
        0,
        0,
        new EntityState(
            id, stamp, state.revision(), state.value(), state.tag(), state.timestamp()));
  }

  private void write(byte[] key, long bootId, long count, EntityState state) {
    FieldOutput out = new FieldOutput(512).putLong(bootId).putLong(count);
    state.write(out);
    store.put(key, out.toBytes());
    indexKeys(state).forEach(indexKey -> store.put(indexKey, key));
    topics.addState(state);
  }

  /** Returns the result of a change that must not be stored, or null if it is to be stored. */
  private static @Nullable OperationResult check(
      Stored stored, long bootId, JournalOperation.PutState put) {
    long revision = stored.state.revision();
    if (stored.bootId == bootId && stored.count == put.count()) {
      return OperationResult.DONE;
    }
    if (put.revision() == 0) {
      // Revision 0 asks to delete the state, whatever its revision. The sender must retry with an
      // explicit revision, so that a delayed duplicate cannot delete a newer state.
      return stored.state.value() == null
          ? OperationResult.DONE
          : new OperationResult(OperationResult.Code.CONTINUE, revision + 1);
    }
    return put.revision() == revision + 1
        ? null
        : new OperationResult(OperationResult.Code.CONFLICT, revision);
  }

  private static List<byte[]> indexKeys(EntityState state) {
    String type = Stamps.entityTypeOf(state.persistenceId());
    byte[] byType = StoreKeys.numbered(StoreKeys.stateIndex(false, type), state.stamp());
    return state.tag().isEmpty()
        ? List.of(byType)
        : List.of(
            byType, StoreKeys.numbered(StoreKeys.stateIndex(true, state.tag()), state.stamp()));
  }

  static byte[] stateOf(StoreView store, PageQuery.StateOf query) {
    PageBuilder page = new PageBuilder(1, 0);
    byte[] value = store.get(StoreKeys.state(query.persistenceId()));
    if (value != null) {
      Stored.decode(value).state.write(page.add());
    }
    return page.encode(0);
  }

  static byte[] statesAfter(StoreView store, StampScan scan, PageQuery.StatesAfter query) {
    StampSelection selection = query.selection();
    return scan.page(
        StoreKeys.stateIndex(selection.byTag(), selection.name()),
        query.window(),
        (stamp, key) -> selection.includes(stamp),
        (stamp, key, out) -> Stored.decode(StampScan.referenced(store, key)).state.write(out));
  }
}
