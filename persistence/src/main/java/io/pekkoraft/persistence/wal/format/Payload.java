package io.pekkoraft.persistence.wal.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.layout.Pieces;

/** An object as Pekko's serialization wrote it: serializer, manifest, bytes. */
@SuppressWarnings("ArrayRecordComponent")
public // carried, never compared
record Payload(int serializerId, byte[] manifest, Pieces content) {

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
