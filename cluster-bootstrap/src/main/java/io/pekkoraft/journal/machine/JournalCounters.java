package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;

/** The numbers that belong to the whole journal. They reach the store when it is committed. */
final class JournalCounters {
  /** The journal's clock. No stamp has a later microsecond, and every future stamp has one. */
  long micros;

  /** How many times an id without events was opened. */
  long emptyOpens;

  /** How many snapshots of entities were begun. */
  long blobs;

  /** When to look for abandoned uploads next, or 0 if there are no uploads. */
  long sweepMicros;

  void advanceTo(long proposedMicros) {
    micros = Math.max(micros, Math.min(proposedMicros, Stamps.LATEST_MICROS));
  }

  long nextStamp(int slice) {
    return Stamps.of(++micros, slice);
  }

  long lastStamp() {
    return Stamps.lastOf(micros);
  }

  void save(OrderedStore store) {
    FieldOutput out = new FieldOutput(33).putByte(JournalLimits.VERSION);
    out.putLong(micros).putLong(emptyOpens).putLong(blobs).putLong(sweepMicros);
    store.put(StoreKeys.COUNTERS, out.toBytes());
  }

  void load(StoreView store) {
    byte[] stored = store.get(StoreKeys.COUNTERS);
    FieldInput in = stored == null ? new FieldInput(new byte[32]) : versioned(stored);
    micros = in.getLong();
    emptyOpens = in.getLong();
    blobs = in.getLong();
    sweepMicros = in.getLong();
  }

  private static FieldInput versioned(byte[] stored) {
    return new FieldInput(stored).expectVersion();
  }
}
