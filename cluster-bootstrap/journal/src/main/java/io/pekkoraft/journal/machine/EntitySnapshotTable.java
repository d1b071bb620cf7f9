package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.SnapshotHeader;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Stores the snapshots of entities. The table remembers the latest request for each id, so that a
 * delayed duplicate of an earlier request from the same process cannot restore a deleted snapshot
 * or delete a newer one.
 */
final class EntitySnapshotTable {
  private final OrderedStore store;
  private final UploadTable uploads;

  EntitySnapshotTable(OrderedStore store, UploadTable uploads) {
    this.store = store;
    this.uploads = uploads;
  }

  OperationResult addPart(long bootId, JournalOperation.AddPart add, boolean storesId) {
    if (add.count() <= lastCount(add.persistenceId(), bootId)) {
      return OperationResult.DONE;
    }
    byte[] key = StoreKeys.upload(bootId, add.count());
    UploadTable.Upload upload = uploads.find(key);
    if (upload.parts() == add.part()) {
      String id = storesId ? add.persistenceId() : UploadTable.NO_ID;
      upload = uploads.add(key, id, upload, add.bytes(), false);
    }
    return continueWith(upload.parts());
  }

  OperationResult save(long bootId, JournalOperation.SaveSnapshot save) {
    String id = save.persistenceId();
    if (save.count() <= lastCount(id, bootId)) {
      return OperationResult.DONE;
    }
    byte[] uploadKey = StoreKeys.upload(bootId, save.count());
    UploadTable.Upload upload = uploads.find(uploadKey);
    if (upload.parts() != save.part()) {
      return continueWith(upload.parts());
    }
    upload = uploads.add(uploadKey, id, upload, save.bytes(), true);
    byte[] key = StoreKeys.numbered(StoreKeys.snapshots(id), save.sequenceNr());
    byte[] replaced = store.get(key);
    if (replaced != null) {
      SnapshotHeader old = SnapshotHeader.read(new FieldInput(replaced));
      uploads.deleteBlob(old.blob(), old.parts());
    }
    FieldOutput out = new FieldOutput(25);
    new SnapshotHeader(save.sequenceNr(), save.timestamp(), upload.blob(), upload.parts())
        .write(out);
    store.put(key, out.toBytes());
    remember(id, bootId, save.count());
    return OperationResult.DONE;
  }

  OperationResult delete(
      long bootId, JournalOperation.DeleteSnapshots deletion, DeletionBudget budget) {
    String id = deletion.persistenceId();
    SnapshotCriteria criteria = deletion.criteria();
    if (deletion.count() < lastCount(id, bootId)) {
      return OperationResult.DONE;
    }
    remember(id, bootId, deletion.count());
    if (budget.isSpent()) {
      return continueWith(criteria.maxSequenceNr());
    }
    List<SnapshotHeader> headers = new ArrayList<>();
    newestFirst(store, id, SnapshotCriteria.ALL, header -> !headers.add(header));
    if (headers.isEmpty()) {
      return OperationResult.DONE;
    }
    // If the upper bound is above the newest snapshot, the sender must retry with that snapshot's
    // sequence number as the bound. Otherwise a delayed duplicate of "delete all" could delete
    // snapshots that another process has saved since.
    long newest = headers.remove(0).sequenceNr();
    if (criteria.maxSequenceNr() > newest) {
      return continueWith(newest);
    }
    newestFirst(
        store,
        id,
        criteria,
        header -> {
          headers.add(header);
          budget.spend(1 + header.parts());
          return !budget.isSpent();
        });
    for (SnapshotHeader header : headers) {
      if (criteria.includesTimestamp(header.timestamp())) {
        uploads.deleteBlob(header.blob(), header.parts());
        store.delete(StoreKeys.numbered(StoreKeys.snapshots(id), header.sequenceNr()));
      }
    }
    return budget.isSpent()
        ? continueWith(headers.get(headers.size() - 1).sequenceNr() - 1)
        : OperationResult.DONE;
  }

  static byte[] snapshotOf(StoreView store, int maxKeys, PageQuery.SnapshotOf query) {
    PageBuilder page = new PageBuilder(1, 0);
    List<SnapshotHeader> skipped = new ArrayList<>();
    newestFirst(
        store,
        query.persistenceId(),
        query.criteria(),
        header -> {
          if (query.criteria().includesTimestamp(header.timestamp())) {
            FieldOutput out = page.add();
            header.write(out);
            out.putBytes(StampScan.referenced(store, StoreKeys.part(header.blob(), 0)));
            return false;
          }
          skipped.add(header);
          if (skipped.size() >= maxKeys) {
            page.continueAt(header.sequenceNr() - 1);
          }
          return page.atEnd;
        });
    return page.encode(0);
  }

  static byte[] tracesOf(StoreView store, String id) {
    List<SnapshotHeader> newest = new ArrayList<>();
    newestFirst(store, id, SnapshotCriteria.ALL, header -> !newest.add(header));
    boolean hasData = !newest.isEmpty() || UploadTable.hasAnyOf(store, id);
    PageBuilder page = new PageBuilder(1, 0);
    if (hasData || store.get(StoreKeys.lastSnapshotRequest(id)) != null) {
      page.add().putFlag(hasData);
    }
    return page.encode(0);
  }

  /** Visits the snapshots with the selected sequence numbers, until the visitor returns false. */
  private static void newestFirst(
      StoreView store, String id, SnapshotCriteria criteria, Predicate<SnapshotHeader> visitor) {
    long min = Math.max(0, criteria.minSequenceNr());
    if (min <= criteria.maxSequenceNr()) {
      byte[] prefix = StoreKeys.snapshots(id);
      store.scanBackward(
          StoreKeys.numbered(prefix, min),
          StoreKeys.numbered(prefix, criteria.maxSequenceNr() + 1), // keys compare as unsigned
          (key, value) -> visitor.test(SnapshotHeader.read(new FieldInput(value))));
    }
  }

  /**
   * Returns the serial number of the latest request for the persistence id if that request came
   * from the process with the given boot id, and otherwise 0.
   */
  private long lastCount(String id, long bootId) {
    byte[] value = store.get(StoreKeys.lastSnapshotRequest(id));
    if (value == null) {
      return 0;
    }
    FieldInput in = new FieldInput(value);
    return in.getLong() == bootId ? in.getLong() : 0;
  }

  private void remember(String id, long bootId, long count) {
    byte[] request = new FieldOutput(16).putLong(bootId).putLong(count).toBytes();
    store.put(StoreKeys.lastSnapshotRequest(id), request);
  }

  private static OperationResult continueWith(long value) {
    return new OperationResult(OperationResult.Code.CONTINUE, value);
  }
}
