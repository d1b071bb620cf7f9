package io.pekkoraft.persistence.wal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.layout.Pieces;
import io.pekkoraft.layout.PiecesSerializer;
import io.pekkoraft.persistence.wal.format.EventRecord;
import io.pekkoraft.persistence.wal.format.Payload;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * Converts between Pekko's events and log records, using the application's serializers. Tags are
 * stored in the record but removed on replay, as in other Pekko journals.
 */
final class EventSerialization {
  private final Serialization serialization;

  EventSerialization(ExtendedActorSystem system) {
    this.serialization = SerializationExtension.get(system);
  }

  /**
   * Serializes an event. The serializer's exceptions propagate, so that the caller can reject the
   * event.
   */
  EventRecord toRecord(PersistentRepr event) {
    Object payload = event.payload();
    if (payload instanceof Tagged tagged) {
      EventRecord untagged = toRecord(event.withPayload(tagged.payload()));
      return untagged.tagged(CollectionConverters.asJava(tagged.tags()));
    }
    Optional<Object> metadata = OptionConverters.toJava(event.metadata());
    return EventRecord.of(
        event.persistenceId(),
        event.sequenceNr(),
        event.timestamp(),
        event.manifest(),
        event.writerUuid(),
        serialize(payload),
        metadata.map(this::serialize).orElse(null));
  }

  private Payload serialize(Object object) {
    Serializer serializer = serialization.findSerializerFor(object);
    Pieces content =
        serializer instanceof PiecesSerializer ours
            ? ours.toPieces(object)
            : Pieces.of(serialization.serialize(object).get());
    String manifest = Serializers.manifestFor(serializer, object);
    return new Payload(serializer.identifier(), manifest.getBytes(UTF_8), content);
  }

  PersistentRepr fromRecord(EventRecord record) {
    PersistentRepr event =
        PersistentRepr.apply(
                deserialize(record.payload()),
                record.sequenceNr(),
                record.persistenceId(),
                new String(record.manifest(), UTF_8),
                false,
                ActorRef.noSender(),
                new String(record.writerUuid(), UTF_8))
            .withTimestamp(record.timestamp());
    @Nullable Payload metadata = record.metadata();
    return metadata == null ? event : event.withMetadata(deserialize(metadata));
  }

  private Object deserialize(Payload payload) {
    return serialization
        .deserialize(payload.bytes(), payload.serializerId(), payload.manifestText())
        .get();
  }
}
