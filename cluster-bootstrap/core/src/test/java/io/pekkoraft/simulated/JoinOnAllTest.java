package io.pekkoraft.simulated;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.OperatedGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests disk loss in a group whose members all have {@code node.join} set. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class JoinOnAllTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private static List<String> form(OperatedGroup group, String id) {
    CompletionStage<List<String>> formed =
        group.cluster.on(id, it -> PekkoRaft.get(it).form(LIMIT));
    return group.cluster.await("the group", LIMIT.plusSeconds(1), formed);
  }

  private static void growFromOne(OperatedGroup group) {
    group.start("a", JOIN + group.listing("a"));
    form(group, "a");
    for (String id : List.of("b", "c")) {
      group.start(id, JOIN + group.listing("a", id));
      group.awaitVoter(id);
    }
    group.write("a");
  }

  @Test
  void a_founder_that_lists_only_itself_rejoins_after_each_of_two_disk_losses() {
    try (OperatedGroup group = new OperatedGroup(3, "")) {
      growFromOne(group);
      for (int i = 0; i < 2; i++) {
        group.elapse(2);
        group.restartOnEmptyDisk("a");
        group.awaitVoter("a");
      }
      assertThat(group.failures).isEmpty();
    }
  }

  @Test
  void a_wiped_founder_that_lists_only_itself_forms_no_second_group_while_connected_to_the_first() {
    try (OperatedGroup group = new OperatedGroup(3, "")) {
      growFromOne(group);
      long epoch = group.status("b").group().incarnation();
      group.restartOnEmptyDisk("a");
      form(group, "a");
      group.elapse(10);
      assertThat(group.status("a").group().incarnation()).isEqualTo(epoch);
    }
  }

  @Test
  void a_standby_and_a_voter_both_rejoin_after_losing_their_disks_together() {
    try (OperatedGroup group = new OperatedGroup(4, "pekko-raft.autopilot.replace-after = 5 s")) {
      List.of("a", "b", "c").forEach(id -> group.start(id, JOIN + group.listing("a", "b", "c")));
      form(group, "a");
      group.write("a");
      group.start("d", JOIN + group.listing("a", "b", "c", "d"));
      group.await("d is a standby", () -> group.members("a").contains("d (learns)"));
      group.elapse(2);
      group.restartOnEmptyDisk("c");
      group.restartOnEmptyDisk("d");
      group.elapse(20);
      assertThat(group.members("a"))
          .isIn("a, b, c, d (learns)", "a, b, d, c (learns)", "a, b, c (learns), d");
      assertThat(group.failures).isEmpty();
    }
  }

  @Test
  void one_of_five_voters_stays_a_voter_although_it_loses_its_disk_twice() {
    try (OperatedGroup group = new OperatedGroup(5, "pekko-raft.autopilot.replace-after = 5 s")) {
      List<String> all = List.of("a", "b", "c", "d", "e");
      all.forEach(id -> group.start(id, JOIN + group.listing("a", "b", "c", "d", "e")));
      form(group, "a");
      group.write("a");
      group.lead("a", "a", "b", "c", "d", "e");
      group.restartOnEmptyDisk("e");
      group.cluster.elapse(Duration.ofMillis(300));
      group.restart("e");
      group.awaitVoter("e");
      group.restartOnEmptyDisk("e");
      group.awaitVoter("e");
      assertThat(group.failures).isEmpty();
    }
  }
}
