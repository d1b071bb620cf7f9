package io.pekkoraft.journal.query;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.StampSelection;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.stream.javadsl.Source;

/** The queries of durable state, which the stores for Java and for Scala share. */
final class StateChanges {

  private final JournalPages pages;
  private final Payloads payloads;
  private final OffsetFormat offsets;

  StateChanges(ExtendedActorSystem system) {
    QuerySettings settings =
        QuerySettings.of(system.settings().config().getConfig(QuerySettings.PATH));
    JournalClients clients = JournalGroup.of(Adapter.toTyped(system)).clients();
    this.pages = new JournalPages(clients, settings, system.dispatcher());
    this.payloads = new Payloads(system);
    this.offsets = settings.offsets();
  }

  <A> Source<DurableStateChange<A>, NotUsed> byTag(String tag, Offset offset, QueryMode mode) {
    if (tag.isEmpty()) {
      throw new IllegalArgumentException(
          "the empty text means that a state has no tag. Query such states by slices");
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
            PagedQuery.byStamps(name, start, reader),
            selection.minSlice(),
            selection.maxSlice(),
            EntityState::stamp,
            mode)
        .filterNot(
            state -> start.wasDelivered(state.stamp(), state.persistenceId(), state.revision()))
        .statefulMapConcat(
            () -> {
              DeliveredItems delivered = new DeliveredItems(start);
              return state -> List.of(this.<A>change(name, state, delivered));
            });
  }

  @SuppressWarnings("unchecked") // Pekko's interface lets the caller choose the type of the states.
  private <A> DurableStateChange<A> change(
      String query, EntityState state, DeliveredItems delivered) {
    String id = state.persistenceId();
    Offset offset =
        offsets.after(state.stamp(), delivered.add(state.stamp(), id, state.revision()));
    SerializedValue value = state.value();
    if (value == null) {
      return new DeletedDurableState<>(id, state.revision(), offset, state.timestamp());
    }
    try {
      return new UpdatedDurableState<>(
          id, state.revision(), (A) payloads.deserialize(value), offset, state.timestamp());
    } catch (Throwable thrown) {
      UserCode.rethrowIfFatal(thrown);
      throw QueryFailures.unreadable(query, id, state.revision(), thrown);
    }
  }
}
