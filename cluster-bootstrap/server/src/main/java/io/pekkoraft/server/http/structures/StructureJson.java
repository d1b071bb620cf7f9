package io.pekkoraft.server.http.structures;

import io.pekkoraft.server.http.keys.WriteLines;
import io.pekkoraft.server.http.request.Preconditions;
import io.pekkoraft.server.json.RequestJson;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Reads an atomic update of several keys of a map from JSON. */
public final class StructureJson {
  private static final byte[] NO_BYTES = {};

  /**
   * The maximum number of JSON values in a body. An update has up to 1,000 conditions and 1,000
   * changes, and each of them takes a few JSON values.
   */
  private static final int MAX_VALUES = 10_000;

  private StructureJson() {}

  /**
   * Parses a body such as {@code
   * {"if":[{"key":"a","revision":3}],"put":[{"key":"a","value":"x"}],"remove":["b"]}}.
   */
  public static Command.Update step(String prefix, ByteString body) {
    Map<String, @Nullable Object> json = RequestJson.object(body, MAX_VALUES);
    if (!Set.of("if", "put", "remove").containsAll(json.keySet())) {
      throw new IllegalArgumentException(
          "an update may have only the fields \"if\", \"put\" and \"remove\"");
    }
    List<Condition> conditions = new ArrayList<>();
    for (Map<?, ?> condition : objects(json, "if", List.of("key", "revision"))) {
      if (!(condition.get("revision") instanceof Long revision)) {
        throw new IllegalArgumentException(
            "a revision must be a whole number; 0 means that the key must be absent");
      }
      conditions.add(Preconditions.revision(prefix + text(condition, "key"), revision));
    }
    List<Change> changes = new ArrayList<>();
    for (Map<?, ?> put : objects(json, "put", List.of("key", "value", "base64", "ttl"))) {
      if (put.containsKey("value") && put.containsKey("base64")) {
        throw new IllegalArgumentException("give either \"value\" or \"base64\", not both");
      }
      byte[] value =
          put.containsKey("base64")
              ? Base64.getDecoder().decode(text(put, "base64"))
              : bytes(text(put, "value"));
      String timeToLive = put.containsKey("ttl") ? text(put, "ttl") : null;
      changes.add(MapRoute.put(prefix + text(put, "key"), value, timeToLive));
    }
    for (Object key : list(json, "remove")) {
      if (!(key instanceof String)) {
        throw new IllegalArgumentException("\"remove\" must be a list of strings");
      }
      changes.add(new Change(Change.Kind.REMOVE, prefix + key, NO_BYTES, 0, 0, false));
    }
    return new Command.Update(conditions, changes);
  }

  private static List<Map<?, ?>> objects(Map<String, ?> json, String name, List<String> keys) {
    List<Map<?, ?>> objects = new ArrayList<>();
    for (Object one : list(json, name)) {
      if (!(one instanceof Map<?, ?> object) || !keys.containsAll(object.keySet())) {
        throw new IllegalArgumentException(
            "\"" + name + "\" must be a list of objects with no fields other than " + keys);
      }
      objects.add(object);
    }
    return objects;
  }

  private static List<?> list(Map<String, ?> json, String name) {
    if (!json.containsKey(name)) {
      return List.of();
    }
    if (json.get(name) instanceof List<?> several) {
      return several;
    }
    throw new IllegalArgumentException("\"" + name + "\" must be a list: [...]");
  }

  private static String text(Map<?, ?> object, String name) {
    if (object.get(name) instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException("\"" + name + "\" is missing or is not a string");
  }

  private static byte[] bytes(String text) {
    try {
      return WriteLines.bytes(text);
    } catch (CharacterCodingException wrong) {
      throw new IllegalArgumentException("a value contains an unpaired surrogate", wrong);
    }
  }
}
