package io.pekkoraft.journal.plugin;

import io.pekkoraft.journal.protocol.PausedOffset;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Lets Pekko read and write a {@link PausedOffset}. */
public final class PausedOffsetSerializer extends SerializerWithStringManifest {
  public static final int IDENTIFIER = 1_746_203_953;

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object value) {
    return "paused";
  }

  @Override
  public byte[] toBinary(Object value) {
    return ((PausedOffset) value).encode();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    return PausedOffset.decode(bytes);
  }
}
