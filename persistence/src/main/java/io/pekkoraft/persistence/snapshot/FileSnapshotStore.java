package io.pekkoraft.persistence.snapshot;

import com.typesafe.config.Config;
import io.pekkoraft.log.Printable;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.file.TransientRetry;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.PartialFunction;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.OptionConverters;
import scala.runtime.BoxedUnit;

/**
 * The snapshot store plug-in {@code pekko-raft.persistence.snapshot-store}.
 *
 * <p>A save is acknowledged when the snapshot is durable, and a failed save leaves earlier
 * snapshots intact. A damaged snapshot is renamed with a warning, and an older snapshot is loaded
 * instead. If there is no older snapshot, loading fails, because the actor might otherwise start
 * with an empty state.
 *
 * <p>A snapshot is held in memory as one object, so snapshots above {@code max-object-size} are
 * rejected.
 */
public final class FileSnapshotStore extends SnapshotStore {
  private static final Logger LOG = LoggerFactory.getLogger(FileSnapshotStore.class);

  private static final String SECTION = "pekko-raft.persistence.snapshot-store";

  private final Serialization serialization;
  private final ExecutionContext background;
  private final int maxLoadAttempts;
  private final int maxObjectBytes;
  private final TransientRetry reads;
  private final Callable<StoredSnapshots> opening;
  private @Nullable StoredSnapshots snapshots;
  private boolean isStopped;

  /** Whether the message being handled is the failure of a save. */
  private boolean saveFailed;

  /** Called by Pekko Persistence with the plug-in's section of the configuration. */
  public FileSnapshotStore(Config config) {
    ExtendedActorSystem system = (ExtendedActorSystem) context().system();
    serialization = SerializationExtension.get(system);
    background = system.dispatchers().lookup(config.getString("background-dispatcher"));
    maxLoadAttempts = config.getInt("max-load-attempts");
    maxObjectBytes = (int) Math.min(config.getBytes("max-object-size"), Integer.MAX_VALUE);
    reads = new TransientRetry(system.scheduler(), background);
    opening =
        () -> {
          StorageProvider provider =
              StorageProvider.named(
                  config.getString("storage-provider"), system.dynamicAccess().classLoader());
          return StoredSnapshots.open(
              provider.open(
                  StoreDirectories.of(
                      config, system.settings().config(), SECTION, StoreDirectories.DESCRIPTORS)),
              maxObjectBytes);
        };
    try {
      snapshots = opening.call();
    } catch (Exception cannotOpen) {
      // Each request tries to open the store again. Throwing here would stop this actor, and
      // requests would then get no reply.
      LOG.error("The snapshot store cannot be opened", cannotOpen);
    }
  }

  private synchronized StoredSnapshots opened() throws Exception {
    if (snapshots == null) {
      if (isStopped) {
        throw new IOException("the snapshot store has stopped");
      }
      snapshots = opening.call();
    }
    return snapshots;
  }

  /**
   * Detects a failed save. After such a failure, Pekko asks the store to delete the snapshot with
   * that sequence number, in case it was partly written. This store leaves no partial snapshots, so
   * the deletion could only remove a valid one. It is therefore skipped.
   */
  @Override
  public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
    saveFailed = message instanceof SaveSnapshotFailure;
    super.aroundReceive(receive, message);
  }

  @Override
  public void postStop() throws Exception {
    synchronized (this) {
      isStopped = true;
      if (snapshots != null) {
        snapshots.close();
      }
    }
    super.postStop();
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return reads.run(() -> load(opened(), persistenceId, criteria));
  }

  private Optional<SelectedSnapshot> load(
      StoredSnapshots store, String persistenceId, SnapshotSelectionCriteria criteria)
      throws Exception {
    Exception failure = null;
    int attempts = 0;
    for (StoredName name : store.find(persistenceId)) {
      if (!matches(criteria, name)) {
        continue;
      }
      if (name.damaged()) {
        failure =
            store.damaged(name, "it was marked as damaged earlier, and no other snapshot is left");
        continue;
      }
      try {
        return Optional.of(deserialize(store.load(persistenceId, name)));
      } catch (SnapshotTooLargeException | UnsupportedSnapshotVersionException intact) {
        // The snapshot is intact, so do not silently fall back to an older state.
        throw intact;
      } catch (Exception unusable) {
        if (TransientIoException.isCauseOf(unusable)) {
          throw unusable;
        }
        LOG.warn(
            "Snapshot [{}] of [{}] is skipped", name.file(), Printable.of(persistenceId), unusable);
        failure = unusable;
        attempts++;
      }
      if (attempts >= maxLoadAttempts) {
        break;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return Optional.empty();
  }

  private static boolean matches(SnapshotSelectionCriteria criteria, StoredName name) {
    return name.sequenceNr() <= criteria.maxSequenceNr()
        && name.sequenceNr() >= criteria.minSequenceNr()
        && name.timestamp() <= criteria.maxTimestamp()
        && name.timestamp() >= criteria.minTimestamp();
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    StoredObject stored;
    try {
      stored =
          new StoredObject(
              metadata.persistenceId(),
              metadata.sequenceNr(),
              metadata.timestamp(),
              serialize(snapshot),
              OptionConverters.toJava(metadata.metadata()).map(this::serialize).orElse(null));
    } catch (Exception notSerializable) {
      return Futures.failed(notSerializable);
    } catch (OutOfMemoryError noArrayOfThatSize) {
      // Only one large allocation has failed, so the JVM can safely continue.
      return Futures.failed(
          new SnapshotTooLargeException(
              "the snapshot of [" + metadata.persistenceId() + "], serialized, exceeds the heap",
              maxObjectBytes));
    }
    return inBackground(store -> {
      store.save(stored);
      return null;
    });
  }

  @Override
  @SuppressWarnings("NullAway") // a Void can only be null
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    if (saveFailed) {
      return Futures.successful(null);
    }
    return delete(
        metadata.persistenceId(),
        name ->
            name.sequenceNr() == metadata.sequenceNr()
                && (metadata.timestamp() == 0 || name.timestamp() == metadata.timestamp()));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return delete(persistenceId, name -> matches(criteria, name));
  }

  private Future<Void> delete(
      String persistenceId, java.util.function.Predicate<StoredName> matching) {
    return inBackground(store -> {
      store.delete(StoredName.hash(persistenceId), matching);
      return null;
    });
  }

  private interface Task<T> {
    @Nullable T run(StoredSnapshots store) throws Exception;
  }

  private <T> Future<T> inBackground(Task<T> task) {
    Callable<T> call = () -> task.run(opened());
    return Futures.future(call, background);
  }

  private StoredObject.Serialized serialize(Object object) {
    Serializer serializer = serialization.findSerializerFor(object);
    byte[] bytes = serialization.serialize(object).get();
    return new StoredObject.Serialized(
        serializer.identifier(), Serializers.manifestFor(serializer, object), bytes);
  }

  private SelectedSnapshot deserialize(StoredObject stored) {
    SnapshotMetadata metadata =
        new SnapshotMetadata(stored.persistenceId(), stored.sequenceNr(), stored.timestamp());
    StoredObject.Serialized extra = stored.metadata();
    if (extra != null) {
      metadata = metadata.withMetadata(deserialize(extra));
    }
    return SelectedSnapshot.create(metadata, deserialize(stored.object()));
  }

  private Object deserialize(StoredObject.Serialized object) {
    return serialization
        .deserialize(object.bytes(), object.serializerId(), object.manifest())
        .get();
  }
}
