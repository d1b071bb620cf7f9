package io.pekkoraft.persistence.wal;

import com.typesafe.config.Config;
import io.pekkoraft.persistence.file.TransientRetry;
import io.pekkoraft.persistence.wal.format.EventRecord;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.store.WalStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol.WriteMessages;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;
import scala.util.control.NonFatal;

/**
 * The journal plug-in {@code pekko-raft.persistence.journal}.
 *
 * <p>A write is acknowledged when it is durable. Each event's sequence number must be above the
 * highest stored one of its persistence id. Otherwise there is probably a second writer, and the
 * whole request fails. Pekko then stops the actor. A serialization failure rejects only the
 * affected atomic write.
 *
 * <p>After damage or a failed flush, or if the store cannot be opened, requests fail until the
 * actor system restarts or {@link WalStores#reopen} is called. Events that were durable before a
 * storage error can still be replayed. If a transient error, such as a full disk, keeps the store
 * from opening, a recovering actor waits instead of failing.
 *
 * <p>The queue of serialized events is bounded in bytes. When it is full, further requests wait
 * without being serialized. Their number is bounded too, because each actor has at most one waiting
 * request.
 */
public final class WalJournal extends AsyncWriteJournal {
  private final EventSerialization serialization;
  private final WalHandle handle;
  private final TransientRetry reads;
  private final boolean directReplies;

  /** Called by Pekko Persistence with the plug-in's section of the configuration. */
  public WalJournal(Config config) {
    ExtendedActorSystem system = (ExtendedActorSystem) context().system();
    this.serialization = new EventSerialization(system);
    this.reads =
        new TransientRetry(
            system.scheduler(),
            system.dispatchers().lookup(config.getString("background-dispatcher")));
    this.directReplies =
        config.getBoolean("direct-replies")
            && !config.getBoolean("write-response-global-order")
            && config.getDuration("circuit-breaker.call-timeout").isZero();
    this.handle = WalStores.get(system).open(config);
  }

  private WalStore store() {
    return handle.store();
  }

