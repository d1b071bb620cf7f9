package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The autopilot replaces or removes members that are down, and its settings apply to all groups of
 * a process. It must not change the members of a partition, because the placement chooses those.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class PlacementWithAutopilotTest {
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(12);

  private static PlacedJournal withAutopilot(String settings) {
    return new PlacedJournal(1, "", "pekko-raft.autopilot { " + settings + " }");
  }

  private static String members(PlacedJournal journal, String at, String group) {
    RaftMember member = journal.member(at, group);
    return journal.ask(at, any -> member.status()).configuration().describe();
  }

  @Test
  void all_replicas_vote_although_the_autopilot_wants_fewer_voters() {
    try (PlacedJournal journal =
        withAutopilot("replace-after = 5 s, voters = 1, demote-extra-voters = on")) {
      for (int second = 0; second < LONG_ENOUGH.toSeconds(); second++) {
        journal.cluster.elapse(Duration.ofSeconds(1));
        for (String id : each("abc")) {
          RaftMember member = journal.member(id, "journal");
          assertThat(journal.ask(id, any -> member.status()).autopilot()).isEmpty();
        }
      }
      assertThat(members(journal, "a", "journal")).isEqualTo("a, b, c");
    }
  }

  @Test
  void the_autopilot_does_not_remove_a_replica_when_its_node_is_down() {
    try (PlacedJournal journal = withAutopilot("remove-after = 5 s, voters = 2")) {
      journal.settle();
      journal.cluster.crash("c");
      journal.cluster.elapse(LONG_ENOUGH);
      assertThat(members(journal, "a", "journal")).isEqualTo("a, b, c");
    }
  }

  @Test
  void a_storage_node_that_was_replaced_as_a_voter_can_return_and_be_retired() {
    try (PlacedJournal journal = withAutopilot("replace-after = 5 s, remove-after = 6 s")) {
      journal.add("d");
      journal.settle();
      journal.cluster.crash("c");
      journal.cluster.elapse(LONG_ENOUGH);
      assertThat(members(journal, "a", "journal-placement")).isEqualTo("a, b, c (learns), d");

      journal.cluster.start("c");
      journal.retire("c");
      assertThat(journal.settle().replicas()).containsValue(each("abd"));
      assertThat(journal.onDisk("c")).isEmpty();
    }
  }
}
