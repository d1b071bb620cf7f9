package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.io.Input;
import io.pekkoraft.layout.EntryRun;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.Pieces;
import io.pekkoraft.layout.PiecesOutput;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import java.nio.ByteBuffer;

/**
 * A pooled Kryo instance with its buffers, used by one thread at a time. A message is a {@link
 * Frame} with the magic byte {@code 'R'}. Its body is a type id from {@link WireTypes}, followed by
 * the fields of that type.
 */
final class WireCodec {
  static final byte MAGIC = 'R';

  /**
   * This version never changes. New fields are appended to a message instead; see
   * docs/internals/format.md.
   */
  static final int VERSION = 3;

  private static final int INITIAL_BUFFER_BYTES = 1 << 10;

  /** A buffer size that fits most messages. */
  private static final int USUAL_BYTES = 256;

  private static final int MAX_POOLED_BUFFER_BYTES = 1 << 20;

  private final Kryo kryo = WireTypes.newKryo();
  private final Input input = new Input();
  private byte[] scratch = new byte[INITIAL_BUFFER_BYTES];

  /**
   * Writes a frame.
   *
   * @throws MalformedBytesException if a receiver could not decode the frame
   */
  Pieces write(Envelope envelope) {
    PiecesOutput output = new PiecesOutput(room(envelope.message()));
    Frame.begin(output, MAGIC, VERSION);
    kryo.writeClassAndObject(output, envelope);
    Frame.seal(output);
    return output.pieces();
  }

  /** Returns an initial buffer size that fits all entries of the message. */
  private static int room(PeerMessage message) {
    return message instanceof PeerMessage.AppendEntries append
        ? USUAL_BYTES + EntryRun.room(append.slice().entries())
        : USUAL_BYTES;
  }

  /**
   * Reads the remaining bytes of the buffer as one frame.
   *
   * @throws MalformedBytesException if they are not a valid frame; no other exception is thrown
   */
  Envelope read(ByteBuffer buffer) {
    int length = buffer.remaining();
    if (buffer.hasArray()) {
      int from = buffer.arrayOffset() + buffer.position();
      buffer.position(buffer.limit());
      return read(buffer.array(), from, length);
    }
    if (scratch.length < length) {
      scratch = new byte[length];
    }
    buffer.get(scratch, 0, length);
    return read(scratch, 0, length);
  }

  /** As {@link #read(ByteBuffer)}. */
  Envelope read(byte[] bytes, int from, int length) {
    try {
      input.setBuffer(bytes, from, length);
      Frame.open(input, "message", MAGIC, VERSION, VERSION);
      return WireTypes.read(kryo, input, Envelope.class); // trailing bytes are ignored
    } catch (MalformedBytesException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new MalformedBytesException("message cannot be read: " + e.getMessage(), e);
    } finally {
      input.setBuffer(scratch, 0, 0);
    }
  }

  /** Returns whether the buffer is still small enough to be kept in the pool. */
  boolean isSmall() {
    return scratch.length <= MAX_POOLED_BUFFER_BYTES;
  }
}
