package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.INCLUDE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.log.NodeId;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real actor systems, sockets and files. */
@Tag("slow")
class EntitiesOnRocksDbTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String PATIENT =
      INCLUDE
          + """
          pekko-raft.election-timeout = 2 s
          pekko-raft.request-timeout = 90 s
          pekko-raft.journal.events.recovery-event-timeout = 90 s
          pekko-raft.journal.state.recovery-timeout = 90 s
          """;

  @Test
  void entities_survive_a_restart_a_lost_store_a_recovery_and_a_restore(@TempDir Path directory)
      throws Exception {
    Path backup = directory.resolve("journal.backup");
    try (Systems systems = new Systems(directory, "a", "b")) {
      ActorSystem<?> a = systems.start("a", PATIENT);
      systems.start("b", PATIENT);
      Diary diary = new Diary(ready(a), "1");
      await(diary.append("stored"));
      await(new Note(a, "1").append("note"));
      await(member(a).backup(backup, LIMIT));
      await(diary.append(" committed"));
      await(member(a).snapshot(LIMIT));
      await(diary.append(" logged"));
      assertThat(systems.data("a").resolve("group-journal/store")).isNotEmptyDirectory();

      systems.kill("a");
      systems.kill("b");
      a = systems.start("a", PATIENT);
      ActorSystem<?> b = systems.start("b", PATIENT);
      assertEntities(a, "stored committed logged");

      assertEntities(b, "stored committed logged");
      await(member(b).snapshot(LIMIT));
      systems.kill("b");
      Files.move(systems.data("b").resolve("group-journal/store"), directory.resolve("damaged"));
      assertEntities(systems.start("b", PATIENT), "stored committed logged");

      systems.kill("a");
      systems.kill("b");
      PrintStream warnings = System.err;
      try (LostMajority lost = LostMajority.of(List.of(systems.data("a")), warnings)) {
        lost.recoverInPlace(new Random(1)::nextLong);
      }
      assertEntities(systems.start("a", PATIENT), "stored committed logged");

      systems.kill("a");
      BackedUpGroups.of(List.of(backup), why -> {})
          .restore(NodeId.of("a"), "", systems.data("a"), true, new Random(2)::nextLong);
      assertEntities(systems.start("a", PATIENT), "stored");
    }
  }

  private static void assertEntities(ActorSystem<?> system, String events) throws Exception {
    assertThat(await(new Diary(ready(system), "1").read())).isEqualTo(events);
    assertThat(await(new Note(system, "1").read())).isEqualTo("note");
  }

  private static ActorSystem<?> ready(ActorSystem<?> system) throws Exception {
    await(RaftJournal.get(system).whenReady(LIMIT));
    return system;
  }

  private static RaftMember member(ActorSystem<?> system) {
    return RaftJournal.get(system).member().orElseThrow();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT.toSeconds() + 10, SECONDS);
  }
}
