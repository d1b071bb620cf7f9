package io.pekkoraft.role;

import io.pekkoraft.log.GroupIdentity;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The epoch that the log has named last. It is replicated state, as opposed to the identity that a
 * member was started with: a recovered group replays the entries of its predecessor, and their
 * effects have to keep their ids.
 *
 * @param epoch 0 if the log has named none
 * @param term of the entry that named it
 */
record NamedEpoch(long epoch, long term) {

  static final NamedEpoch NONE = new NamedEpoch(0, 0);

  boolean exists() {
    return epoch != 0;
  }

  /** The epoch of an entry of this term; 0 if it belongs to a later one, which has no name yet. */
  long at(long entryTerm) {
    return entryTerm / GroupIdentity.TERMS == term / GroupIdentity.TERMS ? epoch : 0;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeLong(epoch);
    out.writeLong(term);
  }

  static NamedEpoch read(DataInputStream in) throws IOException {
    return new NamedEpoch(in.readLong(), in.readLong());
  }
}
