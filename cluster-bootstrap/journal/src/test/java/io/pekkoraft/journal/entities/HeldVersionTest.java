package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class HeldVersionTest {
  @ParameterizedTest
  @ValueSource(strings = {"all", "3"})
  void the_journal_keeps_its_version_while_the_without_features_setting_lists_the_next(
      String replicas) {
    var kit =
        SimulatedEntities.KIT.config(
            "pekko-raft { without-features = [journal-3], journal.replicas = %s }"
                .formatted(replicas));
    try (SimulatedEntities entities = SimulatedEntities.start(kit)) {
      ApplicationCluster cluster = entities.cluster();
      entities.await(entities.diary("a", "1").append("one"));
      Explanation held = whyAtLeader(entities);
      assertThat(held.status().version()).isEqualTo(2);
      assertThat(held.members()).anyMatch(line -> line.contains("without-features"));

      // Only a and b drop the setting. Member c keeps it, but the setting only stops a leader from
      // raising the version. So c must follow the others to version 3.
      for (String id : cluster.names()) {
        cluster.crash(id);
      }
      for (String id : cluster.others("c")) {
        cluster.configure(id, "pekko-raft.without-features = []");
        cluster.start(id);
      }
      cluster.elapse(Duration.ofSeconds(5));
      cluster.start("c");

      Explanation released = whyAtLeader(entities);
      assertThat(released.members()).noneMatch(line -> line.contains("without-features"));
      assertThat(entities.await(entities.member("c").status()).version()).isEqualTo(3);
      assertThat(entities.await(entities.diary("c", "1").append(" two"))).isEqualTo("one two");
    }
  }

  private static Explanation whyAtLeader(SimulatedEntities entities) {
    entities.cluster().elapse(Duration.ofSeconds(3));
    return entities.await(entities.member(entities.leader()).why());
  }
}
