package io.pekkoraft.journal.plugin;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.journal.client.FoundSnapshot;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.FailingEntities;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ActorRef;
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
  private final Turns turns;
  private final FailingEntities failing;
  private final Optional<OperatorException> refusal;

  /** Whether an entity recovers from its events if its snapshot cannot be read. */
  private final boolean isOptional;

  /**
   * Called by Pekko Persistence with the plug-in's section of the configuration and the path of
   * that section.
   */
  public ReplicatedSnapshotStore(Config config, String path) {
    ExtendedActorSystem classic = (ExtendedActorSystem) context().system();
    this.system = Adapter.toTyped(classic);
    this.payloads = new Payloads(classic);
    this.loads = classic.dispatchers().lookup(config.getString("load-dispatcher"));
    this.loaded = LoadedSnapshots.of(system);
    this.failing = FailingEntities.of(system);
    this.turns = new Turns(context().dispatcher());
    this.refusal = CopiedSection.refusal(classic, config, path);
    this.isOptional = config.getBoolean("snapshot-is-optional");
  }

  private JournalClient client(String persistenceId) {
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    return JournalGroup.of(system).clients().of(persistenceId);
  }

  private JournalClient clientForChange(ActorRef actor, String id) {
    JournalClient client = client(id);
    RecoveryEpochs.of(system).requireCurrent(actor, id, client.epoch());
    return client;
  }

  /**
   * Prevents Pekko from deleting the snapshot after a failed save. Saves are atomic here, so that
   * cleanup could only remove an intact snapshot, whose events may already be deleted.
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
        turns
            .send(persistenceId, () -> client(persistenceId).loadSnapshot(persistenceId, wanted))
            .thenComposeAsync(found -> offer(persistenceId, wanted, found), loads));
  }

  private CompletionStage<Optional<SelectedSnapshot>> offer(
      String id, SnapshotCriteria wanted, Optional<FoundSnapshot> found) {
    if (found.isEmpty()) {
      loaded.add(id, 0, wanted, 0);
      return CompletableFuture.completedFuture(Optional.empty());
    }
    EntitySnapshot stored = found.get().snapshot();
    CompletableFuture<SelectedSnapshot> converted = convert(id, stored);
    return (isOptional ? converted : failing.watch(id, converted))
        .thenApply(selected -> {
          loaded.add(id, stored.sequenceNr(), wanted, found.get().epoch());
          return Optional.of(selected);
        });
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata about, Object snapshot) {
    String id = about.persistenceId();
    ActorRef actor = sender();
    CompletionStage<EntitySnapshot> serialized =
        payloads
            .serialize(snapshot)
            .thenCombine(
                payloads.serializeOptional(about.metadata()),
                (bytes, metadata) ->
                    new EntitySnapshot(about.sequenceNr(), about.timestamp(), bytes, metadata));
    return ScalaFutures.of(
        turns.send(id, serialized, stored -> clientForChange(actor, id).saveSnapshot(id, stored)));
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    return delete(metadata.persistenceId(), SnapshotCriteria.exactly(metadata.sequenceNr()));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return delete(persistenceId, convert(criteria));
  }

  private Future<Void> delete(String id, SnapshotCriteria criteria) {
    ActorRef actor = sender();
    return ScalaFutures.of(
        turns.send(id, () -> clientForChange(actor, id).deleteSnapshots(id, criteria)));
  }

  private static SnapshotCriteria convert(SnapshotSelectionCriteria criteria) {
    return new SnapshotCriteria(
        criteria.minSequenceNr(),
        criteria.maxSequenceNr(),
        criteria.minTimestamp(),
        criteria.maxTimestamp());
  }

  private CompletableFuture<SelectedSnapshot> convert(String id, EntitySnapshot stored) {
    return payloads
        .deserialize(stored.payload())
        .thenCombine(
            payloads.deserializeOptional(stored.metadata()),
            (snapshot, metadata) ->
                new SelectedSnapshot(
                    new SnapshotMetadata(id, stored.sequenceNr(), stored.timestamp(), metadata),
                    snapshot));
  }
}
