package io.pekkoraft.persistence;

import com.esotericsoftware.kryo.kryo5.io.Input;
import io.pekkoraft.layout.EntryRun;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.Pieces;
import io.pekkoraft.layout.PiecesOutput;
import io.pekkoraft.layout.PiecesSerializer;
import io.pekkoraft.log.JournalEvent;
import io.pekkoraft.log.JournalEvent.LogBatch;
import java.nio.ByteBuffer;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * The Pekko serializer for {@link JournalEvent} and {@link StoredSnapshot}, in the format of {@link
 * JournalLayout}. Thread-safe.
 *
 * <p>Journals store this serializer's identifier and manifest with each record, so neither may ever
 * change. The type and version of a record are part of its bytes.
 */
public final class JournalSerializer extends SerializerWithStringManifest
    implements ByteBufferSerializer, PiecesSerializer {
  private static final int IDENTIFIER = 1_746_203_915;
  private static final String MANIFEST = "raft";

  /** The typical size of an event without its entries. */
  private static final int USUAL_BYTES = 64;

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object value) {
    return MANIFEST;
  }

  /**
   * @throws IllegalArgumentException if {@code value} has an unsupported type, or could not be read
   *     back
   */
  @Override
  public byte[] toBinary(Object value) {
    return toPieces(value).toArray();
  }

  @Override
  public void toBinary(Object value, ByteBuffer buffer) {
    toPieces(value).forEach(buffer::put);
  }

  @Override
  public Pieces toPieces(Object value) {
    int entries = value instanceof LogBatch batch ? EntryRun.room(batch.entries()) : 0;
    PiecesOutput output = new PiecesOutput(USUAL_BYTES + entries);
    JournalLayout.write(output, value);
    return output.pieces();
  }

  /**
   * @throws MalformedBytesException if the bytes are not a valid journal record of a supported
   *     version
   */
  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    if (!manifest.equals(MANIFEST)) {
      throw new MalformedBytesException(
          "a journal record has an unknown manifest of " + manifest.length() + " characters");
    }
    return JournalLayout.read(new Input(bytes));
  }

  /** As {@link #fromBinary(byte[], String)}; reads all that remains in the buffer. */
  @Override
  public Object fromBinary(ByteBuffer buffer, String manifest) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return fromBinary(bytes, manifest);
  }
}
