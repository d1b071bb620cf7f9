package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.SerializedValue;
import org.jspecify.annotations.Nullable;
import scala.Option;

/** Blocking calls to the application's serializers. Failures include the persistence id. */
record BlockingPayloads(Payloads payloads) {
  SerializedValue serialize(String id, Object object) {
    return Blocking.await("serialize a value of '" + id + "'", payloads.serialize(object));
  }

  Object deserialize(String id, SerializedValue value) {
    return Blocking.await("deserialize a value of '" + id + "'", payloads.deserialize(value));
  }

  @Nullable SerializedValue serializeOptional(String id, Option<Object> object) {
    return object.isDefined() ? serialize(id, object.get()) : null;
  }

  Option<Object> deserializeOptional(String id, @Nullable SerializedValue value) {
    return value == null ? Option.empty() : Option.apply(deserialize(id, value));
  }

  /** Serializes a stored value again with the current serializer. */
  SerializedValue rewrite(String id, SerializedValue value) {
    return serialize(id, deserialize(id, value));
  }
}
