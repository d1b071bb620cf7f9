package io.pekkoraft.singleton.contract;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** An in-memory journal that all nodes share. Its writes are slow, so that commands are stashed. */
public final class SlowJournal extends AsyncWriteJournal {
  private static final Map<String, List<PersistentRepr>> EVENTS = new ConcurrentHashMap<>();

  private static List<PersistentRepr> events(String id) {
    return EVENTS.computeIfAbsent(id, any -> new CopyOnWriteArrayList<>());
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    List<Optional<Exception>> results = new ArrayList<>();
    for (AtomicWrite write : writes) {
      write.payload().foreach(events(write.persistenceId())::add);
      results.add(Optional.empty());
    }
    return FutureConverters.asScala(
        new CompletableFuture<Iterable<Optional<Exception>>>()
            .completeOnTimeout(results, 100, TimeUnit.MILLISECONDS));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String id, long from, long to, long max, Consumer<PersistentRepr> replay) {
    events(id).stream().limit(to).skip(from - 1).limit(max).forEach(replay);
    return FutureConverters.asScala(CompletableFuture.allOf());
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String id, long from) {
    return Future.successful((long) events(id).size());
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String id, long to) {
    return FutureConverters.asScala(
        CompletableFuture.failedFuture(
            new UnsupportedOperationException("This journal deletes nothing.")));
  }
}
