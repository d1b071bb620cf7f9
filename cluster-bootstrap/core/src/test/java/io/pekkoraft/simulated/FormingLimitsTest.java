package io.pekkoraft.simulated;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.OperatedGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that upgrades, removals and recovery from lost files still work when {@code node.join} is
 * set on all members.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FormingLimitsTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final List<String> FOUNDERS = List.of("a", "b", "c");

  private final OperatedGroup group = new OperatedGroup(3, "");
  private final ApplicationCluster cluster = group.cluster;

  @AfterEach
  void close() {
    group.close();
  }

  private void form() {
    CompletionStage<List<String>> formed = cluster.on("a", it -> PekkoRaft.get(it).form(LIMIT));
    cluster.await("the group", LIMIT.plusSeconds(1), formed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_only_member_keeps_its_files_when_its_log_is_missing(boolean join) {
    group.start("a", (join ? JOIN : "") + group.listing("a"));
    form();
    group.write("a");
    group.elapse(2);

    group.restartWithoutLog("a");
    group.elapse(5);

    assertThat(cluster.machine("a").disk().directories("/data"))
        .as("%s; failures: %s", group.status("a").reason(), group.failures)
        .noneMatch(name -> name.startsWith("set-aside-"));
    assertThat(group.failures).anyMatch(why -> why.contains("keep this data directory"));
  }

  @Test
  void the_only_member_needs_an_operator_when_its_identity_file_is_missing() {
    group.start("a", JOIN + group.listing("a"));
    form();
    group.write("a");
    cluster.crash("a");
    cluster.machine("a").disk().lose("/data", "IDENTITY");

    assertThatThrownBy(() -> cluster.start("a")).hasStackTraceContaining("Put the file back");
  }

  @Test
  void a_member_that_lists_only_itself_rejoins_a_group_that_has_grown() {
    group.start("a", JOIN + group.listing("a"));
    form();
    for (String id : List.of("b", "c")) {
      group.start(id, JOIN + group.listing("a", id));
      group.awaitVoter(id);
    }
    group.elapse(2);

    group.restartWithoutLog("a");

    group.awaitVoter("a");
    assertThat(group.failures).isEmpty();
  }

  private void formThree() {
    FOUNDERS.forEach(id -> group.start(id, JOIN + group.listing("a", "b", "c")));
    form();
    group.write("a");
    group.elapse(2);
  }

  private RaftHealth health(String id) {
    CompletionStage<RaftHealth> health = cluster.on(id, it -> PekkoRaft.get(it).health());
    return cluster.await("the health", LIMIT, health);
  }

  @Test
  void an_added_group_that_is_not_formed_yet_blocks_readiness_only_if_the_process_has_no_data() {
    formThree();
    String added = "pekko-raft.coordination.start = at-once\n";
    for (String id : FOUNDERS) {
      group.start(id, JOIN + added + group.listing("a", "b", "c"));
      group.elapse(3);
      assertThat(health(id)).as(id).isEqualTo(RaftHealth.GOOD);
    }

    group.restartOnEmptyDisk("c");
    group.awaitVoter("c");
    group.elapse(3);
    assertThat(health("c").reason()).startsWith("coordination: ").contains("raft init");

    form();
    group.elapse(3);
    assertThat(FOUNDERS).allMatch(id -> health(id).ready());
  }

  /**
   * It is intended that the wiped member rejoins. Starting a removed member on an empty disk with
   * {@code node.join} is how an operator brings it back.
   */
  @Test
  void a_removed_founder_rejoins_only_after_its_disk_is_wiped() {
    formThree();
    group.lead("a", "a", "b", "c");
    group.change("a", all -> all.without(NodeId.of("c")));

    group.restart("c");
    group.elapse(10);
    assertThat(group.members("a")).isEqualTo("a, b");

    group.restartOnEmptyDisk("c");
    group.awaitVoter("c");
  }
}
