package io.pekkoraft.testkit.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.esotericsoftware.kryo.kryo5.io.Input;
import io.pekkoraft.api.Codec;
import io.pekkoraft.testkit.compatibility.ShapeComparison.Addition;
import io.pekkoraft.testkit.workload.BytesText;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * Writes, reads and compares values with the application's serializers. It looks into those that
 * Jackson writes, and loads no class of Jackson for the others.
 */
final class StoredValues implements ValueLines {
  private static final String JACKSON = "org.apache.pekko.serialization.jackson.";

  private static final String UNREADABLE = "a value that cannot be read";

  /** The ids of {@code jackson-json} and {@code jackson-cbor}, which always come together. */
  private static final Set<Integer> BUILT_IN = Set.of(31, 33);

  private final Serialization serialization;
  private final Codec<Object> codec;
  private final Map<Integer, JacksonTrees> jacksons = new HashMap<>();
  private final Function<Class<?>, TypeShape> shapes = shapes(Format.PRESENT);

  /** The layout of {@link Codec#serialization}. */
  private static final class Stored {
    final byte[] bytes;
    final int serializer;
    final String manifest;
    final int start;

    Stored(byte[] bytes) {
      Input input = new Input(bytes);
      this.bytes = bytes;
      serializer = input.readInt();
      manifest = new String(input.readBytes(input.readVarInt(true)), UTF_8);
      start = input.position();
    }

    byte[] payload() {
      return Arrays.copyOfRange(bytes, start, bytes.length);
    }

    byte[] with(byte[] payload) {
      return ByteBuffer.allocate(start + payload.length).put(bytes, 0, start).put(payload).array();
    }
  }

  StoredValues(ActorSystem<?> system) {
    serialization = SerializationExtension.get(system);
    codec = Codec.serialization(system, Object.class);
  }

  private @Nullable JacksonTrees jacksonFor(Class<?> type) {
    try {
      return jacksonOf(serialization.serializerFor(type));
    } catch (NotSerializableException unbound) {
      return null;
    }
  }

  private @Nullable JacksonTrees jacksonOf(Stored stored) {
    Option<Serializer> serializer = serialization.serializerByIdentity().get(stored.serializer);
    return serializer.isDefined() ? jacksonOf(serializer.get()) : null;
  }

  private @Nullable JacksonTrees jacksonOf(Serializer serializer) {
    return serializer.getClass().getName().startsWith(JACKSON)
        ? jacksons.computeIfAbsent(serializer.identifier(), id -> new JacksonTrees(serializer))
        : null;
  }

  /**
   * Serializes a value. With Jackson, equal values get the same bytes in every JVM. A value keeps
   * the order of its fields and sets if it needs that order to be read: with
   * {@code @JsonIdentityInfo}, the first occurrence of an object holds its content.
   */
  RecordedValue write(Object value) {
    // Pekko wraps the bytes of an Optional's value, so its maps are sorted by a round trip.
    Object sorted = value instanceof Optional<?> maybe ? maybe.map(it -> read(write(it))) : value;
    Stored stored = new Stored(codec.toBytes(sorted));
    JacksonTrees jackson = jacksonFor(value.getClass());
    if (jackson == null) {
      return RecordedValue.of(stored.bytes);
    }
    RecordedValue inOrder = RecordedValue.of(stored.with(inSystem(() -> jackson.sorted(value))));
    return tryRead(inOrder).isPresent()
        ? inOrder
        : RecordedValue.of(stored.with(inSystem(() -> jackson.withSortedMaps(value))));
  }

  /** Jackson needs the actor system to write an {@code ActorRef}. */
  private byte[] inSystem(Supplier<byte[]> writer) {
    return Serialization$.MODULE$.withTransportInformation(serialization.system(), writer::get);
  }

  /** Shows what Jackson has written even if this build cannot read it. */
  @Override
  public String text(RecordedValue recorded) {
    Stored stored = new Stored(recorded.bytes());
    JacksonTrees jackson = jacksonOf(stored);
    if (jackson != null) {
      try {
        String className = stored.manifest.replaceAll("#\\d+$", ""); // the version of a migration
        return StoredType.simpleName(className) + " " + jackson.text(stored.payload());
      } catch (UncheckedIOException compressed) {
        return UNREADABLE;
      }
    }
    // Any other toString may show an identity hash code, or the order of a set.
    return switch (tryRead(recorded).orElse(null)) {
      case null -> UNREADABLE;
      case Optional<?> maybe -> "Optional " + maybe.map(it -> text(write(it))).orElse("empty");
      case Number number -> number.toString();
      case Boolean flag -> flag.toString();
      case Done _ -> "Done";
      case String string -> '"' + string + '"';
      case byte[] bytes -> BytesText.of(bytes);
      case Object other ->
          StoredType.simpleName(DeclaredClasses.of(other).getName())
              + " "
              + BytesText.of(stored.payload());
    };
  }

