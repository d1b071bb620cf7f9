package io.pekkoraft.journal.plugin;

import com.typesafe.config.Config;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.time.TimeAndChance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The journal plug-in {@code pekko-raft.journal.events}.
 *
 * <p>An atomic write is <em>rejected</em> only for what is wrong with its own events: they cannot
 * be serialized, or are too large. Whatever the group refuses is a <em>failure</em>, which stops
 * the entity, because a classic persistent actor goes on after a rejection.
 */
public final class ReplicatedJournal extends AsyncWriteJournal {
  private final ActorSystem<?> system;
  private final EventConversion conversion;
  private final TimeAndChance time;
  private final Executor replays;
  private final LoadedSnapshots loaded;
  private final SkippedNumbers skipped = new SkippedNumbers();

  /** Called by Pekko Persistence with the plug-in's section of the configuration. */
  public ReplicatedJournal(Config config) {
    ExtendedActorSystem classic = (ExtendedActorSystem) context().system();
    this.system = Adapter.toTyped(classic);
    this.conversion = new EventConversion(classic);
    this.time = TimeAndChance.of(system);
    this.replays = classic.dispatchers().lookup(config.getString("replay-dispatcher"));
    this.loaded = LoadedSnapshots.of(system);
  }

  /** Looked up for each request, so that a wrong configuration fails the entity with its reason. */
  private JournalClient client(String persistenceId) {
    return JournalGroup.of(system).clients().of(persistenceId);
  }

  /** If an event adapter throws here, Pekko rejects all of these writes without telling us. */
  @Override
  public Seq<AtomicWrite> preparePersistentBatch(Seq<PersistentEnvelope> batch) {
    try {
      return super.preparePersistentBatch(batch);
    } catch (Throwable byAdapter) {
      for (PersistentEnvelope envelope : CollectionConverters.asJava(batch)) {
        if (envelope instanceof AtomicWrite write) {
          skip(write, follows(write));
        }
      }
      throw byAdapter;
    }
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    JoinedWrites writes = new JoinedWrites(JournalGroup.of(system).clients());
    List<Optional<Exception>> rejections = new ArrayList<>(1);
    for (AtomicWrite write : messages) {
      rejections.add(addOrReject(write, writes));
    }
    return ScalaFutures.of(writes.send().thenApply(stored -> rejections));
  }

  private Optional<Exception> addOrReject(AtomicWrite write, JoinedWrites writes) {
    long follows = follows(write);
    try {
      long nowMillis = time.timeOfDayMicros() / 1000;
      List<EntityEvent> events = new ArrayList<>(write.size());
      for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
        events.add(conversion.toStored(event, nowMillis));
      }
      writes.add(write.persistenceId(), follows, events);
      return Optional.empty();
    } catch (Throwable thrown) {
      UserCode.rethrowIfFatal(thrown);
      skip(write, follows);
      return Optional.of(
          thrown instanceof Exception rejection ? rejection : new IllegalArgumentException(thrown));
    }
  }

  private long follows(AtomicWrite write) {
    return skipped.take(write.persistenceId(), writerOf(write), write.lowestSequenceNr());
  }

  private void skip(AtomicWrite write, long follows) {
    skipped.skip(write.persistenceId(), writerOf(write), follows, write.highestSequenceNr());
  }

  private static String writerOf(AtomicWrite write) {
    return write.payload().head().writerUuid();
  }

  /**
   * Every recovery calls this, which makes this process the only writer of its id.
   *
   * @param ofSnapshot the sequence number of the entity's snapshot. That can be the number of a
   *     rejected event, and the entity then goes on above the highest stored one
   */
  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long ofSnapshot) {
    return ScalaFutures.of(
        client(persistenceId)
            .open(persistenceId)
            .thenApply(
                highest -> {
                  if (loaded.isOutdated(persistenceId, ofSnapshot, client(persistenceId).epoch())) {
                    throw PagedReplay.restoredDuringRecovery(persistenceId);
                  }
                  return highest;
                })
            .whenComplete(
                (highest, failure) -> {
                  if (failure == null) {
                    skipped.skip(persistenceId, SkippedNumbers.NEXT_WRITER, highest, ofSnapshot);
                  }
                  if (failure != null || highest <= ofSnapshot) {
                    loaded.take(persistenceId, ofSnapshot); // no replay follows
                  }
                }));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId, long from, long to, long max, Consumer<PersistentRepr> receiver) {
    Consumer<EntityEvent> converted =
        event -> receiver.accept(conversion.toPersistent(persistenceId, event));
    SnapshotCriteria snapshots = loaded.take(persistenceId, from - 1);
    return ScalaFutures.of(
        new PagedReplay(client(persistenceId), replays, persistenceId, to, snapshots, converted)
            .start(from, max));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long to) {
    return ScalaFutures.of(client(persistenceId).deleteTo(persistenceId, Math.max(0, to)));
  }
}
