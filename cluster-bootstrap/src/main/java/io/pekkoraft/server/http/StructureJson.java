package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Steps over several keys, and keys, as JSON. */
final class StructureJson {
  private static final byte[] NO_BYTES = {};

  private static final ConfigParseOptions JSON =
      ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON);

  private StructureJson() {}

  /** {@code {"if":[{"key":"a","revision":3}],"put":[{"key":"a","value":"x"}],"remove":["b"]}}. */
  static Command.Update step(String prefix, byte[] body) {
    Map<String, Object> json;
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
      json = ConfigFactory.parseString(text, JSON).root().unwrapped();
    } catch (CharacterCodingException wrong) {
      throw new IllegalArgumentException("a step is text in UTF-8", wrong);
    } catch (ConfigException wrong) {
      throw new IllegalArgumentException("no JSON object: " + wrong.getMessage(), wrong);
    }
    if (!Set.of("if", "put", "remove").containsAll(json.keySet())) {
      throw new IllegalArgumentException("a step has \"if\", \"put\" and \"remove\"");
    }
    List<Condition> conditions = new ArrayList<>();
    for (Map<?, ?> condition : objects(json, "if", List.of("key", "revision"))) {
      Object revision = condition.get("revision");
      if (!(revision instanceof Integer || revision instanceof Long)) {
        throw new IllegalArgumentException("a revision is a whole number; 0: the key is absent");
      }
      conditions.add(
          MapRoute.revision(prefix + text(condition, "key"), ((Number) revision).longValue()));
    }
    List<Change> changes = new ArrayList<>();
    for (Map<?, ?> put : objects(json, "put", List.of("key", "value", "base64", "ttl"))) {
      if (put.containsKey("value") && put.containsKey("base64")) {
        throw new IllegalArgumentException("\"base64\" stands in place of \"value\"");
      }
      byte[] value =
          put.containsKey("base64")
              ? Base64.getDecoder().decode(text(put, "base64"))
              : text(put, "value").getBytes(UTF_8);
      String timeToLive = put.containsKey("ttl") ? text(put, "ttl") : null;
      changes.add(MapRoute.put(prefix + text(put, "key"), value, timeToLive));
    }
    for (Object key : list(json, "remove")) {
      if (!(key instanceof String)) {
        throw new IllegalArgumentException("\"remove\" is a list of keys, each a text");
      }
      changes.add(new Change(Change.Kind.REMOVE, prefix + key, NO_BYTES, 0, 0, false));
    }
    return new Command.Update(conditions, changes);
  }

  private static List<Map<?, ?>> objects(Map<String, Object> json, String name, List<String> keys) {
    List<Map<?, ?>> objects = new ArrayList<>();
    for (Object one : list(json, name)) {
      if (!(one instanceof Map<?, ?> object) || !keys.containsAll(object.keySet())) {
        throw new IllegalArgumentException("\"" + name + "\" has objects with some of " + keys);
      }
      objects.add(object);
    }
    return objects;
  }

  private static List<?> list(Map<String, Object> json, String name) {
    if (json.getOrDefault(name, List.of()) instanceof List<?> several) {
      return several;
    }
    throw new IllegalArgumentException("\"" + name + "\" is a list: [...]");
  }

  private static String text(Map<?, ?> object, String name) {
    if (object.get(name) instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException("\"" + name + "\" is missing, or no text");
  }

  /** A value that is no text is in Base64; null if the key is gone. */
  static Map<String, @Nullable Object> object(String prefix, Item item) {
    Map<String, @Nullable Object> object = new LinkedHashMap<>();
    object.put("key", item.key().substring(prefix.length()));
    object.put("revision", item.revision());
    byte[] value = item.value();
    if (value == null) {
      object.put("value", null);
      return object;
    }
    try {
      object.put("value", UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString());
    } catch (CharacterCodingException noText) {
      object.put("base64", Base64.getEncoder().encodeToString(value));
    }
    return object;
  }
}
