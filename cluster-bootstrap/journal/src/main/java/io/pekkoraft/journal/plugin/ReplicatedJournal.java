package io.pekkoraft.journal.plugin;

import com.typesafe.config.Config;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.group.FailingEntities;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.time.TimeAndChance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol.DeleteMessagesTo;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.JournalProtocol.WriteMessages;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;
import scala.util.control.NonFatal;

/**
 * The journal plug-in {@code pekko-raft.journal.events}.
 *
 * <p>An atomic write is <em>rejected</em> only if its events cannot be serialized or are too large.
 * A write that the group refuses is a <em>failure</em>, which stops the entity. Reporting it as a
 * rejection would let a classic persistent actor continue, even if another instance has taken over
 * its persistence id.
 */
public final class ReplicatedJournal extends AsyncWriteJournal {
  private final ActorSystem<?> system;
  private final EventConversion conversion;
  private final TimeAndChance time;
  private final Executor replays;
  private final LoadedSnapshots loaded;
  private final RecoveryEpochs epochs;
  private final SkippedNumbers skipped = new SkippedNumbers();
  private final RecoveringActors recovering;
  private final Turns turns;
  private final FailingEntities failing;
  private final DirectReplies replies;
  private final Optional<OperatorException> refusal;

  /**
   * Runs a task once this actor's mailbox is empty. By default the actor's dispatcher has a single
   * thread, so the task has to wait until the actor has handled the queued messages. This batches a
   * burst of requests without the delay of a timer.
   */
  private final Executor afterMailbox = context().dispatcher();

  /** The message that this actor is handling. */
  private @Nullable Object request;

  /**
   * Called by Pekko Persistence with the plug-in's section of the configuration and the path of
   * that section.
   */
  public ReplicatedJournal(Config config, String path) {
    ExtendedActorSystem classic = (ExtendedActorSystem) context().system();
    this.system = Adapter.toTyped(classic);
    this.conversion = new EventConversion(classic);
    this.time = TimeAndChance.of(system);
    this.replays = classic.dispatchers().lookup(config.getString("replay-dispatcher"));
    this.loaded = LoadedSnapshots.of(system);
    this.epochs = RecoveryEpochs.of(system);
    this.recovering =
        new RecoveringActors(
            system, context().dispatcher(), config.getDuration("recovery-event-timeout"));
    this.failing = FailingEntities.of(system);
    this.turns = new Turns(context().dispatcher());
    this.replies = new DirectReplies(self(), config);
    this.refusal = CopiedSection.refusal(classic, config, path);
  }

  /**
   * Returns the journal's clients. They are looked up for each request rather than in the
   * constructor, so that a configuration error fails the entity's request.
   */
  private JournalClients clients() {
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    return JournalGroup.of(system).clients();
  }

  private JournalClient client(String persistenceId) {
    return clients().of(persistenceId);
  }

