package io.pekkoraft.journal.query;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.ItemPosition;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Stamps;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** Deserializes stored events, applies the journal's event adapters, and makes envelopes. */
final class EventDecoder {
  private final Payloads payloads;
  private final EventAdapters adapters;

  EventDecoder(Payloads payloads, EventAdapters adapters) {
    this.payloads = payloads;
    this.adapters = adapters;
  }

  /**
   * A stored event, with the results of deserializing its payload and its metadata. Both futures
   * are complete.
   */
  record Decoded(
      String query,
      StampedEvent stored,
      CompletableFuture<Object> payload,
      CompletableFuture<Option<Object>> metadata) {}

  /**
   * Deserializes an event. A failure is kept in the result, because failing the stage would fail
   * the stream before earlier events are delivered.
   */
  CompletionStage<Decoded> decode(String query, StampedEvent stored) {
    CompletableFuture<Object> payload = payloads.deserialize(stored.event().payload());
    var metadata = payloads.deserializeOptional(stored.event().metadata());
    return CompletableFuture.allOf(payload, metadata)
        .handle((done, failure) -> new Decoded(query, stored, payload, metadata));
  }

  /**
   * Returns an envelope for each event that the adapter produces from the stored event. Only the
   * last envelope has an offset that lies after the stored event. A reader that resumes from an
   * earlier envelope's offset therefore gets all of the envelopes again, and misses none.
   */
  List<EventEnvelope> envelopes(Decoded decoded) {
    StampedEvent stored = decoded.stored();
    EntityEvent event = stored.event();
    String id = stored.persistenceId();
    List<Object> adapted;
    Option<Object> metadata;
    try {
      Object payload = decoded.payload().join();
      adapted =
          CollectionConverters.asJava(
              adapters
                  .get(payload.getClass())
                  .fromJournal(payload, event.adapterManifest())
                  .events());
      metadata = decoded.metadata().join();
    } catch (Throwable thrown) {
      UserCode.rethrowIfFatal(thrown);
      throw QueryFailures.unreadable(
          decoded.query(),
          new ItemPosition(id, event.sequenceNr(), stored.stamp(), event.timestamp()),
          Completions.cause(thrown));
    }
    int count = adapted.size();
    long after = Stamps.offsetOf(stored.stamp());
    List<EventEnvelope> envelopes = new ArrayList<>(count);
    for (Object part : adapted) {
      Offset offset = Offset.sequence(envelopes.size() == count - 1 ? after : after - 1);
      envelopes.add(
          new EventEnvelope(offset, id, event.sequenceNr(), part, event.timestamp(), metadata));
    }
    return envelopes;
  }

  @SuppressWarnings("unchecked") // Pekko's interface lets the caller choose the type of the events.
  static <E> org.apache.pekko.persistence.query.typed.EventEnvelope<E> typed(
      EventEnvelope envelope) {
    String id = envelope.persistenceId();
    return new org.apache.pekko.persistence.query.typed.EventEnvelope<>(
        envelope.offset(),
        id,
        envelope.sequenceNr(),
        Option.apply((E) envelope.event()),
        envelope.timestamp(),
        envelope.eventMetadata(),
        Stamps.entityTypeOf(id),
        Stamps.sliceOf(id));
  }
}
