package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Systems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same random programs on the replicated journal and on pekko-persistence-jdbc, and
 * compares what their entities and queries observe. {@code -Draft.jdbc.seeds=N} and {@code
 * -Draft.seed.first=S} choose the seeds.
 */
@Tag("sweep")
class SameAsJdbcTest {
  private static final int SEEDS = Integer.getInteger("raft.jdbc.seeds", 6);
  private static final long FIRST = Long.getLong("raft.seed.first", 1);
  private static final int STEPS = 80;

  /** A small limit, so that some requests are sent in parts. */
  private static final String SMALL_COMMANDS = "pekko-raft.max-command-bytes = 32 KiB\n";

  private static final String QUICK_QUERIES =
      """
      jdbc-read-journal.refresh-interval = 10 ms
      jdbc-read-journal.journal-sequence-retrieval { query-delay = 10 ms, max-tries = 2 }
      """;

  @Test
  void entities_and_queries_observe_the_same_on_both_journals(@TempDir Path directory)
      throws Exception {
    try (Systems own = new Systems(directory.resolve("own"), "a");
        Systems other = new Systems(directory.resolve("other"), "a")) {
      ActorSystem<?> replicated = ready(own.start("a", PATIENT + SMALL_COMMANDS));
      ActorSystem<?> jdbc = other.start("a", new JdbcDatabase().asDefault() + QUICK_QUERIES);
      for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
        assertThat(new RandomProgram(replicated, "pekko-raft.journal.query", seed).run())
            .as("with -Draft.seed.first=%d", seed)
            .containsExactlyElementsOf(new RandomProgram(jdbc, "jdbc-read-journal", seed).run());
      }
    }
  }

  private static final class RandomProgram {
    private final ExtendedActorSystem classic;
    private final ActorSystem<?> system;
    private final ReadJournal queries;
    private final SplittableRandom random;
    private final String name;
    private final Map<String, ActorRef> actors = new HashMap<>();
    private final List<String> observed = new ArrayList<>();
    private Diary diary;
    private Note note;
    private int events;

    RandomProgram(ActorSystem<?> system, String readJournal, long seed) {
      this.system = system;
      this.classic = (ExtendedActorSystem) system.classicSystem();
      this.queries = PersistenceQuery.get(system).getReadJournalFor(ReadJournal.class, readJournal);
      this.random = new SplittableRandom(seed);
      this.name = "seed" + seed + "-";
      this.diary = newDiary();
      this.note = new Note(system, name);
    }

    List<String> run() throws Exception {
      for (int i = 0; i < STEPS; i++) {
        String id = name + random.nextInt(2);
        int kind = random.nextInt(14);
        observed.add(i + ": step " + kind + " of " + id + " gives " + step(kind, id));
      }
      return observed;
    }

    private Object step(int kind, String id) throws Exception {
      int number = random.nextInt(events + 2);
      return switch (kind) {
        case 0, 1 -> {
          List<Tagged> some = newEvents(0);
          yield ask(id, actor -> actor.write(some));
        }
        case 2 -> {
          List<Tagged> large = newEvents(20_000);
          var unused = send(id, actor -> actor.writeWithoutWaiting(large));
          yield crashAndRecover(id);
        }
        case 3 -> ask(id, actor -> actor.deleteMessages(Math.min(number, actor.lastSequenceNr())));
        case 4 -> ask(id, actor -> actor.saveSnapshot(String.join(" ", actor.state)));
        case 5 ->
            ask(
                id,
                actor ->
                    actor.deleteSnapshots(
                        SnapshotSelectionCriteria.create(number, Long.MAX_VALUE)));
        case 6 -> crashAndRecover(id);
        case 7 ->
            all(
                ((CurrentEventsByPersistenceIdQuery) queries)
                    .currentEventsByPersistenceId(id, number / 4, number));
        case 8 ->
            all(((CurrentEventsByTagQuery) queries).currentEventsByTag(name, Offset.noOffset()));
        case 9 -> idsWithEvents();
        case 10 -> await(diary.append(number + ",", ";"));
        case 11 -> await(note.append(number + ","));
        case 12 -> {
          note = new Note(system, name);
          yield await(note.read());
        }
        default -> {
          diary = newDiary();
          yield await(diary.read());
        }
      };
    }

    /**
     * Returns the persistence ids that still have events. An id whose events were all deleted is
     * omitted, because the replicated journal lists it and JDBC does not.
     */
    private List<String> idsWithEvents() throws Exception {
      var byId = (CurrentEventsByPersistenceIdQuery) queries;
      return await(
              ((CurrentPersistenceIdsQuery) queries)
                  .currentPersistenceIds()
                  .filter(id -> id.contains(name))
                  .flatMapConcat(id -> byId.currentEventsByPersistenceId(id, 0, Long.MAX_VALUE))
                  .map(EventEnvelope::persistenceId)
                  .runWith(Sink.seq(), system))
          .stream()
          .distinct()
          .sorted()
          .toList();
    }

    private Diary newDiary() {
      return new Diary(
          system, name, RetentionCriteria.snapshotEvery(4, 1).withDeleteEventsOnSnapshot());
    }

    private List<Tagged> newEvents(int padding) {
      return IntStream.range(0, random.nextInt(1, 5))
          .mapToObj(i -> new Tagged("e" + ++events + " ".repeat(padding), Set.of(name)))
          .toList();
    }

    private String crashAndRecover(String id) throws Exception {
      var unused =
          send(
              id,
              actor -> {
                throw new IllegalStateException("a crash that the test has planned");
              });
      return ask(id, actor -> actor.answer(actor.lastSequenceNr() + " " + actor.state));
    }

    private String ask(String id, Consumer<Entity> action) throws Exception {
      return await(send(id, action));
    }

    private CompletableFuture<String> send(String id, Consumer<Entity> action) {
      Run run = new Run(action, new CompletableFuture<>());
      actors
          .computeIfAbsent(
              id,
              first -> classic.systemActorOf(Props.create(Entity.class, () -> new Entity(id)), id))
          .tell(run, ActorRef.noSender());
      return run.answer();
    }

    private List<String> all(Source<EventEnvelope, ?> query) throws Exception {
      return await(
          query
              .map(it -> it.persistenceId() + " " + it.sequenceNr() + " " + text(it.event()))
              .runWith(Sink.seq(), system));
    }
  }

  private record Run(Consumer<Entity> action, CompletableFuture<String> answer) {}

  private static String text(Object event) {
    return (event instanceof Tagged tagged ? tagged.payload() : event).toString().strip();
  }

  /**
   * An entity whose state is the list of its events. It performs the action of each {@link Run},
   * and answers with the first result of that action.
   */
  private static final class Entity extends AbstractPersistentActor {
    final List<String> state = new ArrayList<>();
    private final String id;
    private CompletableFuture<String> answer = new CompletableFuture<>();

    Entity(String id) {
      this.id = id;
    }

    void write(List<Tagged> events) {
      persistAll(events, event -> state.add(text(event)));
      defer("end", end -> answer(lastSequenceNr() + " " + state));
    }

    void writeWithoutWaiting(List<Tagged> events) {
      events.forEach(event -> persistAsync(event, stored -> state.add(text(stored))));
    }

    void answer(String text) {
      answer.complete(text);
    }

    @Override
    public String persistenceId() {
      return id;
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(SnapshotOffer.class, offer -> state.add("(" + offer.snapshot() + ")"))
          .match(String.class, event -> state.add(text(event)))
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(
              Run.class,
              run -> {
                answer = run.answer();
                run.action().accept(this);
              })
          .matchAny(reply -> answer(reply.getClass().getSimpleName()))
          .build();
    }
  }
}
