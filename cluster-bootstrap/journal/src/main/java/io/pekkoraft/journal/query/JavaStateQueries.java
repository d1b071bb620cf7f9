package io.pekkoraft.journal.query;

import static io.pekkoraft.journal.query.QueryMode.CURRENT;
import static io.pekkoraft.journal.query.QueryMode.LIVE;

import io.pekkoraft.journal.plugin.JavaStateStore;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.stream.javadsl.Source;

/** The durable-state store for Java, with its queries. */
final class JavaStateQueries<A> extends JavaStateStore<A>
    implements DurableStateStoreQuery<A>,
        DurableStateStorePagedPersistenceIdsQuery<A>,
        DurableStateStoreBySliceQuery<A> {
  private final StateChanges changes;
  private final Persistence persistence;

  JavaStateQueries(ExtendedActorSystem system, StateChanges changes) {
    super(system);
    this.changes = changes;
    this.persistence = Persistence.get(system);
  }

  @Override
  public Source<DurableStateChange<A>, NotUsed> changes(String tag, Offset offset) {
    return changes.byTag(tag, offset, LIVE);
  }

  @Override
  public Source<DurableStateChange<A>, NotUsed> currentChanges(String tag, Offset offset) {
    return changes.byTag(tag, offset, CURRENT);
  }

  @Override
  public Source<DurableStateChange<A>, NotUsed> changesBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return changes.bySlices(entityType, minSlice, maxSlice, offset, LIVE);
  }

  @Override
  public Source<DurableStateChange<A>, NotUsed> currentChangesBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return changes.bySlices(entityType, minSlice, maxSlice, offset, CURRENT);
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
    return changes.persistenceIds(afterId, limit);
  }

  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return persistence.sliceForPersistenceId(persistenceId);
  }

  @Override
  public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
    return persistence.getSliceRanges(numberOfRanges);
  }
}
