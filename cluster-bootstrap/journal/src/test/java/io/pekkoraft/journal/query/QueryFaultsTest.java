package io.pekkoraft.journal.query;

import static io.pekkoraft.journal.query.QueryCluster.LIMIT;
import static io.pekkoraft.journal.query.QueryCluster.MEMBERS;
import static org.apache.pekko.persistence.query.Offset.noOffset;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.journal.JournalQueryException.Reason;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.query.QueryCluster.Running;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests queries that run while the journal's members fail. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class QueryFaultsTest {
  private static final String TAG = "all";

  private final List<String> confirmed = new ArrayList<>();
  private final Map<String, List<EventEnvelope>> delivered = new TreeMap<>();
  private final List<JournalQueryException> failures = new ArrayList<>();
  private boolean isWriting;
  private int written;

  /** An entity that stores two events for each command. Its state is the number of its events. */
  private final class Writer extends EventSourcedBehavior<String, String, Integer> {
    Writer(String id) {
      super(
          PersistenceId.of("Writer", id),
          SupervisorStrategy.restartWithBackoff(Duration.ofMillis(100), Duration.ofSeconds(1), 0));
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<String, String, Integer> commandHandler() {
      return (count, command) -> {
        if (!isWriting) {
          return Effect().none();
        }
        List<String> events = List.of("event " + written++, "event " + written++);
        return Effect().persist(events).thenRun(() -> confirmed.addAll(events));
      };
    }

    @Override
    public EventHandler<Integer, String> eventHandler() {
      return (count, event) -> count + 1;
    }

    @Override
    public Set<String> tagsFor(String event) {
      return Set.of(TAG);
    }
  }

  /**
   * Each process writes events and runs a query. After a restart, it resumes the query from the
   * last offset that it received.
   */
  private Behavior<Void> process(String name) {
    return Behaviors.setup(context -> {
      ActorSystem<Void> system = context.getSystem();
      ActorRef<String> writer = context.spawn(new Writer(name), "writer");
      Duration interval = Duration.ofMillis(700);
      var unused =
          system
              .scheduler()
              .scheduleWithFixedDelay(
                  interval, interval, () -> writer.tell("write"), system.executionContext());
      List<EventEnvelope> seen = delivered.computeIfAbsent(name, first -> new ArrayList<>());
      Offset offset = seen.isEmpty() ? noOffset() : seen.get(seen.size() - 1).offset();
      var ignored =
          RaftReadJournal.get(system)
              .eventsByTag(TAG, offset)
              .runForeach(seen::add, system)
              .whenCompleteAsync(
                  (done, thrown) -> {
                    if (thrown instanceof JournalQueryException failure
                        && failure.reason() != Reason.CLOSED) {
                      failures.add(failure);
                    }
                  },
                  Runnable::run);
      return Behaviors.empty();
    });
  }

  @Test
  void each_event_is_delivered_once_and_in_order_under_faults_with_clocks_an_hour_apart() {
    runWithFaults(1, Duration.ofSeconds(20));
  }

  @Tag("sweep")
  @ParameterizedTest
  @ValueSource(longs = {2, 3, 4, 5, 6, 7})
  void each_event_is_delivered_once_and_in_order_for_more_seeds(long seed) {
    runWithFaults(seed, Duration.ofSeconds(40));
  }

  private void runWithFaults(long seed, Duration duration) {
    ApplicationTestKit kit =
        QueryCluster.configured(ApplicationTestKit.ofGuardian(this::process)).seed(seed);
    try (QueryCluster world = new QueryCluster(kit)) {
      ApplicationCluster cluster = world.cluster;
      isWriting = true;
      cluster.machine("b").setTimeOfDayError(Duration.ofHours(-1));
      cluster.elapse(Duration.ofSeconds(2));
      cluster.machine("c").setTimeOfDayError(Duration.ofHours(1));
      cluster.faults(duration);
      world.awaitSize(confirmed, confirmed.size() + 12);
      isWriting = false;
      cluster.elapse(Duration.ofSeconds(12)); // lets pending writes finish

      RaftReadJournal journal = world.journal("a");
      List<EventEnvelope> stored = world.all("a", journal.currentEventsByTag(TAG, noOffset()));
      List<Object> events = stored.stream().map(EventEnvelope::event).toList();
      assertThat(events).doesNotHaveDuplicates().containsAll(confirmed);
      assertThat(failures).isEmpty();
      for (String name : MEMBERS) {
        assertThat(delivered.get(name)).as(name).map(EventEnvelope::event).isEqualTo(events);
        String id = "Writer|" + name;
        List<EventEnvelope> own =
            world.all("a", journal.currentEventsByPersistenceId(id, 0, Long.MAX_VALUE));
        assertThat(stored).filteredOn(event -> event.persistenceId().equals(id)).isEqualTo(own);
        assertThat(own)
            .map(EventEnvelope::sequenceNr)
            .isEqualTo(LongStream.rangeClosed(1, own.size()).boxed().toList());
      }
      for (int i = 0; i < events.size(); i++) {
        Offset offset =
            i % 3 == 0 ? TimestampOffsets.after(stored.subList(0, i + 1)) : stored.get(i).offset();
        var resumed = journal.currentEventsBySlices("Writer", 0, 1023, offset).take(3);
        assertThat(world.all("a", resumed.map(envelope -> envelope.event())))
            .isEqualTo(events.subList(i + 1, Math.min(i + 4, events.size())));
      }
    }
  }

  @Test
  void streams_wait_through_a_lost_majority_and_fail_when_the_journal_is_restored(
      @TempDir Path files) {
    String listed =
        """
        pekko-raft.node.members = [
          { id = a, host = a, port = 2551 }
          { id = b, host = b, port = 2551 }
          { id = c, host = c, port = 2551 }
        ]
        """;
    ApplicationTestKit kit =
        QueryCluster.kit()
            .processes(4)
            .config("d", listed + "pekko-raft.node { id = \"\", data-dir = \"\" }");
    for (String member : MEMBERS) {
      kit = kit.config(member, listed);
    }
    try (QueryCluster world = new QueryCluster(kit)) {
      ApplicationCluster cluster = world.cluster;
      RaftReadJournal remote = world.journal("d");
      RaftJournal atA = cluster.on("a", RaftJournal::get);
      CompletionStage<?> ready = cluster.on("a", system -> atA.whenReady(LIMIT));
      cluster.await("the journal", LIMIT, ready);
      Backup empty = new Backup(cluster, "a", atA.member().orElseThrow(), files);
      world.store("id", TAG, "1");
      Running<EventEnvelope> live = world.run("d", remote.eventsByTag(TAG, noOffset()));
      world.awaitSize(live.items(), 1);
      RaftProjection<Offset, ?> projection = cluster.on("d", QueryFaultsTest::seldomSaving);
      cluster.on("d", system -> system.systemActorOf(projection.behavior(), "p", Props.empty()));
      cluster.elapse(Duration.ofSeconds(1));

      MEMBERS.forEach(cluster::crash);
      Running<EventEnvelope> current = world.run("d", remote.currentEventsByTag(TAG, noOffset()));
      Throwable single = world.failureOf(cluster.on("d", system -> remote.timestampOf("id", 1)));
      cluster.elapse(Duration.ofSeconds(15));
      MEMBERS.forEach(cluster::start);
      cluster.await("the current query", LIMIT, current.ended());
      world.store("id", TAG, "2");
      world.awaitSize(live.items(), 2);
      assertThat(current.items()).map(EventEnvelope::event).containsExactly("1");

      MEMBERS.forEach(cluster::crash);
      empty.restoreAt("a");
      cluster.start("a");
      cluster.elapse(Duration.ofSeconds(10));
      Throwable running = world.failureOf(live.ended());
      Offset lost = live.items().get(1).offset();
      Throwable resumed = world.failureOf(world.run("d", remote.eventsByTag(TAG, lost)).ended());
      assertThat(List.of(single, running, resumed))
          .map(failure -> ((JournalQueryException) failure).reason())
          .containsExactly(Reason.UNAVAILABLE, Reason.EPOCH_CHANGED, Reason.UNKNOWN_OFFSET);
      assertThat(live.items()).map(EventEnvelope::event).containsExactly("1", "2");
      assertThat(world.find("d", projection::storedOffset))
          .as("the projection must not store a lost offset")
          .isEmpty();
    }
  }

  private static RaftProjection<Offset, ?> seldomSaving(ActorSystem<?> system) {
    return RaftProjection.atLeastOnce(
            ProjectionId.of("test", TAG),
            EventSourcedProvider.eventsByTag(system, RaftReadJournal.IDENTIFIER, TAG),
            () -> Handler.fromFunction(next -> CompletableFuture.completedFuture(Done.done())))
        .withSaveOffset(100, Duration.ofHours(1));
  }
}
