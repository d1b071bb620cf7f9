package io.pekkoraft.journal.plugin;

import com.typesafe.config.Config;
import io.pekkoraft.journal.client.FoundSnapshot;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/** The snapshot store {@code pekko-raft.journal.snapshots}. */
public final class ReplicatedSnapshotStore extends SnapshotStore {
  private final ActorSystem<?> system;
  private final Payloads payloads;
  private final Executor loads;
  private final LoadedSnapshots loaded;

  /** Called by Pekko Persistence with the plug-in's section of the configuration. */
  public ReplicatedSnapshotStore(Config config) {
    ExtendedActorSystem classic = (ExtendedActorSystem) context().system();
    this.system = Adapter.toTyped(classic);
    this.payloads = new Payloads(classic);
    this.loads = classic.dispatchers().lookup(config.getString("load-dispatcher"));
    this.loaded = LoadedSnapshots.of(system);
  }

  private JournalClient client(String persistenceId) {
    return JournalGroup.of(system).clients().of(persistenceId);
  }

  /**
   * After a failed save, Pekko would delete the snapshot with that sequence number. Saving is
   * atomic here, so this could only remove an intact one, whose events may be deleted already.
   */
  @Override
  public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
    if (message instanceof SaveSnapshotFailure) {
      sender().tell(message, self());
    } else {
      super.aroundReceive(receive, message);
    }
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    SnapshotCriteria wanted = convert(criteria);
    return ScalaFutures.of(
        client(persistenceId)
            .loadSnapshot(persistenceId, wanted)
            .thenApplyAsync(found -> offer(persistenceId, wanted, found), loads));
  }

  private Optional<SelectedSnapshot> offer(
      String id, SnapshotCriteria wanted, Optional<FoundSnapshot> found) {
    Optional<SelectedSnapshot> selected = found.map(stored -> convert(id, stored.snapshot()));
    long sequenceNr = found.map(stored -> stored.snapshot().sequenceNr()).orElse(0L);
    loaded.add(id, sequenceNr, wanted, found.map(FoundSnapshot::epoch).orElse(0L));
    return selected;
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    EntitySnapshot stored =
        new EntitySnapshot(
            metadata.sequenceNr(),
            metadata.timestamp(),
            payloads.serialize(snapshot),
            payloads.serializeOptional(metadata.metadata()));
    return ScalaFutures.of(
        client(metadata.persistenceId()).saveSnapshot(metadata.persistenceId(), stored));
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    SnapshotCriteria one = SnapshotCriteria.exactly(metadata.sequenceNr());
    return ScalaFutures.of(
        client(metadata.persistenceId()).deleteSnapshots(metadata.persistenceId(), one));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return ScalaFutures.of(client(persistenceId).deleteSnapshots(persistenceId, convert(criteria)));
  }

  private static SnapshotCriteria convert(SnapshotSelectionCriteria criteria) {
    return new SnapshotCriteria(
        criteria.minSequenceNr(),
        criteria.maxSequenceNr(),
        criteria.minTimestamp(),
        criteria.maxTimestamp());
  }

  private SelectedSnapshot convert(String persistenceId, EntitySnapshot stored) {
    return new SelectedSnapshot(
        new SnapshotMetadata(
            persistenceId,
            stored.sequenceNr(),
            stored.timestamp(),
            payloads.deserializeOptional(stored.metadata())),
        payloads.deserialize(stored.payload()));
  }
}
