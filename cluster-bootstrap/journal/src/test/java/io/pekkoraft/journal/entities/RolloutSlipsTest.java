package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests an operator's mistakes during an upgrade, or while moving member c to the machine d. At the
 * start of each test, the setting {@code without-features} keeps the journal at version 2, and the
 * journal contains the event "1".
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class RolloutSlipsTest {
  private static final Duration SETTLING = Duration.ofSeconds(3);
  private static final String WITHOUT_HOLD = "pekko-raft.without-features = []";
  private static final String AS_C = "pekko-raft.node.id = c\n";
  private static final String NEW_LIST =
      """
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551 }
        { id = b, host = b, port = 2551 }
        { id = c, host = d, port = 2551 }
      ]
      """;

  private final SimulatedEntities entities =
      SimulatedEntities.start(KIT.config("pekko-raft.without-features = [journal-3]"));
  private final ApplicationCluster cluster = entities.cluster();
  private final Machine spare = cluster.world().add("d", cluster.system("a").name());

  @BeforeEach
  void write() {
    cluster.names().forEach(entities::awaitReady);
    append("a", "1");
  }

  @AfterEach
  void stop() {
    spare.kill();
    entities.close();
  }

  @Test
  void a_node_that_no_longer_disables_journal_version_3_activates_it_only_when_it_leads() {
    String leader = entities.leader();
    String forgotten = cluster.others(leader).get(0);
    restart(forgotten, WITHOUT_HOLD);
    assertThat(append(forgotten, "2")).isEqualTo("12");
    assertThat(settledVersions()).containsOnly(2);

    entities.await(
        cluster.on(
            leader,
            system -> entities.member(leader).transferLeadership(NodeId.of(forgotten), LIMIT)));
    assertThat(settledVersions()).containsOnly(3);

    restart(forgotten, ""); // Setting without-features again after the upgrade is harmless.
    assertThat(append(forgotten, "3")).isEqualTo("123");
    assertThat(settledVersions()).containsOnly(3);
  }

  @Test
  void stopping_a_second_node_too_early_causes_an_outage_only_until_the_first_returns() {
    cluster.terminate("c");
    append("a", "2");
    cluster.terminate("b");
    cluster.elapse(SETTLING);
    assertThat(health("a").ready()).isFalse();

    restart("c", WITHOUT_HOLD);

    assertThat(append("c", "3")).isEqualTo("123");
  }

  @Test
  void a_moved_member_is_not_ready_while_the_others_list_its_old_address() {
    copyToSpare();
    restart("d", AS_C + NEW_LIST);
    assertThat(append("a", "2")).isEqualTo("12");
    cluster.elapse(SETTLING);
    assertThat(health("d").ready()).isFalse();

    restart("a", NEW_LIST);
    entities.awaitReady("a");
    cluster.crash("b");
    assertThat(append("d", "3")).isEqualTo("123");
  }

  @Test
  void a_moved_member_that_still_lists_its_old_address_fails_to_start() {
    copyToSpare();
    assertThatThrownBy(() -> restart("d", AS_C))
        .hasStackTraceContaining("Correct the id, its entry in the list");
    assertThat(append("a", "2")).isEqualTo("12");
  }

  @Test
  void restarting_the_old_machine_of_a_moved_member_does_not_disturb_the_group() {
    copyToSpare();
    restart("d", AS_C + NEW_LIST);
    List.of("a", "b").forEach(id -> restart(id, NEW_LIST));
    append("d", "2");

    cluster.start("c");
    cluster.elapse(SETTLING);
    assertThat(health("c").reason()).contains("Rename the data directory");
    assertThat(health("c").ready()).isFalse();

    cluster.crash("b");
    assertThat(append("d", "3")).isEqualTo("123");
  }

  private void copyToSpare() {
    cluster.terminate("c");
    Disk disk = cluster.machine("c").disk();
    disk.settle();
    spare.disk().putBack(disk.copy());
  }

  private void restart(String id, String settings) {
    if (cluster.isRunning(id)) {
      cluster.terminate(id);
    }
    cluster.configure(id, settings);
    cluster.start(id);
  }

  private List<Integer> settledVersions() {
    cluster.elapse(SETTLING);
    return cluster.names().stream()
        .map(id -> entities.await(entities.member(id).status()).version())
        .toList();
  }

  private RaftHealth health(String id) {
    return entities.await(cluster.on(id, system -> PekkoRaft.get(system).health()));
  }

  private String append(String at, String event) {
    return entities.await(entities.diary(at, "shared").append(event));
  }
}
