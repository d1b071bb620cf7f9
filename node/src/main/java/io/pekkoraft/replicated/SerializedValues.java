package io.pekkoraft.replicated;

import io.pekkoraft.api.Codec;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.values.ChangedValueException;
import io.pekkoraft.values.ChangesInPlace;
import io.pekkoraft.values.Remedies;
import io.pekkoraft.values.UnchangedValues;
import java.io.NotSerializableException;
import java.lang.reflect.Modifier;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.DisabledJavaSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;
import scala.Product;

/**
 * Writes and reads values with Pekko Serialization, and throws exceptions that say what to do if
 * that fails.
 */
final class SerializedValues {

  /**
   * A value cannot be written or read. The message is meant for the programmer, and can be shown
   * without further context.
   */
  static final class UnserializableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    UnserializableException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }

    /** Whether the value can be written and read, but comes back changed. */
    boolean isChange() {
      return getCause() instanceof ChangedValueException;
    }
  }

  private final Serialization serialization;
  private final Codec<Object> codec;

  SerializedValues(ActorSystem<?> system) {
    serialization = SerializationExtension.get(system);
    codec = Codec.serialization(system, Object.class);
  }

  Codec<Object> codec() {
    return codec;
  }

  /**
   * @param role names the value in error messages, such as "the command"
   */
  byte[] write(String role, Object value) {
    try {
      return codec.toBytes(value);
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      Class<?> type = value.getClass();
      throw new UnserializableException(
          isBound(type)
              ? "%s %s cannot be serialized: %s".formatted(role, type.getName(), e)
              : unbound(role, type),
          e);
    }
  }

  Object read(String role, byte[] bytes) {
    try {
      return codec.fromBytes(bytes);
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      throw new UnserializableException(role + " cannot be deserialized: " + e, e);
    }
  }

  /**
   * Serializes a query or a reply, which is not read back if its class is known to survive.
   *
   * @throws UnserializableException also if the value would arrive changed. An unreadable value is
   *     left to its receiver, which reports it
   */
  byte[] writeUnchanged(String role, Object value) {
    byte[] bytes = write(role, value);
    try {
      UnchangedValues.require(codec, value, bytes);
    } catch (ChangedValueException e) {
      throw changed(role, e);
    } catch (Throwable unreadable) {
      UserCode.rethrowIfFatal(unreadable);
    }
    return bytes;
  }

  /**
   * Serializes a command or an effect. It is always read back, because no member could pass over
   * it.
   *
   * @param hasHandler tests the copy, which may equal the command although it has another class
   */
  byte[] writeStored(String role, Object value, Predicate<Object> hasHandler) {
    return writeAndCompare(
        role,
        value,
        (copy, bytes) -> {
          if (!hasHandler.test(copy)) {
            throw new ClassCastException("it comes back as a " + copy.getClass().getName());
          }
          UnchangedValues.requireSame(codec, value, copy);
        });
  }

  /** Serializes a state, and checks that its copy can replace it. */
  byte[] writeState(String role, Object state, ChangesInPlace changes) {
    return writeAndCompare(
        role,
        state,
        (copy, bytes) -> {
          Set<String> lost = UnchangedValues.requireSameState(state, copy, changes);
          if (!lost.isEmpty() && hasOtherGetters(state, bytes, copy)) {
            throw new ChangedValueException(
                state.getClass(),
                Set.of(
                    ("a getter of its copy returns something else, perhaps for lack of %s. %s. Then"
                            + " mark the getter with @JsonIgnore")
                        .formatted(String.join(", ", lost), Remedies.CACHE)));
          }
        });
  }

  /**
   * Returns whether the getters of a copy return other values, which shows in what Jackson writes.
   * Nothing follows if the state itself is written differently each time, as with a getter that
   * reads a clock.
   */
  private boolean hasOtherGetters(Object state, byte[] bytes, Object copy) {
    if (!serialization.findSerializerFor(state).getClass().getName().contains(".jackson")) {
      return false;
    }
    long written = SerializedBytes.ofContent(bytes);
    OptionalLong ofCopy =
        UserCode.call(
            () -> OptionalLong.of(SerializedBytes.ofContent(codec.toBytes(copy))),
            thrown -> OptionalLong.empty());
    return !ofCopy.equals(OptionalLong.of(written))
        && SerializedBytes.ofContent(codec.toBytes(state)) == written;
  }

  private byte[] writeAndCompare(String role, Object value, BiConsumer<Object, byte[]> comparison) {
    byte[] bytes = write(role, value);
    try {
      comparison.accept(codec.fromBytes(bytes), bytes);
      return bytes;
    } catch (ChangedValueException e) {
      throw changed(role, e);
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      String remedy =
          value instanceof Product
              ? "use a top-level case class or case object instead of a Scala enum"
              : "make it a record or give it a @JsonCreator";
      throw new UnserializableException(
          ("%s %s can be serialized, but not read back. With Jackson, %s, and use strings as the"
                  + " keys of maps. The serializer says: %s")
              .formatted(role, value.getClass().getName(), remedy, e),
          e);
    }
  }

  private static UnserializableException changed(String role, ChangedValueException e) {
    return new UnserializableException(role + " " + e.getMessage(), e);
  }

  /** Serializes the empty state. A member starts from a copy, so that no two share an object. */
  byte[] writeEmptyState(String group, Object empty) {
    String role = "'" + group + "' cannot start: the state";
    try {
      return writeState(role, empty, new ChangesInPlace());
    } catch (UnserializableException e) {
      throw e.isChange()
          ? new UnserializableException(
              e.getMessage()
                  + ". But if the group already has data, its log was applied to that copy. Then"
                  + " change only the empty state, to what comes back, so that its results stay",
              e)
          : e;
    }
  }

  /**
   * Throws if a final class has no serializer. Other types are not checked, because their
   * subclasses may have serializers.
   */
  void requireSerializer(String role, Class<?> type) {
    if (Modifier.isFinal(type.getModifiers()) && !isBound(type)) {
      throw new IllegalArgumentException(unbound(role, type));
    }
  }

  private boolean isBound(Class<?> type) {
    try {
      return !(serialization.serializerFor(type) instanceof DisabledJavaSerializer);
    } catch (NotSerializableException unbound) {
      return false;
    }
  }

  private static String unbound(String role, Class<?> type) {
    boolean isOfLibrary = type.getName().startsWith("java.") || type.getName().startsWith("scala.");
    return "%s %s has no serializer. %s in pekko.actor.serialization-bindings."
        .formatted(
            role,
            type.getName(),
            isOfLibrary
                ? "Wrap it in a class of your own, and bind that class"
                : "Bind it, or an interface that it implements,");
  }
}
