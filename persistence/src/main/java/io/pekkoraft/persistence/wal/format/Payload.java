package io.pekkoraft.persistence.wal.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.layout.Pieces;

/** An object that Pekko's serialization has encoded. */
@SuppressWarnings("ArrayRecordComponent") // the array is never compared
public record Payload(int serializerId, byte[] manifest, Pieces content) {

  public static Payload of(int serializerId, String manifest, byte[] bytes) {
    return new Payload(serializerId, manifest.getBytes(UTF_8), Pieces.of(bytes));
  }

  public String manifestText() {
    return new String(manifest, UTF_8);
  }

  public byte[] bytes() {
    return content.toArray();
  }
}