  @Override
  public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
    if (message instanceof WriteMessages write && replies.mayReplyTo(write.persistentActor())) {
      writeAndReply(write);
      return;
    }
    request = message;
    super.aroundReceive(receive, message);
    request = null;
  }

  private void writeAndReply(WriteMessages asked) {
    Seq<AtomicWrite> adapted;
    try {
      adapted = preparePersistentBatch(asked.messages());
    } catch (Throwable byAdapter) {
      if (!NonFatal.apply(byAdapter)) {
        throw byAdapter;
      }
      replies.rejected(asked, byAdapter);
      return;
    }
    if (adapted.isEmpty()) { // The request has only defer() calls, and no events.
      replies.written(asked, List.of());
      return;
    }
    var unused =
        write(asked.persistentActor(), CollectionConverters.asJava(adapted))
            .whenComplete((rejections, failure) -> {
              if (failure == null) {
                replies.written(asked, rejections);
              } else {
                replies.failed(asked, Completions.cause(failure));
              }
            });
  }

  /**
   * If an event adapter throws, the whole batch is rejected. This override then records the batch's
   * sequence numbers as skipped.
   */
  @Override
  public Seq<AtomicWrite> preparePersistentBatch(Seq<PersistentEnvelope> batch) {
    try {
      return super.preparePersistentBatch(batch);
    } catch (Throwable byAdapter) {
      for (PersistentEnvelope envelope : CollectionConverters.asJava(batch)) {
        if (envelope instanceof AtomicWrite write) {
          skip(write, follows(write));
          failing.note(write.persistenceId());
        }
      }
      throw byAdapter;
    }
  }

  /** An atomic write, and the futures of its serialized events. */
  private record Accepted(AtomicWrite write, List<CompletableFuture<EntityEvent>> events) {}

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    ActorRef writer = request instanceof WriteMessages asked ? asked.persistentActor() : null;
    return ScalaFutures.of(write(writer, messages).thenApply(rejections -> rejections));
  }

  /**
   * Stores the writes of one request, which all have the same persistence id.
   *
   * @return for each write, the exception that rejected it, if any. The stage may complete on the
   *     thread of a Raft member
   */
  private CompletionStage<List<Optional<Exception>>> write(
      @Nullable ActorRef writer, Iterable<AtomicWrite> messages) {
    long nowMillis = time.timeOfDayMicros() / 1000;
    List<Accepted> accepted = new ArrayList<>(1);
    List<CompletableFuture<EntityEvent>> all = new ArrayList<>(1);
    for (AtomicWrite write : messages) {
      List<CompletableFuture<EntityEvent>> events = new ArrayList<>(write.size());
      for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
        events.add(conversion.toStored(event, nowMillis));
      }
      accepted.add(new Accepted(write, events));
      all.addAll(events);
    }
    CompletableFuture<?> serialized =
        CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
            .exceptionally(ofOneWrite -> null);
    return turns.take(
        accepted.get(0).write().persistenceId(),
        sent -> serialized.thenCompose(ended -> send(writer, accepted, sent)));
  }

  private CompletionStage<List<Optional<Exception>>> send(
      @Nullable ActorRef writer, List<Accepted> accepted, Runnable sent) {
    AtomicWrite first = accepted.get(0).write();
    String id = first.persistenceId();
    if (first.lowestSequenceNr() == 1) {
      epochs.beginsHistory(writer, id, client(id).epoch());
    } else {
      epochs.requireCurrent(writer, id, client(id).epoch());
    }
    JoinedWrites writes = new JoinedWrites(clients());
    List<Optional<Exception>> rejections = new ArrayList<>(accepted.size());
    for (Accepted one : accepted) {
      rejections.add(addOrReject(one, writes));
    }
    return writes.send(sent, afterMailbox).thenApply(stored -> rejections);
  }

  private Optional<Exception> addOrReject(Accepted accepted, JoinedWrites writes) {
    AtomicWrite write = accepted.write();
    long follows = follows(write);
    try {
      List<EntityEvent> events = new ArrayList<>(write.size());
      accepted.events().forEach(event -> events.add(event.join()));
      writes.add(write.persistenceId(), follows, events);
      return Optional.empty();
    } catch (RuntimeException thrown) {
      if (accepted.events().stream().anyMatch(CompletableFuture::isCompletedExceptionally)) {
        failing.note(write.persistenceId());
      }
      Throwable cause = Completions.cause(thrown);
      if (cause instanceof JournalRequestException late
          && late.reason() == JournalRequestException.Reason.UNAVAILABLE) {
        throw late; // a serializer's timeout is a failure, not a rejection
      }
      skip(write, follows);
      return Optional.of(
          cause instanceof Exception rejection ? rejection : new IllegalArgumentException(cause));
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
   * Returns the highest sequence number, and makes this process the only writer of the id. Pekko
   * calls this in every recovery.
   *
   * @param ofSnapshot the sequence number of the entity's snapshot. It can exceed the highest
   *     stored number, if the entity saved the snapshot after a rejected event. The entity then
   *     continues from the snapshot's number
   */
  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long ofSnapshot) {
    ReplayMessages recovery = request instanceof ReplayMessages replay ? replay : null;
    return ScalaFutures.of(
        turns
            .send(persistenceId, () -> client(persistenceId).open(persistenceId, afterMailbox))
            .thenApply(highest -> {
              long epoch = client(persistenceId).epoch();
              if (loaded.isOutdated(persistenceId, ofSnapshot, epoch)) {
                throw PagedReplay.restoredDuringRecovery(persistenceId);
              }
              if (recovery != null) {
                epochs.recovered(recovery.persistentActor(), persistenceId, epoch);
              }
              JournalGroup.of(system).outlived().noteRecovery(persistenceId);
              return highest;
            })
            .whenComplete((highest, failure) -> {
              if (failure == null) {
                skipped.skip(persistenceId, SkippedNumbers.NEXT_WRITER, highest, ofSnapshot);
              }
              if (failure != null || highest <= ofSnapshot) {
                loaded.take(persistenceId, ofSnapshot); // no replay follows
              } else if (recovery != null && recovery.toSequenceNr() > ofSnapshot) {
                recovering.add(persistenceId, recovery.persistentActor());
              }
            }));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId, long from, long to, long max, Consumer<PersistentRepr> receiver) {
    SnapshotCriteria snapshots = loaded.take(persistenceId, from - 1);
    return ScalaFutures.of(
        new PagedReplay(
                client(persistenceId),
                replays,
                persistenceId,
                to,
                snapshots,
                event ->
                    failing.watch(
                        persistenceId,
                        conversion.toPersistent(persistenceId, event).thenAccept(receiver)),
                recovering.take(persistenceId))
            .start(from, max));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long to) {
    ActorRef actor = request instanceof DeleteMessagesTo delete ? delete.persistentActor() : null;
    return ScalaFutures.of(
        turns.send(
            persistenceId,
            () -> {
              JournalClient client = client(persistenceId);
              epochs.requireCurrent(actor, persistenceId, client.epoch());
              return client.deleteTo(persistenceId, Math.max(0, to));
            }));
  }
}
