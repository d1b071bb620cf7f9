package io.pekkoraft.testkit.compatibility;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.pekkoraft.testkit.compatibility.ShapeComparison.Addition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** Works on the JSON or CBOR that one of Pekko's Jackson serializers writes. */
final class JacksonTrees {
  /** The first element of an array that stands for a set, until it is sorted. */
  private static final String SET = "\0set";

  private static final Comparator<JsonNode> BY_TEXT = Comparator.comparing(JsonNode::toString);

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

  JacksonShapes shapes(Format format) {
    return new JacksonShapes(mapper, format);
  }

  List<String> changes(byte[] before, byte[] now) {
    return TreeChanges.between(tree(before), tree(now));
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

  /** Sorts the maps before they are written, and leaves all else in its order. */
  byte[] withSortedMaps(Object value) {
    try {
      return mapper
          .writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .without(SerializationFeature.FAIL_ON_ORDER_MAP_BY_INCOMPARABLE_KEY)
          .writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
      elements.sort(BY_TEXT);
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

  /**
   * Returns whether the fields that both payloads have are equal, and the second one omits only
   * fields of the shape whose values a reader supplies by itself. Arrays may have any order.
   */
  boolean agree(byte[] one, byte[] other, TypeShape shape) {
    return agree(tree(one), tree(other), shape, false);
  }

  /** Returns whether the payloads {@link #agree} only if the order of a list is ignored. */
  boolean isReordered(byte[] one, byte[] other, TypeShape shape) {
    return agree(one, other, shape) && !agree(tree(one), tree(other), shape, true);
  }

  private static boolean agree(JsonNode one, JsonNode other, TypeShape whole, boolean inOrder) {
    if (one.isObject() && other.isObject()) {
      return names(one).stream()
          .allMatch(name ->
              other.has(name)
                  ? agree(one.get(name), other.get(name), whole, inOrder)
                  : isDefault(one.get(name)) || !whole.hasField(name));
    }
    if (one.isArray() && other.isArray()) {
      // Sorted arrays may be sets, in which an added field can move an element.
      if (inOrder && !(isSorted(one) && isSorted(other))) {
        return one.size() == other.size()
            && IntStream.range(0, one.size())
                .allMatch(i -> agree(one.get(i), other.get(i), whole, true));
      }
      List<JsonNode> unmatched = new ArrayList<>();
      other.forEach(unmatched::add);
      for (JsonNode element : one) {
        unmatched.stream()
            .filter(it -> agree(element, it, whole, inOrder))
            .findFirst()
            .ifPresent(unmatched::remove);
      }
      return one.size() == other.size() && unmatched.isEmpty();
    }
    return one.equals(other) || isSameTimeInUtc(one, other);
  }

  private static boolean isSorted(JsonNode array) {
    return IntStream.range(1, array.size())
        .allMatch(i -> BY_TEXT.compare(array.get(i - 1), array.get(i)) <= 0);
  }

  /** Jackson reads a time with an offset as UTC, and so writes it back differently. */
  private static boolean isSameTimeInUtc(JsonNode one, JsonNode other) {
    try {
      return OffsetDateTime.parse(one.asText())
          .withOffsetSameInstant(ZoneOffset.UTC)
          .equals(OffsetDateTime.parse(other.asText()));
    } catch (DateTimeParseException notTimes) {
      return false;
    }
  }

  private static boolean isDefault(JsonNode node) {
    return node.isNull() || ((node.isNumber() || node.isBoolean()) && node.asDouble() == 0);
  }

  private static List<String> names(JsonNode object) {
    List<String> names = new ArrayList<>();
    object.fieldNames().forEachRemaining(names::add);
    return names;
  }

  /** Removes an added field from all objects of its class. */
  byte[] without(byte[] payload, TypeShape shape, Addition field) {
    JsonNode tree = tree(payload);
    for (Place place : placesOf(field, tree, shape)) {
      if (place.node() instanceof ObjectNode object) {
        object.remove(field.part());
      }
    }
    return bytes(tree);
  }

  /** Returns whether the payload has an added constant or subtype. */
  boolean contains(byte[] payload, TypeShape shape, Addition choice) {
    return placesOf(choice, tree(payload), shape).stream()
        .anyMatch(place -> !place.contentsOf(choice.part()).isEmpty());
  }

  private static List<Place> placesOf(Addition addition, JsonNode tree, TypeShape shape) {
    return new Place(tree, shape)
        .withInnerPlaces()
        .filter(place -> place.shape().className().equals(addition.owner()))
        .toList();
  }

  /** A node of a tree, with its shape in the present build. */
  private record Place(JsonNode node, TypeShape shape) {

    Stream<Place> withInnerPlaces() {
      List<Place> inner = new ArrayList<>();
      shape
          .parts()
          .forEach((name, part) -> contentsOf(name).forEach(it -> inner.add(new Place(it, part))));
      return Stream.concat(Stream.of(this), inner.stream().flatMap(Place::withInnerPlaces));
    }

    List<JsonNode> contentsOf(String part) {
      List<JsonNode> found = new ArrayList<>();
      if (part.equals(TypeShape.OTHER_FIELDS) && node instanceof ObjectNode object) {
        found.add(object.objectNode().<ObjectNode>setAll(object).remove(shape.parts().keySet()));
      } else if (shape.isObject()) {
        found.add(node.path(part));
      } else if (shape.kind().equals(TypeShape.ENUM)) {
        if (part.equals(node.textValue()) || part.endsWith("=" + node)) {
          found.add(node);
        }
      } else if (shape.isChoice()) {
        found.add(subtype(part));
      } else if (part.equals(TypeShape.KEY)) {
        names(node).forEach(key -> found.add(JsonNodeFactory.instance.textNode(key)));
      } else {
        node.forEach(found::add);
      }
      found.removeIf(JsonNode::isMissingNode);
      return found;
    }

    /** The id of a subtype is a property of its object, or wraps it in an array or an object. */
    private JsonNode subtype(String id) {
      if (node.isArray() && id.equals(node.path(0).textValue())) {
        return node.path(1);
      }
      JsonNode property = node.path(shape.kind().substring(TypeShape.ONE_OF.length()));
      if (property.isMissingNode()) {
        return node.path(id);
      }
      return id.equals(property.textValue()) ? node : MissingNode.getInstance();
    }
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
