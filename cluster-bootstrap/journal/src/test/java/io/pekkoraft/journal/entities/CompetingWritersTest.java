package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every process keeps writing to the same two entities under random faults. The {@link Diary} is
 * event-sourced, and the {@link Note} has a durable state.
 */
@Tag("sweep")
class CompetingWritersTest {
  private static final Duration PAUSE = Duration.ofMillis(300);

  /** The states that entities had when a write was confirmed. */
  private final List<String> diaries = new ArrayList<>();

  private final List<String> notes = new ArrayList<>();
  private int written;
  private boolean isOver;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void no_confirmed_write_is_lost_none_is_stored_twice_and_no_history_forks(long seed) {
    ApplicationTestKit kit =
        ApplicationTestKit.of(system -> new Writer(system).start())
            .config(SimulatedEntities.INCLUDE + "pekko-raft.snapshots.every-entries = 40")
            .config("pekko.loglevel = OFF")
            .seed(seed);
    try (SimulatedEntities entities = SimulatedEntities.start(kit)) {
      entities.cluster().faults(Duration.ofSeconds(30));
      isOver = true;
      entities.cluster().names().forEach(entities::awaitReady);
      entities.cluster().elapse(Duration.ofSeconds(11));

      assertContinues(entities.await(entities.diary("a", "1").read()), diaries);
      assertContinues(entities.await(entities.note("a", "1").read()), notes);
    }
  }

  private static void assertContinues(String last, List<String> confirmed) {
    assertThat(confirmed).hasSizeGreaterThan(10).allMatch(last::startsWith);
    assertThat(last.split(";", -1)).doesNotHaveDuplicates();
  }

  /** Writes to both entities from one process, and restarts an entity that has failed. */
  private final class Writer {
    private final ActorSystem<?> system;
    private Diary diary;
    private Note note;

    Writer(ActorSystem<?> system) {
      this.system = system;
      this.diary = new Diary(system, "1");
      this.note = new Note(system, "1");
    }

    void start() {
      var unused =
          system
              .scheduler()
              .scheduleWithFixedDelay(PAUSE, PAUSE, this::write, system.executionContext());
    }

    private void write() {
      if (isOver) {
        return;
      }
      diary = diary.isStopped() ? new Diary(system, "1") : diary;
      note = note.isStopped() ? new Note(system, "1") : note;
      int number = ++written;
      collect(diary.append(String.valueOf(number), ";"), diaries);
      collect(note.append(number + ";"), notes);
    }

    private static void collect(CompletableFuture<String> state, List<String> confirmed) {
      var unused = state.thenAccept(confirmed::add);
    }
  }
}
