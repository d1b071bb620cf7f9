package io.pekkoraft.replicated;

import io.pekkoraft.api.CapturedState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The snapshot of a replicated state.
 *
 * @param isInUse whether the group has applied a command that was written for a replicated state
 * @param state the serialized state
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
record SnapshotLayout(boolean isInUse, byte[] state) implements CapturedState {
  private static final int FORMAT = 0xE1;

  @Override
  public void writeTo(OutputStream to) throws IOException {
    DataOutputStream out = new DataOutputStream(to);
    out.writeByte(FORMAT);
    out.writeBoolean(isInUse);
    out.writeInt(state.length);
    out.write(state);
    out.flush();
  }

  /**
   * @param name the name of the state, for the message of a failure
   */
  static SnapshotLayout read(String name, InputStream from) throws IOException {
    DataInputStream in = new DataInputStream(from);
    boolean isKnown = in.read() == FORMAT;
    boolean isInUse = isKnown && in.readBoolean();
    int length = isKnown ? in.readInt() : -1;
    byte[] state = in.readNBytes(Math.max(0, length));
    if (state.length != length) {
      throw new IOException(
          "the snapshot of '%s' was written by another kind of state machine, or by a newer library"
              .formatted(name));
    }
    return new SnapshotLayout(isInUse, state);
  }
}
