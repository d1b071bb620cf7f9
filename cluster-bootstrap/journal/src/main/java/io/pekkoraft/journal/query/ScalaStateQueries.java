package io.pekkoraft.journal.query;

import static io.pekkoraft.journal.query.QueryMode.CURRENT;
import static io.pekkoraft.journal.query.QueryMode.LIVE;

import io.pekkoraft.journal.plugin.ScalaStateStore;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.scaladsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.stream.scaladsl.Source;
import scala.Option;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.OptionConverters;

/** The durable-state store for Scala, with its queries. */
final class ScalaStateQueries<A> extends ScalaStateStore<A>
    implements DurableStateStoreQuery<A>,
        DurableStateStorePagedPersistenceIdsQuery<A>,
        DurableStateStoreBySliceQuery<A> {
  private final StateChanges changes;
  private final Persistence persistence;

  ScalaStateQueries(ExtendedActorSystem system, StateChanges changes) {
    super(system);
    this.changes = changes;
    this.persistence = Persistence.get(system);
  }

  @Override
  public Source<DurableStateChange<A>, NotUsed> changes(String tag, Offset offset) {
    return changes.<A>byTag(tag, offset, LIVE).asScala();
  }

  @Override
  public Source<DurableStateChange<A>, NotUsed> currentChanges(String tag, Offset offset) {
    return changes.<A>byTag(tag, offset, CURRENT).asScala();
  }

  @Override
  public Source<DurableStateChange<A>, NotUsed> changesBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return changes.<A>bySlices(entityType, minSlice, maxSlice, offset, LIVE).asScala();
  }

  @Override
  public Source<DurableStateChange<A>, NotUsed> currentChangesBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return changes.<A>bySlices(entityType, minSlice, maxSlice, offset, CURRENT).asScala();
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds(Option<String> afterId, long limit) {
    return changes.persistenceIds(OptionConverters.toJava(afterId), limit).asScala();
  }

  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return persistence.sliceForPersistenceId(persistenceId);
  }

  @Override
  public Seq<Range> sliceRanges(int numberOfRanges) {
    return persistence.sliceRanges(numberOfRanges);
  }
}
