package io.pekkoraft.simulated;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static org.assertj.core.api.Assertions.assertThat;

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

/** Setting {@code join} on all members leaves nobody worse off. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FormingLimitsTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private final OperatedGroup group = new OperatedGroup(4, "");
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
  void a_replaced_founder_that_restarts_on_an_empty_disk_does_not_vote_again() {
    List.of("a", "b", "c").forEach(id -> group.start(id, JOIN + group.listing("a", "b", "c")));
    form();
    group.write("a");
    group.start("d", JOIN + group.listing("a", "d"));
    group.awaitVoter("d");
    group.lead("a", "a", "b", "c", "d");
    cluster.crash("c");
    group.change("a", all -> all.without(NodeId.of("c")));

    group.restartOnEmptyDisk("c");
    group.elapse(10);

    assertThat(group.members("a")).isEqualTo("a, b, d");
  }
}
