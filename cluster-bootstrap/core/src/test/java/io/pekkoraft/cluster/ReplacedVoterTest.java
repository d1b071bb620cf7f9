package io.pekkoraft.cluster;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A group grows from one founder to three voters and two standbys. Then its leader c is cut off,
 * and the standby d replaces c as a voter.
 */
@Tag("slow")
class ReplacedVoterTest {
  private static final String REPLACED = "a, b, c (learns), d, e (learns)";

  private final OperatedGroup group =
      new OperatedGroup(5, "pekko-raft.autopilot.replace-after = 5 s");

  @BeforeEach
  void d_replaces_c() {
    group.form("a");
    for (String id : new String[] {"b", "c"}) {
      group.start(id, JOIN + group.listing("a", id, "e"));
      group.awaitVoter(id);
    }
    group.start("d", JOIN + group.listing("a", "d"));
    group.start("e", JOIN + group.listing("a", "e"));
    group.awaitMembers("e", "a, b, c, d (learns), e (learns)");
    group.lead("c", "a", "b", "c");
    group.cluster.partition("c", "e");
    group.awaitMembers("a", REPLACED);
  }

  @AfterEach
  void close() {
    group.close();
  }

  static Stream<Named<Consumer<OperatedGroup>>> returns() {
    return Stream.of(
        Named.of("without a restart", group -> {}),
        Named.of("with its disk", group -> group.restart("c")),
        Named.of("without its log", group -> group.restartWithoutLog("c")),
        Named.of("with an empty disk", group -> group.restartOnEmptyDisk("c")));
  }

  @ParameterizedTest
  @MethodSource("returns")
  void the_replaced_voter_comes_back_as_a_standby(Consumer<OperatedGroup> how) {
    how.accept(group);
    group.cluster.heal();
    group.cluster.isolate("e");
    assertThatCStandsBy();
  }

  @Test
  void the_replaced_voter_becomes_a_standby_although_a_stale_member_lists_it_as_a_voter() {
    group.restartOnEmptyDisk("c");
    group.await("c has found the group", () -> group.status("c").group().incarnation() != 0);
    group.cluster.heal();
    group.cluster.isolate("e");
    assertThatCStandsBy();
  }

  private void assertThatCStandsBy() {
    group.awaitMembers("c", REPLACED);
    group.await("c is ready", () -> RaftHealth.of(group.status("c")).ready());
    group.elapse(3);
    assertThat(group.members("a")).isEqualTo(REPLACED);

    group.cluster.crash("b");
    group.awaitMembers("a", "a, b (learns), c, d, e (learns)");
  }
}
