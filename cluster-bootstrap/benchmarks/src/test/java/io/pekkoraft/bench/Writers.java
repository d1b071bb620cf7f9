package io.pekkoraft.bench;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/**
 * The event-sourced entities of one process. Under load, each entity persists its next event as
 * soon as the previous one is confirmed. A command contains only its send time.
 */
final class Writers {
  /** The command that only starts an entity. It persists nothing. */
  private static final long START = Long.MIN_VALUE;

  private static final long TIMEOUT_MILLIS = 30_000;

  private final Function<String, RecipientRef<Long>> references;
  private final Set<String> recovered = ConcurrentHashMap.newKeySet();
  private volatile Round round = new Round(Load.forMillis(0, 0, 0));

  private static final class Round {
    final long startNanos = System.nanoTime();
    final Histogram latency = new ConcurrentHistogram(3);
    final AtomicLong writes = new AtomicLong();
    final CountDownLatch writing;
    final Load load;

    Round(Load load) {
      this.load = load;
      this.writing = new CountDownLatch(load.outstanding());
    }
  }

  private final class Writer extends EventSourcedBehavior<Long, byte[], Long> {
    private final String id;

    Writer(String id) {
      super(PersistenceId.of("Writer", id));
      this.id = id;
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public CommandHandler<Long, byte[], Long> commandHandler() {
      return (count, sentNanos) -> {
        if (sentNanos == START) {
          recovered.add(id);
          return Effect().none();
        }
        byte[] event = new byte[round.load.payloadBytes()];
        ThreadLocalRandom.current().nextBytes(event); // so that no store can compress it
        return Effect().persist(event).thenRun(() -> persisted(id, sentNanos));
      };
    }

    @Override
    public EventHandler<Long, byte[]> eventHandler() {
      return (count, event) -> count + 1;
    }
  }

  /**
   * @param references finds the entity with an id
   */
  Writers(Function<String, RecipientRef<Long>> references) {
    this.references = references;
  }

  Behavior<Long> behavior(String id) {
    return new Writer(id);
  }

  void start(String id) {
    send(id, START);
  }

  /** Returns the ids of the entities that have started in this process. */
  List<String> started() {
    return List.copyOf(recovered);
  }

  LoadResult run(Load load) throws InterruptedException {
    List<String> writers = started().subList(0, load.outstanding());
    Round next = new Round(load);
    round = next;
    writers.forEach(id -> send(id, System.nanoTime()));
    if (!next.writing.await(load.millis() + TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException(next.writing.getCount() + " entities have failed or moved");
    }
    return LoadResult.of(
        next.writes.get(), 0, (System.nanoTime() - next.startNanos) / 1e9, next.latency);
  }

  private void persisted(String id, long sentNanos) {
    Round present = round;
    long now = System.nanoTime();
    present.latency.recordValue(now - sentNanos);
    present.writes.incrementAndGet();
    if (now - present.startNanos < TimeUnit.MILLISECONDS.toNanos(present.load.millis())) {
      send(id, now);
    } else {
      present.writing.countDown();
    }
  }

  private void send(String id, long command) {
    references.apply(id).tell(command);
  }
}
