package io.pekkoraft.cluster;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a member that has moved, so that the log and the settings disagree about its address. */
@Tag("slow")
class MovedMemberTest {
  private static final String AS_C = "pekko-raft.node.id = c\n";

  private final OperatedGroup group = new OperatedGroup(4, "");

  @AfterEach
  void close() {
    group.close();
  }

  /**
   * Lets member c join on machine c. Then copies its data directory to machine d, and runs the
   * member there.
   */
  private void moveByCopy() {
    group.form("a", "b");
    group.start("c", JOIN + group.listing("a", "c"));
    group.awaitVoter("c");
    group.cluster.crash("c");
    group.cluster.machine("d").disk().putBack(group.cluster.machine("c").disk().copy());
    String moved = group.listing("a", "b", "c@d");
    group.start("a", moved);
    group.start("b", moved);
    group.start("d", AS_C + moved);
    group.write("d");
  }

  @Test
  void an_old_address_in_the_log_does_not_replace_the_configured_one() {
    moveByCopy();
    group.lead("c", "a", "b");

    group.restartOnEmptyDisk("b");

    group.awaitVoter("b");
    group.cluster.crash("a");
    group.write("b");
  }

  @Test
  void a_leftover_copy_at_the_old_address_does_not_take_the_place_of_the_moved_member() {
    moveByCopy();
    group.lead("a", "a", "b", "d");

    group.cluster.start("c");
    group.elapse(10);

    assertThat(group.status("c").role()).isEqualTo(RaftStatus.Role.FAILED);
    group.cluster.crash("b");
    group.write("d");
  }

  @Test
  void members_with_an_outdated_list_find_a_member_that_was_readmitted_at_a_new_address() {
    group.form("a", "b", "c");
    group.cluster.crash("c");
    group.start("d", AS_C + group.listing("a", "b", "c@d"));
    group.awaitVoter("d");

    List.of("a", "b").forEach(group::restart);
    group.write("a");
    group.write("d");
    group.lead("c", "a", "b");
    group.restart("b");
    group.cluster.crash("a");
    group.write("b");
  }

  @Test
  void a_witness_finds_a_leader_that_joined_while_the_witness_was_down() {
    group.form("a", "b");
    group.start("c", JOIN + "pekko-raft.node.witness = true\n" + group.listing("a", "c"));
    group.awaitVoter("c");
    group.cluster.crash("c");
    group.start("d", JOIN + group.listing("a", "d"));
    group.awaitVoter("d");
    group.lead("d", "a", "b");

    group.cluster.start("c");

    group.await("c follows d", () -> NodeId.of("d").equals(group.status("c").leader()));
  }
}
