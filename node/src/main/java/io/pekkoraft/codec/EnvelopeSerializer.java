package io.pekkoraft.codec;

import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.Pieces;
import io.pekkoraft.layout.PiecesSerializer;
import io.pekkoraft.layout.SlotPool;
import io.pekkoraft.message.NodeCommand.Envelope;
import java.nio.ByteBuffer;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * The Pekko serializer for the {@link Envelope}s that members exchange. Thread-safe.
 *
 * <p>Unreadable bytes cause a {@link MalformedBytesException}. Pekko's remoting then logs and drops
 * that message, and keeps the connection.
 */
public final class EnvelopeSerializer extends SerializerWithStringManifest
    implements ByteBufferSerializer, PiecesSerializer {
  private static final int IDENTIFIER = 1_482_650_377;

  /**
   * The manifest is short because every message carries it. The message's type is encoded in the
   * payload instead.
   */
  private static final String MANIFEST = "R";

  private static final SlotPool<WireCodec> CODECS =
      new SlotPool<>(Math.max(4, 2 * Runtime.getRuntime().availableProcessors()), WireCodec::new);

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return MANIFEST;
  }

  /**
   * @throws IllegalArgumentException if {@code message} has an unsupported type, or a receiver
   *     could not decode it
   */
  @Override
  public byte[] toBinary(Object message) {
    return toPieces(message).toArray();
  }

  /** As {@link #toBinary(Object)}. */
  @Override
  public void toBinary(Object message, ByteBuffer buffer) {
    toPieces(message).forEach(buffer::put);
  }

  @Override
  public Pieces toPieces(Object message) {
    WireCodec codec = CODECS.take();
    try {
      return codec.write(envelope(message));
    } finally {
      give(codec);
    }
  }

  /**
   * @throws MalformedBytesException if the bytes are not a valid message of a supported version; no
   *     other exception is thrown
   */
  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    checkManifest(manifest);
    WireCodec codec = CODECS.take();
    try {
      return codec.read(bytes, 0, bytes.length);
    } finally {
      give(codec);
    }
  }

  /** As {@link #fromBinary(byte[], String)}; reads all that remains in the buffer. */
  @Override
  public Object fromBinary(ByteBuffer buffer, String manifest) {
    checkManifest(manifest);
    WireCodec codec = CODECS.take();
    try {
      return codec.read(buffer);
    } finally {
      give(codec);
    }
  }

  private static Envelope envelope(Object message) {
    if (message instanceof Envelope envelope) {
      return envelope;
    }
    throw new IllegalArgumentException("members do not send " + message.getClass().getName());
  }

  private static void checkManifest(String manifest) {
    if (!manifest.equals(MANIFEST)) {
      throw new MalformedBytesException("unknown manifest of " + manifest.length() + " characters");
    }
  }

  private static void give(WireCodec codec) {
    if (codec.isSmall()) {
      CODECS.give(codec);
    }
  }
}
