package io.pekkoraft.cli.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.cli.admin.JsonFields;
import io.pekkoraft.log.Printable;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value.
 *
 * @param value null if the key was deleted
 * @param revision the key's revision; 0 for a key under {@code /kv}, because only the keys of a map
 *     have revisions
 */
@SuppressWarnings("ArrayRecordComponent") // printed, not compared
record Entry(String key, byte @Nullable [] value, long revision) {

  static Entry of(JsonFields json) {
    byte[] value =
        json.has("base64")
            ? Base64.getDecoder().decode(json.text("base64"))
            : json.has("value") ? json.text("value").getBytes(UTF_8) : null;
    return new Entry(json.text("key"), value, json.number("revision"));
  }

  /** Returns the JSON fields, in the format of the {@code /map} routes. */
  Map<String, @Nullable Object> json() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("key", key);
    if (revision != 0) {
      json.put("revision", revision);
    }
    String text = text();
    if (value != null && text == null) {
      json.put("base64", Base64.getEncoder().encodeToString(value));
    } else {
      json.put("value", text);
    }
    return json;
  }

  String keyOnOneLine() {
    return onOneLine(key);
  }

  /** Returns the key, a tab and the value. */
  String onOneLine() {
    String text = text();
    return keyOnOneLine()
        + '\t'
        + (text == null ? "(" + Objects.requireNonNull(value).length + " bytes)" : onOneLine(text));
  }

  /**
   * Quotes text that contains control characters, because they could break the line or be
   * interpreted by a terminal.
   */
  private static String onOneLine(String text) {
    return text.startsWith("\"") || text.contains("\t") || !Printable.of(text).equals(text)
        ? Json.render(text)
        : text;
  }

  private @Nullable String text() {
    try {
      return value == null ? null : UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString();
    } catch (CharacterCodingException binary) {
      return null;
    }
  }
}
