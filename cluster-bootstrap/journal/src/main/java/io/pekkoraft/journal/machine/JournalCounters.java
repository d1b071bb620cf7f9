package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;

/**
 * The clock and the counters of a partition. The clock provides the {@linkplain Stamps stamps} that
 * order events and state changes. All values are written to the store at each commit.
 */
final class JournalCounters {

  /**
   * The latest time to which the clock may jump at the start of an epoch. It leaves room for 2^51
   * more stamps.
   */
  private static final long LATEST_EPOCH_MICROS = Stamps.LATEST_MICROS / 2 * 3;

  /**
   * The partition's clock. Existing stamps are at or before this time, and future stamps are after
   * it.
   */
  long micros;

  /** How many times an entity without events has started, and so has opened its persistence id. */
  long emptyOpens;

  /** How many uploads of entity snapshots have started. */
  long blobs;

  /** The time of the next search for abandoned snapshot uploads, or 0 if there are no uploads. */
  long sweepMicros;

  /** The latest epoch seen in a command. */
  private long epoch;

  /** The lead: how far the clock was ahead of the latest sender's time of day. */
  private long leadMicros;

  /**
   * Advances the clock to a sender's time of day.
   *
   * <p>While the clock is ahead of the senders, it advances only by one microsecond per stamp. If
   * such a clock were restored from a backup, it would issue the stamps of the lost events again,
   * and readers that had seen those stamps would skip the new events. So in a new epoch, the clock
   * starts at the sender's time plus the previous {@linkplain #leadMicros lead}.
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

  void jump(long proposedMicros, long leastLead) {
    long now = Math.max(0, Math.min(proposedMicros, Stamps.LATEST_MICROS));
    micros = Math.max(micros, Math.min(now + Math.max(leadMicros, leastLead), LATEST_EPOCH_MICROS));
  }

  /** Caps the lead, so that a sender whose clock is behind cannot inflate it. */
  void limitLead(long passedMicros) {
    leadMicros = Math.min(leadMicros, Math.max(0, micros - passedMicros));
  }

  /** Advances the clock to another partition's time, if that time is later. */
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

  /** Returns the given stamp of an imported item, or a new stamp if the given one is 0. */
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
