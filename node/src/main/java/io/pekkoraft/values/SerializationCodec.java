package io.pekkoraft.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.api.Codec;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;
import java.io.NotSerializableException;
import java.lang.reflect.Modifier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.DisabledJavaSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A codec that uses Pekko Serialization. The layout is the serializer's id (4 bytes,
 * little-endian), the manifest (text), and the serialized value.
 *
 * <p>{@link #toBytes} does not apply {@link UnchangedValues}, because a state machine may call it
 * while it applies a command, where an exception would stop the member.
 */
public final class SerializationCodec<T> implements Codec<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Codec.class);
  private static final String MANIFEST = "manifest";
  private static final String PEKKO = "org.apache.pekko.";

  private final Serialization serialization;
  private final Class<T> type;
  private final UnchangedValues unchanged = new UnchangedValues(this::hasTrustedSerializer);

  public SerializationCodec(ActorSystem<?> system, Class<T> type) {
    this.serialization = SerializationExtension.get(system);
    this.type = type;
    if (isConcrete() && !isBound()) {
      // This is only a warning, because the application might use only subclasses, or might never
      // write a value of this type.
      LOG.warn(
          "{} has no serializer, so a value of exactly this class cannot be written. Bind it, or an"
              + " interface that it implements, in pekko.actor.serialization-bindings.",
          type.getName());
    }
  }

  private boolean isConcrete() {
    return !Modifier.isAbstract(type.getModifiers()) && type != Object.class && type != Void.class;
  }

  private boolean isBound() {
    try {
      return serialization.bindings().exists(binding -> type.isAssignableFrom(binding._1()))
          || !(serialization.serializerFor(type) instanceof DisabledJavaSerializer);
    } catch (NotSerializableException unbound) {
      return false;
    }
  }

  /** Pekko's own serializer of texts replaces half of a surrogate pair. */
  private boolean hasTrustedSerializer(Object value) {
    return !(value instanceof String)
        && serialization.findSerializerFor(value).getClass().getName().startsWith(PEKKO);
  }

  UnchangedValues unchanged() {
    return unchanged;
  }

  @Override
  public byte[] toBytes(T value) {
    Serializer serializer = serialization.findSerializerFor(value);
    byte[] manifest = Serializers.manifestFor(serializer, value).getBytes(UTF_8);
    byte[] written = LargeStack.call(() -> serialization.serialize(value).get());
    int header = Integer.BYTES + Output.varIntLength(manifest.length, true) + manifest.length;
    byte[] bytes = new byte[header + written.length];
    Output output = new Output(bytes);
    output.writeInt(serializer.identifier());
    Fields.writeBytes(output, MANIFEST, manifest, Limits.MAX_REASON_BYTES);
    output.writeBytes(written);
    return bytes;
  }

  @Override
  public T fromBytes(byte[] bytes) {
    Input input = new Input(bytes);
    int serializer = input.readInt();
    String manifest = Fields.readText(input, MANIFEST, Limits.MAX_REASON_BYTES);
    byte[] written = input.readBytes(Fields.remaining(input));
    Object value =
        LargeStack.call(() -> serialization.deserialize(written, serializer, manifest).get());
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException(
          "expected a "
              + type.getName()
              + ", found "
              + (value == null ? "null" : "a " + value.getClass().getName()));
    }
    return type.cast(value);
  }
}
