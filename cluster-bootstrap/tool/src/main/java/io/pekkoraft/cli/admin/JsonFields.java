package io.pekkoraft.cli.admin;

import io.pekkoraft.admin.json.Json;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a JSON object that a node has sent. A missing field reads as empty, zero or false, since
 * nodes of other versions have other fields.
 */
public final class JsonFields {
  private final Map<?, ?> values;

  JsonFields(Map<?, ?> values) {
    this.values = values;
  }

  /** Parses a JSON object. If the text is not a JSON object, the result has no fields. */
  public static JsonFields parse(String json) {
    try {
      return of(Json.parse(json));
    } catch (IllegalArgumentException notJson) {
      return of(null);
    }
  }

  private static JsonFields of(@Nullable Object value) {
    return new JsonFields(value instanceof Map<?, ?> map ? map : Map.of());
  }

  public boolean has(String name) {
    return values.get(name) != null;
  }

  /**
   * @throws RequestFailedException if the field is missing, which means that the sender is not a
   *     pekko-raft node
   */
  public JsonFields require(String name) {
    if (!has(name)) {
      throw RequestFailedException.refused("NoNode", "no node of pekko-raft answers there");
    }
    return this;
  }

  public String text(String name) {
    return values.get(name) instanceof String text ? text : "";
  }

  public long number(String name) {
    return values.get(name) instanceof Number number ? number.longValue() : 0;
  }

  double decimal(String name) {
    return values.get(name) instanceof Number number ? number.doubleValue() : 0;
  }

  public boolean flag(String name) {
    return Boolean.TRUE.equals(values.get(name));
  }

  JsonFields object(String name) {
    return of(values.get(name));
  }

  public <T> List<T> objects(String name, Function<JsonFields, T> reader) {
    return list(name).stream().map(JsonFields::of).map(reader).toList();
  }

  public List<String> texts(String name) {
    return list(name).stream().map(String::valueOf).toList();
  }

  private List<?> list(String name) {
    return values.get(name) instanceof List<?> list ? list : List.of();
  }
}