  /**
   * Handles writes directly, bypassing Pekko's circuit breaker and its chain of futures. When many
   * writes share a flush, the breaker and the futures would be the largest cost of a write.
   */
  @Override
  public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
    if (directReplies && message instanceof WriteMessages request) {
      writeDirectly(request);
    } else {
      super.aroundReceive(receive, message);
    }
  }

  private void writeDirectly(WriteMessages request) {
    WriteReply.Direct reply = new WriteReply.Direct(request, self());
    Seq<AtomicWrite> prepared;
    try {
      prepared = preparePersistentBatch(request.messages());
    } catch (Throwable byEventAdapter) {
      if (!NonFatal.apply(byEventAdapter)) {
        throw byEventAdapter;
      }
      inTurn(() -> reply.rejected(byEventAdapter));
      return;
    }
    if (prepared.isEmpty()) {
      // The request contains no events, only messages from the actor's defer calls.
      inTurn(() -> reply.written(List.of()));
    } else {
      write(CollectionConverters.asJava(prepared), reply);
    }
  }

  /**
   * Sends a reply that needs no disk write, but only after all replies to earlier requests. A
   * persistent actor matches replies to requests by their order. A reply consists of several
   * messages, and the actor sends its next request after the first of them. An immediate reply to
   * that next request could overtake the remaining messages.
   */
  private void inTurn(Runnable answer) {
    try {
      store().afterOutstanding(failure -> answer.run());
    } catch (RuntimeException notOpen) {
      answer.run();
    }
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    Promise<Iterable<Optional<Exception>>> promise = Futures.promise();
    write(messages, WriteReply.to(promise));
    return promise.future();
  }

  private void write(Iterable<AtomicWrite> messages, WriteReply reply) {
    try {
      WalStore store = store();
      store.whenRoom(() -> write(store, messages, reply));
    } catch (RuntimeException notOpen) {
      reply.failed(notOpen);
    }
  }

  private void write(WalStore store, Iterable<AtomicWrite> messages, WriteReply reply) {
    List<EventRecord> events = new ArrayList<>(1);
    @Nullable List<Optional<Exception>> rejections = null;
    int count = 0;
    for (AtomicWrite write : messages) {
      Exception rejection = addRecords(write, events);
      if (rejection != null && rejections == null) {
        rejections = new ArrayList<>(Collections.nCopies(count, Optional.empty()));
      }
      if (rejections != null) {
        rejections.add(Optional.ofNullable(rejection));
      }
      count++;
    }
    // To Pekko, an empty list means that no write was rejected.
    List<Optional<Exception>> results = rejections == null ? List.of() : rejections;
    if (events.isEmpty()) {
      store.afterOutstanding(failure -> reply.written(results));
      return;
    }
    try {
      store.write(events, failure -> reply(reply, failure, results));
    } catch (RuntimeException notWritten) {
      reply.failed(notWritten);
    }
  }

  private static void reply(
      WriteReply reply, @Nullable Throwable failure, List<Optional<Exception>> results) {
    if (failure == null) {
      reply.written(results);
    } else {
      reply.failed(failure);
    }
  }

  /**
   * Adds all records of an atomic write and returns null, or adds none and returns the rejection.
   */
  private @Nullable Exception addRecords(AtomicWrite write, List<EventRecord> events) {
    int before = events.size();
    try {
      for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
        events.add(serialization.toRecord(event));
      }
      return null;
    } catch (Exception rejection) {
      events.subList(before, events.size()).clear();
      return rejection;
    } catch (Error error) {
      if (!NonFatal.apply(error)) {
        throw error;
      }
      // A non-fatal error, such as a serializer's AssertionError, must not stop the shared journal.
      events.subList(before, events.size()).clear();
      return new IllegalArgumentException("the event cannot be serialized: " + error, error);
    }
  }

  @Override
  @SuppressWarnings("NullAway") // a Void can only be null
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    Promise<@Nullable Void> promise = Futures.promise();
    WalStore store = store();
    store.whenRoom(() ->
        store.deleteTo(
            persistenceId, toSequenceNr, failure -> complete(promise, failure, () -> null)));
    return promise.future();
  }

  /** Each actor's recovery begins with this call, so the actor waits here until the store opens. */
  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    Promise<Long> promise = Futures.promise();
    handle.afterWaitForRoom(() -> readHighest(persistenceId, promise));
    return promise.future();
  }

  private void readHighest(String persistenceId, Promise<Long> promise) {
    try {
      WalStore store = store();
      Supplier<Long> highest = () -> store.highest(persistenceId);
      store.whenRoom(() -> store.afterOutstanding(failure -> complete(promise, failure, highest)));
    } catch (RuntimeException notOpen) {
      promise.failure(notOpen);
    }
  }

  @Override
  @SuppressWarnings("NullAway") // a Void can only be null
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replayCallback) {
    WalStore store = store();
    // If the replay is retried, it continues after the events that were already delivered.
    AtomicLong next = new AtomicLong(fromSequenceNr);
    AtomicLong left = new AtomicLong(max);
    Consumer<EventRecord> deliver =
        record -> {
          replayCallback.accept(serialization.fromRecord(record));
          next.set(record.sequenceNr() + 1);
          left.decrementAndGet();
        };
    Callable<@Nullable Void> replay =
        () -> {
          store.replay(persistenceId, next.get(), toSequenceNr, left.get(), deliver);
          return null;
        };
    return reads.run(replay);
  }

  private static <T extends @Nullable Object> void complete(
      Promise<T> promise, @Nullable Throwable failure, Supplier<T> result) {
    if (failure == null) {
      try {
        promise.success(result.get());
      } catch (WalException refused) {
        promise.failure(refused);
      }
    } else {
      promise.failure(failure);
    }
  }
}
