package io.pekkoraft.journal.query;

import com.typesafe.config.Config;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.ItemPosition;
import io.pekkoraft.journal.protocol.OffsetGap;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.protocol.Topic;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The queries of durable state, shared by the Java and Scala stores. Only the latest revision is
 * stored, so a {@code current} query omits a state that changes after the query has started but
 * before the query reaches that state. If the query included such changes, it might never complete.
 */
final class StateChanges {

  private final JournalClients clients;
  private final JournalPages pages;
  private final Payloads payloads;
  private final boolean hasDeletionsBySlices;

  StateChanges(ExtendedActorSystem system) {
    Config section = system.settings().config().getConfig(QuerySettings.PATH);
    QuerySettings settings = QuerySettings.of(section);
    this.clients = JournalGroup.of(Adapter.toTyped(system)).clients();
    this.pages = new JournalPages(clients, settings, system.dispatcher());
    this.payloads = new Payloads(system);
    this.hasDeletionsBySlices = section.getBoolean("deleted-states-by-slices");
  }

  Source<String, NotUsed> persistenceIds(Optional<String> after, long limit) {
    return JournalInventory.entityIds(
        clients, List.of(PageQuery.Table.STATES), "", after.orElse(""), limit);
  }

  <A> Source<DurableStateChange<A>, NotUsed> byTag(String tag, Offset offset, QueryMode mode) {
    if (tag.isEmpty()) {
      throw new IllegalArgumentException(
          "an empty tag means that a state has no tag. Query such states by slices");
    }
    return selected(StampSelection.tag(tag), offset, mode);
  }

  <A> Source<DurableStateChange<A>, NotUsed> bySlices(
      String entityType, int minSlice, int maxSlice, Offset offset, QueryMode mode) {
    return selected(StampSelection.slices(entityType, minSlice, maxSlice), offset, mode);
  }

  private <A> Source<DurableStateChange<A>, NotUsed> selected(
      StampSelection selection, Offset offset, QueryMode mode) {
    String name = "the states " + JournalPages.describe(selection);
    QueryStart start = QueryStart.of(offset);
    PagedQuery.Reader<EntityState> reader =
        (client, after, upTo, max, consistency) ->
            client.stateChanges(selection, after, upTo, max, consistency);
    return pages
        .byStamps(
            pages.checked(
                PagedQuery.byStamps(name, Topic.states(selection), start, reader),
                start,
                selection,
                OffsetGap.Cause.IMPORTED_STATES),
            selection.minSlice(),
            selection.maxSlice(),
            EntityState::stamp,
            mode)
        .filterNot(
            state -> start.wasDelivered(state.stamp(), state.persistenceId(), state.revision()))
        .filter(state -> state.value() != null || selection.byTag() || hasDeletionsBySlices)
        .mapAsync(1, this::decode)
        .map(decoded -> change(name, decoded));
  }

  private record Decoded(EntityState state, @Nullable Object value, @Nullable Throwable failure) {}

  /**
   * Deserializes a state. A failure is kept in the result, because failing the stage would fail the
   * stream before earlier states are delivered.
   */
  private CompletionStage<Decoded> decode(EntityState state) {
    SerializedValue value = state.value();
    return value == null
        ? CompletableFuture.completedFuture(new Decoded(state, null, null))
        : payloads
            .deserialize(value)
            .handle((object, failure) -> new Decoded(state, object, failure));
  }

  @SuppressWarnings("unchecked") // Pekko's interface lets the caller choose the type of the states.
  private <A> DurableStateChange<A> change(String query, Decoded decoded) {
    EntityState state = decoded.state();
    String id = state.persistenceId();
    Throwable failure = decoded.failure();
    if (failure != null) {
      throw QueryFailures.unreadable(
          query,
          new ItemPosition(id, state.revision(), state.stamp(), state.timestamp()),
          Completions.cause(failure));
    }
    Offset offset = Offset.sequence(Stamps.offsetOf(state.stamp()));
    return state.value() == null
        ? new DeletedDurableState<>(id, state.revision(), offset, state.timestamp())
        : new UpdatedDurableState<>(
            id, state.revision(), (A) decoded.value(), offset, state.timestamp());
  }
}
