package io.pekkoraft.journal.plugin;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Converts between Pekko's events and stored events, without applying event adapters. The returned
 * futures complete or fail as described in {@link Payloads}.
 */
public final class EventConversion {
  private final Payloads payloads;

  public EventConversion(ExtendedActorSystem system) {
    this.payloads = new Payloads(system);
  }

  /**
   * @param nowMillis the timestamp to store if the event has none yet
   */
  public CompletableFuture<EntityEvent> toStored(PersistentRepr event, long nowMillis) {
    Object payload = event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload();
    return payloads
        .serialize(payload)
        .thenCombine(
            payloads.serializeOptional(event.metadata()),
            (bytes, metadata) ->
                new EntityEvent(
                    event.sequenceNr(),
                    event.writerUuid(),
                    event.manifest(),
                    bytes,
                    metadata,
                    tagsOf(event),
                    event.timestamp() == 0 ? nowMillis : event.timestamp()));
  }

  private static List<String> tagsOf(PersistentRepr event) {
    return event.payload() instanceof Tagged tagged
        ? CollectionConverters.asJava(tagged.tags()).stream().sorted().toList()
        : List.of();
  }

  /**
   * Converts a stored event back. As in other journals, the returned payload is not wrapped in
   * {@code Tagged}.
   */
  public CompletableFuture<PersistentRepr> toPersistent(String persistenceId, EntityEvent stored) {
    CompletableFuture<PersistentRepr> event =
        payloads
            .deserialize(stored.payload())
            .thenApply(payload ->
                PersistentRepr.apply(
                        payload,
                        stored.sequenceNr(),
                        persistenceId,
                        stored.adapterManifest(),
                        false,
                        ActorRef.noSender(),
                        stored.writer())
                    .withTimestamp(stored.timestamp()));
    SerializedValue metadata = stored.metadata();
    return metadata == null
        ? event
        : event.thenCombine(payloads.deserialize(metadata), PersistentRepr::withMetadata);
  }
}
