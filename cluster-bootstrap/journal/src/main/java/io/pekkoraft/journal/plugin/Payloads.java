package io.pekkoraft.journal.plugin;

import io.pekkoraft.journal.protocol.SerializedValue;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * Serializes with the serializers that the application has configured. The methods throw whatever a
 * serializer throws, including checked exceptions.
 */
public final class Payloads {
  private final Serialization serialization;

  public Payloads(ExtendedActorSystem system) {
    this.serialization = SerializationExtension.get(system);
  }

  public SerializedValue serialize(Object object) {
    Serializer serializer = serialization.findSerializerFor(object);
    return new SerializedValue(
        serializer.identifier(),
        Serializers.manifestFor(serializer, object),
        serialization.serialize(object).get());
  }

  public Object deserialize(SerializedValue value) {
    return serialization.deserialize(value.bytes(), value.serializerId(), value.manifest()).get();
  }

  public @Nullable SerializedValue serializeOptional(Option<Object> object) {
    return object.isDefined() ? serialize(object.get()) : null;
  }

  public Option<Object> deserializeOptional(@Nullable SerializedValue value) {
    return value == null ? Option.empty() : Option.apply(deserialize(value));
  }

  /** Returns the bytes that today's serializer writes for a stored value. */
  public SerializedValue rewrite(SerializedValue value) {
    return serialize(deserialize(value));
  }
}
