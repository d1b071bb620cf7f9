package io.pekkoraft.persistence.wal.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An event that is ready to be written. The constructor enforces the format's size limits, so
 * encoding never fails.
 *
 * @param id the persistence id in UTF-8. It is cached because every write needs both the string and
 *     the bytes
 * @param manifest Pekko's event manifest, not the serializer's
 * @param tags the tags as encoded by {@link Tags}; empty if there are none
 */
@SuppressWarnings("ArrayRecordComponent") // the arrays are never compared
public record EventRecord(
    String persistenceId,
    byte[] id,
    long sequenceNr,
    long timestamp,
    byte[] manifest,
    byte[] writerUuid,
    Payload payload,
    @Nullable Payload metadata,
    byte[] tags) {

  private static final int MAX_TEXT_BYTES = 0xFFFF;
  public static final int MAX_ENCODED_BYTES = 1 << 28;

  /** This limit ensures that the next sequence number can be computed without overflow. */
  static final long MAX_SEQUENCE_NR = Long.MAX_VALUE - 1;

  public EventRecord {
    requireId(persistenceId, id);
    requireText("manifest", manifest);
    requireText("writer UUID", writerUuid);
    requireText("manifest of the serializer", payload.manifest());
    if (metadata != null) {
      requireText("manifest of the metadata's serializer", metadata.manifest());
    }
    if (sequenceNr <= 0 || sequenceNr > MAX_SEQUENCE_NR) {
      throw new IllegalArgumentException(
          "sequence number " + sequenceNr + " is not between 1 and 2^63 - 2");
    }
    long metadataBytes = metadata == null ? 0 : metadata.content().length();
    if (payload.content().length() + metadataBytes + tags.length
        > MAX_ENCODED_BYTES - 8L * MAX_TEXT_BYTES) {
      throw new IllegalArgumentException(
          "an event of "
              + payload.content().length()
              + " bytes is too large for the write-ahead log,"
              + " which takes up to "
              + (MAX_ENCODED_BYTES - 8 * MAX_TEXT_BYTES));
    }
  }

  public static EventRecord of(
      String persistenceId,
      long sequenceNr,
      long timestamp,
      String manifest,
      String writerUuid,
      Payload payload,
      @Nullable Payload metadata) {
    return new EventRecord(
        persistenceId,
        persistenceId.getBytes(UTF_8),
        sequenceNr,
        timestamp,
        manifest.getBytes(UTF_8),
        writerUuid.getBytes(UTF_8),
        payload,
        metadata,
        RecordFormat.NO_BYTES);
  }

  /** Returns a copy with the given tags. */
  public EventRecord tagged(Collection<String> texts) {
    return new EventRecord(
        persistenceId,
        id,
        sequenceNr,
        timestamp,
        manifest,
        writerUuid,
        payload,
        metadata,
        Tags.encode(texts));
  }

  public List<String> tagTexts() {
    return Tags.decode(tags);
  }

  /**
   * Validates a persistence id. The empty id is reserved: when a damaged log lists the ids that may
   * have lost events, the empty id stands for all ids that the log does not know.
   *
   * @param utf8 the encoded id
   * @throws IllegalArgumentException if the id is empty, too long, or not valid Unicode
   */
  static void requireId(String persistenceId, byte[] utf8) {
    if (persistenceId.isEmpty()) {
      throw new IllegalArgumentException("the persistence id is empty");
    }
    requireText("persistence id", utf8);
    requireEncoded(persistenceId, utf8);
  }

  /** Rejects unpaired surrogates, which would not survive the round trip through UTF-8. */
  private static void requireEncoded(String text, byte[] utf8) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (!text.equals(new String(utf8, UTF_8))) {
          throw new IllegalArgumentException("the persistence id contains an unpaired surrogate");
        }
        return;
      }
    }
  }

  private static void requireText(String what, byte[] text) {
    if (text.length > MAX_TEXT_BYTES) {
      throw new IllegalArgumentException(
          "the " + what + " has " + text.length + " bytes, more than " + MAX_TEXT_BYTES);
    }
  }
}
