package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;

/** The numbers that belong to the whole journal. They reach the store when it is committed. */
final class JournalCounters {

  /** No epoch begins later, which leaves room for 2^51 stamps before they would overflow. */
  private static final long LATEST_EPOCH_MICROS = Stamps.LATEST_MICROS / 2 * 3;

  /** The journal's clock. No stamp has a later microsecond, and every future stamp has one. */
  long micros;

  /** How many times an id without events was opened. */
  long emptyOpens;

  /** How many snapshots of entities were begun. */
  long blobs;

  /** When to look for abandoned uploads next, or 0 if there are no uploads. */
  long sweepMicros;

  /** The latest epoch that a command has named, and how far the clock was ahead of that sender. */
  private long epoch;

  private long leadMicros;

  /**
   * Advances the clock to a sender's time of day.
   *
   * <p>A clock that is ahead moves only with each stamp, so after a restore it would give out the
   * lost stamps again, and readers would skip the new events. It therefore begins a new epoch with
   * the lead that it had.
   */
  void advanceTo(long proposedMicros, long ofEpoch) {
    long now = Math.max(0, Math.min(proposedMicros, Stamps.LATEST_MICROS));
    boolean isNewEpoch = ofEpoch != 0 && ofEpoch != epoch;
    long target = isNewEpoch ? Math.min(now + leadMicros, LATEST_EPOCH_MICROS) : now;
    micros = Math.max(micros, target);
    if (ofEpoch != 0) {
      epoch = ofEpoch;
      leadMicros = micros - now;
    }
  }

  /** Moves the clock ahead of a sender's time by the lead that it had, or by a least one. */
  void jump(long proposedMicros, long leastLead) {
    long now = Math.max(0, Math.min(proposedMicros, Stamps.LATEST_MICROS));
    micros = Math.max(micros, Math.min(now + Math.max(leadMicros, leastLead), LATEST_EPOCH_MICROS));
  }

  /** Keeps a sender whose clock is behind from making the lead look larger than it is. */
  void limitLead(long passedMicros) {
    leadMicros = Math.min(leadMicros, Math.max(0, micros - passedMicros));
  }

  /** Moves the clock to that of another partition, unless it is there already. */
  void close(long otherMicros) {
    long step = Math.max(0, otherMicros - micros);
    micros += step;
    leadMicros += step;
  }

  long epoch() {
    return epoch;
  }

  long nextStamp(int slice) {
    return Stamps.of(++micros, slice);
  }

  /** Returns the stamp that an imported item brings, or the next one if that is 0. */
  long importedStamp(long stamp, String id) {
    micros = Math.max(micros, Stamps.micros(stamp));
    return stamp == 0 ? nextStamp(Stamps.sliceOf(id)) : stamp;
  }

  long lastStamp() {
    return Stamps.lastOf(micros);
  }

  long hash() {
    return (micros * 31 + emptyOpens) * 31 + blobs;
  }

  void save(OrderedStore store) {
    FieldOutput out = new FieldOutput(49).putByte(JournalLimits.VERSION);
    out.putLong(micros).putLong(emptyOpens).putLong(blobs).putLong(sweepMicros);
    out.putLong(epoch).putLong(leadMicros);
    store.put(StoreKeys.COUNTERS, out.toBytes());
  }

  void load(StoreView store) {
    byte[] stored = store.get(StoreKeys.COUNTERS);
    FieldInput in = stored == null ? new FieldInput(new byte[48]) : versioned(stored);
    micros = in.getLong();
    emptyOpens = in.getLong();
    blobs = in.getLong();
    sweepMicros = in.getLong();
    epoch = in.getLong();
    leadMicros = in.getLong();
  }

  private static FieldInput versioned(byte[] stored) {
    return new FieldInput(stored).expectVersion();
  }
}
