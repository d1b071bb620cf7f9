package io.pekkoraft.journal.projection;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.plugin.PausedOffsetSerializer;
import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.PausedOffset;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import scala.jdk.javaapi.OptionConverters;

/**
 * The durable state that holds a projection's offset. Call {@link #load} first, and make one call
 * at a time. A change fails if another writer has changed the state since it was loaded, or if the
 * journal was restored since then.
 */
public final class OffsetRecord<O> {
  private static final CompletionStage<Void> NOTHING_TO_DO =
      CompletableFuture.completedFuture(null);

  private final DurableStateUpdateStore<Object> store;
  private final Payloads payloads;
  private final String persistenceId;
  private final JournalClient client;
  private final Optional<SourceEpoch> sourceEpoch;
  private volatile long revision;

  /** The newest revision that this record has loaded, or has begun to write. */
  private volatile long ownRevision;

  private volatile long epoch;
  private volatile boolean isPaused;

  @SuppressWarnings("unchecked") // The store holds objects of any type.
  public OffsetRecord(ActorSystem<?> system, ProjectionPlan<O, ?> plan) {

    this.store =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftJournal.STATE_PLUGIN_ID);
    this.persistenceId = plan.name().persistenceId();
    this.payloads = new Payloads((ExtendedActorSystem) system.classicSystem());
    JournalClients clients = JournalGroup.of(system).clients();
    this.client = clients.of(persistenceId);
    this.sourceEpoch = SourceEpoch.of(plan.source(), clients, client);
  }

  public CompletionStage<Optional<O>> load() {
    return sourceEpoch
        .map(SourceEpoch::begin)
        .orElse(NOTHING_TO_DO)
        .thenCompose(begun -> readEpoch(ReadConsistency.linearizable()))
        .thenCompose(present -> {
          epoch = present;
          return store.getObject(persistenceId);
        })
        .thenCompose(stored -> {
          revision = stored.revision();
          ownRevision = revision;
          isPaused = stored.value().orElse(null) instanceof PausedOffset;
          return offsetIn(stored.value());
        });
  }

  @SuppressWarnings("unchecked") // the projection stores only offsets of type O
  private CompletionStage<Optional<O>> offsetIn(Optional<Object> stored) {
    if (stored.orElse(null) instanceof PausedOffset paused) {
      return payloads
          .deserializeOptional(paused.offset())
          .thenApply(offset -> (Optional<O>) OptionConverters.toJava(offset));
    }
    return CompletableFuture.completedFuture((Optional<O>) stored);
  }

  /**
   * Returns whether the projection was paused at the last load. A paused projection stays paused
   * when its offset is changed.
   */
  boolean isPaused() {
    return isPaused;
  }

  long revision() {
    return revision;
  }

  public CompletionStage<Done> save(O offset) {
    return isPaused
        ? payloads.serialize(offset).thenCompose(bytes -> put(new PausedOffset(bytes)))
        : put(offset);
  }

  /**
   * Fails if another writer has changed the state since it was loaded. Unlike the other methods, it
   * may be called during a {@link #save}.
   */
  CompletionStage<Void> requireUnchanged() {
    return client
        .getState(persistenceId)
        .thenAccept(stored -> {
          if (stored.filter(this::isOfAnotherWriter).isPresent()) {
            throw new IllegalStateException(
                "an operator or another instance has changed the stored offset");
          }
        });
  }

  /** A pause may have taken the very revision that a save is trying to write. */
  private boolean isOfAnotherWriter(EntityState stored) {
    SerializedValue value = stored.value();
    return stored.revision() > ownRevision
        || (value != null && value.serializerId() == PausedOffsetSerializer.IDENTIFIER);
  }

  private CompletionStage<Done> put(Object offset) {
    long next = revision + 1;
    ownRevision = next;
    return sourceEpoch
        .map(SourceEpoch::requireSame)
        .orElse(NOTHING_TO_DO)
        .thenCompose(same -> readEpoch(client.seenSoFar()))
        .thenCompose(present -> {
          requireEpoch(present, epoch);
          return store.upsertObject(persistenceId, next, offset, "");
        })
        .thenApply(done -> reached(next));
  }

  public CompletionStage<Done> clear() {
    if (isPaused) {
      return put(new PausedOffset(null));
    }
    long next = revision + 1;
    return store.deleteObject(persistenceId, next).thenApply(done -> reached(next));
  }

  static void requireEpoch(long present, long epoch) {
    if (present != epoch) {
      throw new IllegalStateException(
          "the offset is not stored, because the journal was recovered, restored or"
              + " formed again, and may have lost the event at that offset");
    }
  }

  private CompletionStage<Long> readEpoch(ReadConsistency consistency) {
    return client.persistenceIds(0, 0, 1, consistency).thenApply(JournalPage::epoch);
  }

  private Done reached(long next) {
    revision = next;
    return Done.getInstance();
  }
}
