package io.pekkoraft.cluster;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A removed member does not rejoin, although {@code node.join} is still set. */
@Tag("slow")
class StaysRemovedTest {
  private static final NodeId D = NodeId.of("d");

  private static void assertStaysOut(OperatedGroup group) {
    group.elapse(5);
    assertThat(group.members("a")).isEqualTo("a, b, c");
  }

  @ParameterizedTest
  @CsvSource({
    "d, node.learner = false",
    "d (learns), node.learner = true",
    "d (witness), node.witness = true",
    "d (learns), autopilot.replace-after = 1 hour"
  })
  void a_member_that_was_down_during_its_removal_stays_out(String shown, String setting) {
    String own = "pekko-raft." + setting + "\n";
    try (OperatedGroup group = new OperatedGroup(4, setting.contains("autopilot") ? own : "")) {
      group.form("a", "b", "c");
      group.start("d", JOIN + own + group.listing("a", "d"));
      group.awaitMembers("d", "a, b, c, " + shown);
      group.elapse(1);
      group.cluster.crash("d");
      group.change("a", all -> all.without(D));
      List.of("a", "b", "c").forEach(group::restart);
      group.write("a");

      group.cluster.start("d");
      assertStaysOut(group);
      group.restartWithoutLog("d");
      assertStaysOut(group);
      group.await("d is refused", () -> !group.failures.isEmpty());
      assertThat(group.failures).singleElement().asString().contains("empty data directory");

      group.restartOnEmptyDisk("d");
      group.awaitMembers("d", "a, b, c, " + shown);
    }
  }

  @Test
  void a_newcomer_that_is_removed_before_it_has_caught_up_stays_out() {
    try (OperatedGroup group = new OperatedGroup(4, "")) {
      group.form("a", "b", "c");
      group
          .cluster
          .network()
          .hold(flight ->
              flight.to().name().equals("d")
                  && flight.peerMessage() instanceof PeerMessage.AppendEntries);
      group.start("d", JOIN + group.listing("a", "d"));
      group.awaitMembers("a", "a, b, c, d (learns)");
      group.elapse(1);

      group.change("a", all -> all.without(D));

      assertStaysOut(group);
      group.cluster.calm();
      group.restart("d");
      assertStaysOut(group);
      assertThat(group.status("d").reason()).contains("was removed");
    }
  }

  @Test
  void a_standby_that_the_autopilot_has_removed_stays_out() {
    String autopilot = "pekko-raft.autopilot { replace-after = 10 s, remove-after = 10 s }";
    try (OperatedGroup group = new OperatedGroup(4, autopilot)) {
      group.form("a", "b", "c");
      group.start("d", JOIN + group.listing("a", "d"));
      group.awaitMembers("d", "a, b, c, d (learns)");
      group.elapse(1);
      group.cluster.isolate("d");
      group.awaitMembers("a", "a, b, c");
      group.cluster.heal();
      assertStaysOut(group);
    }
  }

  @Test
  void a_founder_that_was_removed_stays_out_on_an_empty_disk() {
    try (OperatedGroup group = new OperatedGroup(4, "")) {
      group.form("a", "b", "c", "d");
      group.change("a", all -> all.without(D));
      group.restartOnEmptyDisk("d");
      assertStaysOut(group);
      assertThat(group.failures).singleElement().asString().contains("is not a member of it");
    }
  }
}
