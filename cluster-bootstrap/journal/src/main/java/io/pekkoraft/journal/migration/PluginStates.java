package io.pekkoraft.journal.migration;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;

/** Reads and writes the durable states of any durable state store. */
record PluginStates(
    DurableStateUpdateStore<Object> store,
    Consumer<Consumer<String>> ids,
    BiFunction<String, Object, Set<String>> tagger,
    BlockingPayloads payloads)
    implements OtherStore {
  @Override
  public void forEach(Consumer<Item> receiver) {
    ids.accept(id -> {
      GetObjectResult<Object> found = get(id);
      if (found.revision() > 0) {
        SerializedValue value =
            found.value().map(state -> payloads.serialize(id, state)).orElse(null);
        String tag = found.value().map(state -> tagOf(id, state)).orElse("");
        receiver.accept(new Item.State(new EntityState(id, 0, found.revision(), value, tag, 0)));
      }
    });
  }

  @Override
  public OptionalLong highest(String id) {
    long revision = get(id).revision();
    return revision == 0 ? OptionalLong.empty() : OptionalLong.of(revision);
  }

  private String tagOf(String id, Object state) {
    Set<String> tags = tagger.apply(id, state);
    if (tags.size() > 1) {
      throw OperatorException.configuration(
          "a durable state has at most one tag, but the tagger gives '" + id + "' " + tags + ".");
    }
    return tags.stream().findAny().orElse("");
  }

  private GetObjectResult<Object> get(String id) {
    return Blocking.await("read the durable state of '" + id + "'", store.getObject(id));
  }

  /**
   * Stores accept only consecutive revisions, so a state's value is written repeatedly, once for
   * each revision up to the state's own.
   */
  @Override
  public void write(Items items) {
    items.forEach(item -> {
      EntityState state = ((Item.State) item).state();
      String id = state.persistenceId();
      Object value = payloads.deserialize(id, Objects.requireNonNull(state.value()));
      for (long next = get(id).revision() + 1; next <= state.revision(); next++) {
        Blocking.await("export " + item.name(), store.upsertObject(id, next, value, state.tag()));
      }
    });
  }

  @Override
  public Item comparable(Item item) {
    EntityState it = ((Item.State) item).state();
    SerializedValue value = it.value();
    return new Item.State(
        new EntityState(
            it.persistenceId(),
            0,
            it.revision(),
            value == null ? null : payloads.rewrite(it.persistenceId(), value),
            "",
            0));
  }
}
