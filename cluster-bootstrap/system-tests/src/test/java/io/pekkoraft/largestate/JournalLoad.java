package io.pekkoraft.largestate;

import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.StampedEvent;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * Sends the requests of {@link LargeJournal}. Persistence ids are numbered, and have one event
 * each.
 */
final class JournalLoad {
  /** The events are random bytes, so the store cannot compress them. */
  static final int EVENT_BYTES = 1000;

  private static final int OUTSTANDING = 2048;
  private static final int SAMPLES = 2000;
  private static final int BYTE_ARRAY_SERIALIZER = 4;

  private final ActorSystem<?> system;
  private final JournalClient client;

  JournalLoad(ActorSystem<?> system) {
    this.system = system;
    this.client = JournalGroup.of(system).clients().all().get(0);
  }

  /** Writes the ids with {@code from <= number < to}. */
  void fill(long from, long to) {
    Queue<CompletionStage<Void>> waiting = new ArrayDeque<>();
    for (long number = from; number < to; number++) {
      waiting.add(write(number, List.of()));
      if (waiting.size() == OUTSTANDING) {
        await(waiting.remove());
      }
    }
    waiting.forEach(JournalLoad::await);
  }

  /** Writes new ids one after the other, and returns the median and p99 latency. */
  List<Long> timeWrites(long from) {
    return medianAndP99(sample -> await(write(from + sample, List.of())));
  }

  /** Recovers random ids with numbers below {@code ids}, and checks their events. */
  List<Long> timeRecoveries(long ids, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    return medianAndP99(sample -> recover(random.nextLong(ids)));
  }

  /** Measures the time from the start of a write until a live query by tag delivers its event. */
  List<Long> timeLiveQuery(long from) {
    String tag = "live-" + from;
    var seen =
        RaftReadJournal.get(system)
            .eventsByTag(tag, Offset.noOffset())
            .runWith(Sink.queue(), system);
    try {
      return medianAndP99(sample -> {
        CompletionStage<Void> written = write(from + sample, List.of(tag));
        String id = await(seen.pull()).orElseThrow().persistenceId();
        if (!id.equals(id(from + sample))) {
          throw new IllegalStateException("The query delivered " + id + " out of order.");
        }
        await(written);
      });
    } finally {
      seen.cancel();
    }
  }

  private void recover(long number) {
    long highest = await(client.open(id(number)));
    List<StampedEvent> events =
        await(client.eventsOf(id(number), 1, highest, 10, client.seenSoFar())).items();
    if (events.size() != 1 || !events.get(0).event().payload().equals(payload(number))) {
      throw new IllegalStateException(id(number) + " has the wrong events: " + events);
    }
  }

  private CompletionStage<Void> write(long number, List<String> tags) {
    EntityEvent event = new EntityEvent(1, "writer", "", payload(number), null, tags, 0);
    return client.write(id(number), 0, List.of(event));
  }

  /** Hashes the number, so that consecutive ids are scattered over the key space, as UUIDs are. */
  private static String id(long number) {
    return "Order|" + Long.toHexString(new SplittableRandom(number).nextLong());
  }

  private static SerializedValue payload(long number) {
    byte[] bytes = new byte[EVENT_BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return new SerializedValue(BYTE_ARRAY_SERIALIZER, "", bytes);
  }

  /** Returns the median and p99 latency in microseconds. */
  private static List<Long> medianAndP99(IntConsumer request) {
    long[] micros = new long[SAMPLES];
    for (int sample = 0; sample < SAMPLES; sample++) {
      long began = System.nanoTime();
      request.accept(sample);
      micros[sample] = (System.nanoTime() - began) / 1000;
    }
    Arrays.sort(micros);
    return List.of(micros[SAMPLES / 2], micros[SAMPLES * 99 / 100]);
  }

  static <T> T await(CompletionStage<T> stage) {
    return stage
        .toCompletableFuture()
        .orTimeout(LargeGroup.PATIENCE.toSeconds(), TimeUnit.SECONDS)
        .join();
  }
}
