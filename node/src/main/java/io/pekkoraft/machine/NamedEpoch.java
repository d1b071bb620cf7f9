package io.pekkoraft.machine;

import io.pekkoraft.log.GroupIdentity;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The latest epoch recorded in the log. The ids of effects are derived from this epoch. The ids
 * cannot be derived from the epoch that the member was started with, because a recovered group
 * replays entries from the previous epoch, and their effects must keep their ids.
 *
 * @param epoch 0 if the log has recorded no epoch
 * @param term the term of the entry that recorded the epoch
 */
record NamedEpoch(long epoch, long term) {

  static final NamedEpoch NONE = new NamedEpoch(0, 0);

  /**
   * The multiplier for the term in {@link #origin}. It is odd, so that no two terms of an epoch
   * give the same origin. Part of the stored format.
   */
  private static final long TERM_SPREAD = 0x9E3779B97F4A7C15L;

  boolean exists() {
    return epoch != 0;
  }

  /**
   * Returns the origin (a part of the id) for effects created in the given term, or 0 if the epoch
   * of that term is not recorded yet. The origin depends on the term, because two different entries
   * can be applied at the same index: a recovery may commit an old entry that had been overwritten
   * in a later term.
   */
  long origin(long entryTerm) {
    boolean isNamed = exists() && entryTerm / GroupIdentity.TERMS == term / GroupIdentity.TERMS;
    return isNamed ? epoch + entryTerm * TERM_SPREAD : 0;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeLong(epoch);
    out.writeLong(term);
  }

  static NamedEpoch read(DataInputStream in) throws IOException {
    return new NamedEpoch(in.readLong(), in.readLong());
  }
}
