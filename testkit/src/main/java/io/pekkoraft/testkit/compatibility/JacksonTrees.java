package io.pekkoraft.testkit.compatibility;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.pekkoraft.testkit.compatibility.ShapeComparison.PathStep;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** Works on the JSON or CBOR that one of Pekko's Jackson serializers writes. */
final class JacksonTrees {
  /** The first element of an array that stands for a set, until it is sorted. */
  private static final String SET = "\0set";

  private final ObjectMapper mapper;
  private final ObjectReader reader;

  JacksonTrees(Serializer serializer) {
    try {
      mapper = (ObjectMapper) serializer.getClass().getMethod("objectMapper").invoke(serializer);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the test kit does not support this version of Pekko", e);
    }
    ObjectReader exact = mapper.reader().with(new JsonNodeFactory(true));
    reader =
        mapper.getFactory().canHandleBinaryNatively()
            ? exact
            : exact.with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
  }

  TypeShape shape(Class<?> type) {
    return JacksonShapes.of(mapper, type);
  }

  String text(byte[] payload) {
    return tree(payload).toString();
  }

  /** Serializes a value with its fields, keys and sets sorted, because their order can vary. */
  byte[] sorted(Object value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator generator = new SetMarker(mapper.createGenerator(out))) {
      mapper.writeValue(generator, value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    JsonNode tree = tree(out.toByteArray());
    sort(tree);
    return bytes(tree);
  }

  private static void sort(JsonNode node) {
    node.forEach(JacksonTrees::sort);
    if (node instanceof ObjectNode object) {
      Map<String, JsonNode> fields = new TreeMap<>();
      object.fieldNames().forEachRemaining(name -> fields.put(name, object.get(name)));
      object.removeAll().setAll(fields);
    } else if (node instanceof ArrayNode array && SET.equals(array.path(0).textValue())) {
      List<JsonNode> elements = new ArrayList<>();
      array.forEach(elements::add);
      elements.remove(0);
      elements.sort(Comparator.comparing(JsonNode::toString));
      array.removeAll().addAll(elements);
    }
  }

  private static final class SetMarker extends JsonGeneratorDelegate {
    SetMarker(JsonGenerator generator) {
      super(generator, false);
    }

    @Override
    public void writeStartArray(@Nullable Object value, int size) throws IOException {
      writeStartArray(value);
    }

    @Override
    public void writeStartArray(@Nullable Object value) throws IOException {
      super.writeStartArray(value);
      boolean isOrdered = value instanceof LinkedHashSet || value instanceof SortedSet;
      if ((value instanceof Set && !isOrdered) || value instanceof scala.collection.Set) {
        writeString(SET);
      }
    }
  }

  /** Returns whether the fields that both payloads have are equal. */
  boolean agree(byte[] one, byte[] other) {
    return agree(tree(one), tree(other));
  }

  private static boolean agree(JsonNode one, JsonNode other) {
    if (one.isObject() && other.isObject()) {
      List<String> names = new ArrayList<>();
      one.fieldNames().forEachRemaining(names::add);
      return names.stream()
          .filter(other::has)
          .allMatch(name -> agree(one.get(name), other.get(name)));
    }
    if (one.isArray() && other.isArray()) {
      // An added field can move an element of a sorted set.
      List<JsonNode> unmatched = new ArrayList<>();
      other.forEach(unmatched::add);
      for (JsonNode element : one) {
        unmatched.stream()
            .filter(it -> agree(element, it))
            .findFirst()
            .ifPresent(unmatched::remove);
      }
      return one.size() == other.size() && unmatched.isEmpty();
    }
    return one.equals(other);
  }

  /** Removes a field, wherever one of the paths leads to it. */
  byte[] without(byte[] payload, List<List<PathStep>> paths) {
    JsonNode tree = tree(payload);
    paths.forEach(path -> remove(tree, path));
    return bytes(tree);
  }

  private static void remove(JsonNode node, List<PathStep> path) {
    PathStep step = path.get(0);
    List<PathStep> rest = path.subList(1, path.size());
    if (rest.isEmpty()) {
      if (node instanceof ObjectNode object) {
        object.remove(step.part());
      }
    } else if (step.shape().isObject()) {
      remove(node.path(step.part()), rest);
    } else if (step.shape().isChoice()) {
      remove(subtype(node, step.part()), rest);
    } else {
      node.forEach(element -> remove(element, rest));
    }
  }

  /** Finds the object of a subtype, whose id is a property, or wraps it in an array or object. */
  private static JsonNode subtype(JsonNode node, String id) {
    for (JsonNode child : node) {
      if (id.equals(child.textValue())) {
        return node.isArray() ? node.path(1) : node;
      }
    }
    return node.path(id);
  }

  private JsonNode tree(byte[] payload) {
    try {
      return reader.readTree(payload);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] bytes(JsonNode tree) {
    try {
      return mapper.writeValueAsBytes(tree);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
