package io.pekkoraft.machine;

import io.pekkoraft.log.GroupIdentity;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The latest epoch recorded in the log. It is replicated state, as opposed to the identity that a
 * member was started with: a recovered group replays the entries of its predecessor, and their
 * effects have to keep their ids.
 *
 * @param epoch 0 if the log has recorded no epoch
 * @param term the term of the entry that recorded the epoch
 */
record NamedEpoch(long epoch, long term) {

  static final NamedEpoch NONE = new NamedEpoch(0, 0);

  /** Odd, so that no two terms of an epoch give the same origin. Part of the stored format. */
  private static final long TERM_SPREAD = 0x9E3779B97F4A7C15L;

  boolean exists() {
    return epoch != 0;
  }

  /**
   * Returns the origin (a part of the id) for effects created in the given term, or 0 if the epoch
   * of that term is not recorded yet. The origin includes the term, because a recovery may commit
   * an entry that the lost group had replaced in a later term.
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