  @Override
  public List<String> changes(RecordedValue before, RecordedValue now) {
    Stored one = new Stored(before.bytes());
    Stored other = new Stored(now.bytes());
    JacksonTrees jackson = jacksonOf(other);
    return jackson != null
            && one.serializer == other.serializer
            && one.manifest.equals(other.manifest)
        ? jackson.changes(one.payload(), other.payload())
        : ValueLines.super.changes(before, now);
  }

  Object read(RecordedValue value) {
    return codec.fromBytes(value.bytes());
  }

  Optional<Object> tryRead(RecordedValue value) {
    try {
      return Optional.of(read(value));
    } catch (Exception unreadable) { // Scala throws checked exceptions without declaring them
      return Optional.empty();
    }
  }

  /** Reads the values that can be read, and unwraps each {@code Optional}. */
  Stream<Object> contents(Stream<RecordedValue> values) {
    return values
        .distinct()
        .flatMap(value -> tryRead(value).stream())
        .flatMap(value -> value instanceof Optional<?> maybe ? maybe.stream() : Stream.of(value));
  }

  /** Returns a function whose shapes share the types that they contain. */
  Function<Class<?>, TypeShape> shapes(Format format) {
    Map<JacksonTrees, JacksonShapes> finders = new HashMap<>();
    return type -> {
      JacksonTrees jackson = jacksonFor(type);
      if (jackson != null) {
        return finders.computeIfAbsent(jackson, it -> it.shapes(format)).of(type);
      }
      TypeShape shape =
          TypeShape.of(type.getName().startsWith("java.lang.") ? "value" : TypeShape.UNKNOWN);
      return DeclaredClasses.isPlainValue(type) ? shape : shape.unseen("Jackson does not write it");
    };
  }

  /**
   * Another serializer than Jackson may write equal sets in different orders. Its values are the
   * same if they have the same bytes in any order, and are then equal or written alike.
   */
  boolean areSame(RecordedValue one, RecordedValue other) {
    if (one.equals(other)) {
      return true;
    }
    byte[] bytes = one.bytes();
    byte[] otherBytes = other.bytes();
    Arrays.sort(bytes);
    Arrays.sort(otherBytes);
    Object value = Arrays.equals(bytes, otherBytes) ? tryRead(one).orElse(null) : null;
    if (value == null || jacksonFor(value.getClass()) != null) {
      return false;
    }
    Object otherValue = tryRead(other).orElse(null);
    if (value instanceof Optional<?> maybe && otherValue instanceof Optional<?> otherMaybe) {
      return maybe.isPresent()
          && otherMaybe.isPresent()
          && areSame(write(maybe.get()), write(otherMaybe.get()));
    }
    return otherValue != null
        && (Objects.deepEquals(value, otherValue) || write(value).equals(write(otherValue)));
  }

  /**
   * Returns whether this build writes a value as the recorded one did. It ignores added and removed
   * fields.
   *
   * @param value what this build reads from {@code recorded}
   */
  boolean isWrittenAlike(RecordedValue recorded, Object value) {
    RecordedValue rewritten = write(value);
    JacksonTrees jackson = jacksonFor(value.getClass());
    if (jackson == null) {
      return areSame(recorded, rewritten);
    }
    Stored before = new Stored(recorded.bytes());
    Stored now = new Stored(rewritten.bytes());
    return before.manifest.equals(now.manifest)
        && (before.serializer == now.serializer
            ? jackson.agree(before.payload(), now.payload(), shapes.apply(value.getClass()))
            : BUILT_IN.contains(before.serializer) && BUILT_IN.contains(now.serializer));
  }

  /**
   * Returns whether this build writes a value with the recorded elements in another order.
   *
   * @param value what this build reads from {@code recorded}
   */
  boolean isReordered(RecordedValue recorded, Object value) {
    JacksonTrees jackson = jacksonFor(value.getClass());
    Stored before = new Stored(recorded.bytes());
    Stored now = new Stored(write(value).bytes());
    return jackson != null
        && before.serializer == now.serializer
        && jackson.isReordered(before.payload(), now.payload(), shapes.apply(value.getClass()));
  }

  /** Returns the value as code reads it that does not know the field. */
  RecordedValue without(Object value, TypeShape shape, Addition field) {
    JacksonTrees jackson = Objects.requireNonNull(jacksonFor(value.getClass()));
    Stored stored = new Stored(write(value).bytes());
    return write(codec.fromBytes(stored.with(jackson.without(stored.payload(), shape, field))));
  }

  /** Returns whether the value has the constant or subtype, or needs the field to stay the same. */
  boolean uses(Object value, TypeShape shape, Addition addition) {
    RecordedValue whole = write(value);
    if (!addition.isField()) {
      return Objects.requireNonNull(jacksonFor(value.getClass()))
          .contains(new Stored(whole.bytes()).payload(), shape, addition);
    }
    try {
      return !whole.equals(without(value, shape, addition));
    } catch (Exception isRequired) { // Scala throws checked exceptions without declaring them
      return true;
    }
  }
}
