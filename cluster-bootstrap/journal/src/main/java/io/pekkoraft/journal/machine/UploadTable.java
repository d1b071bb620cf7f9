package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Stores the parts in which entity snapshots are uploaded, and tracks the uploads that are not
 * complete yet. The parts of one upload form a blob with a new number, so a delayed duplicate of a
 * part can never change a stored snapshot. An upload is removed if it makes no progress for ten
 * minutes, as measured by the journal's clock.
 */
final class UploadTable {
  static final long EXPIRY_MICROS = TimeUnit.MINUTES.toMicros(10);

  /** The maximum number of uploads that one command checks for expiry. */
  private static final int SWEEP = 256;

  /**
   * A blob with at most this many parts is deleted part by part. Only larger blobs use a range
   * deletion, because it slows later reads down.
   */
  private static final int SINGLE_DELETIONS = 16;

  /** The placeholder id of uploads from state machine version 1, which does not store the id. */
  static final String NO_ID = "";

  /** An upload that has received {@code parts} parts, the last one at {@code micros}. */
  record Upload(long blob, int parts, long micros, String id) {
    static Upload decode(byte[] value) {
      FieldInput in = new FieldInput(value);
      return new Upload(
          in.getLong(), in.getVarint(), in.getLong(), in.isAtEnd() ? NO_ID : in.getText());
    }

    byte[] encode() {
      FieldOutput out = new FieldOutput(17).putLong(blob).putVarint(parts).putLong(micros);
      return (id.equals(NO_ID) ? out : out.putText(id)).toBytes();
    }
  }

  private final OrderedStore store;
  private final JournalCounters counters;

  UploadTable(OrderedStore store, JournalCounters counters) {
    this.store = store;
    this.counters = counters;
  }

  /** Returns the upload with this key, or an upload without parts if the key is unknown. */
  Upload find(byte[] key) {
    byte[] value = store.get(key);
    return value == null ? new Upload(0, 0, 0, NO_ID) : Upload.decode(value);
  }

  /**
   * Stores the next part of an upload. After the last part, this table no longer tracks the blob,
   * and the caller is responsible for deleting it.
   */
  Upload add(byte[] key, String id, Upload upload, byte[] part, boolean isLast) {
    long blob = upload.parts == 0 ? ++counters.blobs : upload.blob;
    store.put(StoreKeys.part(blob, upload.parts), part);
    Upload next = new Upload(blob, upload.parts + 1, counters.micros, id);
    if (!isLast) {
      store.put(key, next.encode());
      if (counters.sweepMicros == 0) {
        counters.sweepMicros = counters.micros + EXPIRY_MICROS;
      }
    } else if (upload.parts > 0) {
      store.delete(key);
    }
    return next;
  }

  void deleteBlob(long blob, int parts) {
    if (parts > SINGLE_DELETIONS) {
      store.deleteRange(StoreKeys.part(blob, 0), StoreKeys.part(blob, parts));
    } else {
      for (int part = 0; part < parts; part++) {
        store.delete(StoreKeys.part(blob, part));
      }
    }
  }

  /**
   * Removes the unfinished uploads of a persistence id, and those whose id is unknown. A sender
   * that is still running starts its upload again.
   */
  void removeAllOf(String id) {
    matching(store, owner -> owner.equals(id) || owner.equals(NO_ID)).forEach(this::remove);
  }

  static boolean hasAnyOf(StoreView store, String id) {
    return !matching(store, id::equals).isEmpty();
  }

  private static List<Map.Entry<byte[], Upload>> matching(StoreView store, Predicate<String> ids) {
    List<Map.Entry<byte[], Upload>> found = new ArrayList<>();
    store.scan(
        StoreKeys.UPLOADS,
        StoreKeys.AFTER_UPLOADS,
        (key, value) -> {
          Upload upload = Upload.decode(value);
          if (ids.test(upload.id)) {
            found.add(Map.entry(key, upload));
          }
          return true;
        });
    return found;
  }

  private void remove(Map.Entry<byte[], Upload> upload) {
    deleteBlob(upload.getValue().blob, upload.getValue().parts);
    store.delete(upload.getKey());
  }

  void removeAbandoned() {
    if (counters.sweepMicros == 0 || counters.micros < counters.sweepMicros) {
      return;
    }
    List<Map.Entry<byte[], Upload>> uploads = new ArrayList<>();
    store.scan(
        StoreKeys.UPLOADS,
        StoreKeys.AFTER_UPLOADS,
        (key, value) ->
            uploads.add(Map.entry(key, Upload.decode(value))) && uploads.size() < SWEEP);
    int removed = 0;
    for (Map.Entry<byte[], Upload> entry : uploads) {
      Upload upload = entry.getValue();
      if (counters.micros - upload.micros >= EXPIRY_MICROS) {
        remove(entry);
        removed++;
      }
    }
    boolean nextCommandGoesOn = uploads.size() == SWEEP && removed > 0;
    if (!nextCommandGoesOn) {
      counters.sweepMicros = removed == uploads.size() ? 0 : counters.micros + EXPIRY_MICROS;
    }
  }

  static byte[] partOf(StoreView store, PageQuery.PartOf query) {
    PageBuilder page = new PageBuilder(1, 0);
    byte[] part = store.get(StoreKeys.part(query.blob(), query.part()));
    if (part != null) {
      page.add().putBytes(part);
    }
    return page.encode(0);
  }
}
