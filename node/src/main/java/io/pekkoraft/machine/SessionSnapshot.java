package io.pekkoraft.machine;

import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The layout of a snapshot: the {@link ProtocolState}, followed by the state machine's own bytes,
 * so that one file, one hash and one transfer cover both.
 *
 * <p>A group that never had sessions or timers stores only the state machine's bytes. If those
 * happen to begin like a protocol state, an empty protocol state is written before them.
 */
public final class SessionSnapshot {
  private SessionSnapshot() {}

  static void write(ProtocolState own, OutputStream out, SnapshotFileAccess.Content state)
      throws IOException {
    write(own.isNew() ? null : own::write, out, state);
  }

  /**
   * @param own the protocol state, or null if it is still the initial one
   */
  static void write(
      SnapshotFileAccess.@Nullable Content own, OutputStream out, SnapshotFileAccess.Content state)
      throws IOException {
    if (own != null) {
      own.writeTo(out);
      state.writeTo(out);
      return;
    }
    MarkerGuard guard = new MarkerGuard(out);
    state.writeTo(guard);
    guard.end();
  }

  /** The protocol state, and the rest of the stream for the state machine. */
  public record Parts(ProtocolState own, InputStream state) {}

  /**
   * @param in the output of {@link #write}, or only a state machine's bytes
   */
  public static Parts read(InputStream in) throws IOException {
    PushbackInputStream state = new PushbackInputStream(in, Long.BYTES);
    byte[] first = state.readNBytes(Long.BYTES);
    if (isOwn(first, first.length)) {
      return new Parts(ProtocolState.read(state), state);
    }
    state.unread(first);
    return new Parts(new ProtocolState(), state);
  }

  private static boolean isOwn(byte[] first, int length) {
    return length == Long.BYTES
        && ByteBuffer.wrap(first).getLong() == SnapshotFiles.PROTOCOL_STATE_MAGIC;
  }

  /** Buffers the first eight bytes, to check whether they equal the marker of a protocol state. */
  private static final class MarkerGuard extends OutputStream {
    private final OutputStream out;
    private final byte[] first = new byte[Long.BYTES];
    private int held;
    private boolean passed;

    MarkerGuard(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      int taken = passed ? 0 : Math.min(count, first.length - held);
      System.arraycopy(bytes, offset, first, held, taken);
      held += taken;
      if (!passed && held == first.length) {
        end();
      }
      if (count > taken) {
        out.write(bytes, offset + taken, count - taken);
      }
    }

    void end() throws IOException {
      if (!passed) {
        passed = true;
        if (isOwn(first, held)) {
          new ProtocolState().write(out);
        }
        out.write(first, 0, held);
      }
    }

    @Override
    public void flush() throws IOException {
      if (passed) {
        out.flush();
      }
    }
  }
}
