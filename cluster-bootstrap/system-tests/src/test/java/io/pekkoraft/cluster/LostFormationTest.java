package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.directory.LostMajorityTest;
import io.pekkoraft.cluster.formation.FormationActor;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests recovery when the stored events that record how a group was formed are damaged, but the
 * group's Raft log is intact.
 */
class LostFormationTest {
  @TempDir Path directory;

  @Test
  void a_group_of_one_member_is_recovered_with_all_its_writes() throws IOException {
    try (Systems systems = new Systems(directory, "a")) {
      RaftGroup first = start(systems);
      for (int i = 1; i <= 3; i++) {
        assertThat(Systems.count(first, "order " + i)).isEqualTo(i);
      }
      systems.kill("a");
      damageFormation(systems.data("a").resolve(StoreDirectories.JOURNAL));

      RaftGroup damaged = start(systems);
      Systems.await("the refusal", () -> status(damaged).role() == RaftStatus.Role.FAILED);
      String reason = status(damaged).reason();
      systems.kill("a");

      try (LostMajority lost = LostMajorityTest.inspectSurvivors(systems.data("a"))) {
        lost.recoverInPlace(new Random(1)::nextLong);
      }
      assertThat(Systems.count(start(systems), "order 4")).isEqualTo(4);
      assertThat(reason).contains("bin/raft recover").doesNotContain("empty data directory");
    }
  }

  private static RaftGroup start(Systems systems) {
    return PekkoRaft.get(systems.start("a", "")).start("counter", new Counter());
  }

  private static RaftStatus status(RaftGroup group) {
    return group.status().toCompletableFuture().join();
  }

  /** Flips one bit of the first event that records the group's formation. */
  private static void damageFormation(Path journal) throws IOException {
    List<LogInspection.Entry> events = new ArrayList<>();
    try (DirectoryStorage files = DirectoryStorage.openExisting(journal)) {
      LogInspection log = LogInspection.of(files);
      for (LogInspection.PersistenceId id : log.verify().ids()) {
        if (FormationActor.isPersistenceId(id.id())) {
          log.replay(id.id(), 0, events::add);
        }
      }
    }
    Path segment = journal.resolve(events.get(0).file());
    byte[] bytes = Files.readAllBytes(segment);
    bytes[(int) events.get(0).offset() + 20] ^= 1;
    Files.write(segment, bytes);
  }
}
