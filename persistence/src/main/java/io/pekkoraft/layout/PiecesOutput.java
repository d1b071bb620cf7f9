package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Output;
import java.util.Arrays;

/**
 * A Kryo output that references long arrays instead of copying them, and produces {@link Pieces}.
 */
public final class PiecesOutput extends Output {
  /** Shorter arrays are copied, because that is as cheap as referencing them. */
  static final int LONG_BYTES = 1024;

  private byte[][] referenced = new byte[4][];
  private int[] offsets = new int[4];
  private int[] lengths = new int[4];
  private int[] places = new int[4];
  private int count;

  /**
   * @param bytes the initial buffer size, which excludes referenced arrays
   */
  public PiecesOutput(int bytes) {
    super(bytes, -1);
  }

  /** Returns the buffer space that the array needs. */
  static int room(byte[] bytes) {
    return bytes.length < LONG_BYTES ? bytes.length : 0;
  }

  @Override
  public void writeBytes(byte[] bytes, int offset, int length) {
    if (length < bytes.length) {
      super.writeBytes(bytes, offset, length); // part of a buffer that the caller may reuse
    } else {
      referenceOrCopy(bytes, offset, length);
    }
  }

  void write(Pieces pieces) {
    pieces.forEach(this::referenceOrCopy);
  }

  private void referenceOrCopy(byte[] bytes, int offset, int length) {
    if (length < LONG_BYTES) {
      super.writeBytes(bytes, offset, length);
      return;
    }
    if (count == referenced.length) {
      referenced = Arrays.copyOf(referenced, 2 * count);
      offsets = Arrays.copyOf(offsets, 2 * count);
      lengths = Arrays.copyOf(lengths, 2 * count);
      places = Arrays.copyOf(places, 2 * count);
    }
    referenced[count] = bytes;
    offsets[count] = offset;
    lengths[count] = length;
    places[count] = position;
    count++;
  }

  @Override
  public void reset() {
    super.reset();
    count = 0;
  }

  /**
   * Returns the written bytes. They share this output's memory, so the output must not be reused.
   */
  public Pieces pieces() {
    return new Pieces(buffer, position, referenced, offsets, lengths, places, count);
  }
}
