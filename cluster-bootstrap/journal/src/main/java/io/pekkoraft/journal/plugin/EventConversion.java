package io.pekkoraft.journal.plugin;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import scala.jdk.javaapi.CollectionConverters;

/** Converts Pekko's events to those of the journal and back. It applies no event adapters. */
public final class EventConversion {
  private final Payloads payloads;

  public EventConversion(ExtendedActorSystem system) {
    this.payloads = new Payloads(system);
  }

  /**
   * @param nowMillis the timestamp of an event that has none yet
   */
  public EntityEvent toStored(PersistentRepr event, long nowMillis) {
    Object payload = event.payload();
    List<String> tags = List.of();
    if (payload instanceof Tagged tagged) {
      payload = tagged.payload();
      tags = CollectionConverters.asJava(tagged.tags()).stream().sorted().toList();
    }
    return new EntityEvent(
        event.sequenceNr(),
        event.writerUuid(),
        event.manifest(),
        payloads.serialize(payload),
        payloads.serializeOptional(event.metadata()),
        tags,
        event.timestamp() == 0 ? nowMillis : event.timestamp());
  }

  /** The payload comes without its tags, as from any journal. */
  public PersistentRepr toPersistent(String persistenceId, EntityEvent stored) {
    PersistentRepr event =
        PersistentRepr.apply(
                payloads.deserialize(stored.payload()),
                stored.sequenceNr(),
                persistenceId,
                stored.adapterManifest(),
                false,
                ActorRef.noSender(),
                stored.writer())
            .withTimestamp(stored.timestamp());
    SerializedValue metadata = stored.metadata();
    return metadata == null ? event : event.withMetadata(payloads.deserialize(metadata));
  }
}
