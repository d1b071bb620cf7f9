package io.pekkoraft.journal.projection;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.JournalPage;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.projection.ProjectionId;

/**
 * The durable state that holds a projection's offset. Call {@link #load} first, and make one call
 * at a time. A change fails if somebody else has changed the state since it was loaded, or if the
 * journal was restored since then.
 */
public final class OffsetRecord<O> {
  private static final CompletionStage<Void> NOTHING_TO_DO =
      CompletableFuture.completedFuture(null);

  private final DurableStateUpdateStore<O> store;
  private final String persistenceId;
  private final JournalClient client;
  private final Optional<SourceEpoch> sourceEpoch;
  private volatile long revision;
  private volatile long epoch;

  @SuppressWarnings("unchecked") // The store holds objects of any type.
  public OffsetRecord(ActorSystem<?> system, ProjectionPlan<O, ?> plan) {
    ProjectionId id = plan.id();
    this.store =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftJournal.STATE_PLUGIN_ID);
    // The encoded name has no separator, so two projections never share a state.
    this.persistenceId =
        String.join(
            "|",
            JournalLimits.PROJECTION_TYPE,
            URLEncoder.encode(id.name(), StandardCharsets.UTF_8),
            id.key());
    JournalClients clients = JournalGroup.of(system).clients();
    this.client = clients.of(persistenceId);
    this.sourceEpoch = SourceEpoch.of(plan.source(), clients, client);
  }

  public CompletionStage<Optional<O>> load() {
    return sourceEpoch
        .map(SourceEpoch::begin)
        .orElse(NOTHING_TO_DO)
        .thenCompose(begun -> readEpoch(ReadConsistency.linearizable()))
        .thenCompose(
            present -> {
              epoch = present;
              return store.getObject(persistenceId);
            })
        .thenApply(
            stored -> {
              revision = stored.revision();
              return stored.value();
            });
  }

  public CompletionStage<Done> save(O offset) {
    long next = revision + 1;
    return sourceEpoch
        .map(SourceEpoch::requireSame)
        .orElse(NOTHING_TO_DO)
        .thenCompose(same -> readEpoch(client.seenSoFar()))
        .thenCompose(
            present -> {
              requireEpoch(present, epoch);
              return store.upsertObject(persistenceId, next, offset, "");
            })
        .thenApply(done -> reached(next));
  }

  public CompletionStage<Done> clear() {
    long next = revision + 1;
    return store.deleteObject(persistenceId, next).thenApply(done -> reached(next));
  }

  static void requireEpoch(long present, long epoch) {
    if (present != epoch) {
      throw new IllegalStateException(
          "the offset is not stored, because the journal was recovered, restored or"
              + " formed again, and may have lost its event");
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
