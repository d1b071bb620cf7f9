package io.pekkoraft.cluster;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.log.Member;
import io.pekkoraft.message.PeerMessage;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The group has three voters and the standby d. Voter c loses its disk and catches up slowly. */
@Tag("slow")
class StandbyTest {
  private static final String REPLACED = "a, b, c (learns), d";
  private static final Duration SLOW = Duration.ofMillis(150);

  private final OperatedGroup group =
      new OperatedGroup(4, "pekko-raft.autopilot.replace-after = 15 s");

  @BeforeEach
  void c_is_being_readmitted() {
    group.form("a", "b", "c");
    group.start("d", JOIN + group.listing("a", "b", "d"));
    group.awaitMembers("d", "a, b, c, d (learns)");
    group.lead("a", "a", "b", "c");
    group
        .cluster
        .network()
        .hold(flight ->
            flight.to().name().equals("c")
                && flight.peerMessage() instanceof PeerMessage.AppendEntries);
    group.restartOnEmptyDisk("c");
    group.await("c is admitted", () -> group.members("a").contains("c (learns)"));
  }

  @AfterEach
  void close() {
    group.close();
  }

  @Test
  void the_standby_is_not_promoted_during_a_short_readmission() {
    group.elapse(7);
    group.cluster.calm();
    group.awaitVoter("c");
    assertThat(group.members("a")).isEqualTo("a, b, c, d (learns)");
  }

  @Test
  void after_a_long_readmission_the_standby_is_a_voter_and_the_returned_member_is_the_standby() {
    group.awaitMembers("a", REPLACED);
    assertThatCBecomesTheStandby();

    group.cluster.crash("d");
    group.awaitMembers("a", "a, b, c, d (learns)");
  }

  static Stream<Named<Consumer<OperatedGroup>>> events() {
    return Stream.of(
        Named.of("it restarts", group -> group.restart("c")),
        Named.of("it loses its disk again", group -> group.restartOnEmptyDisk("c")),
        Named.of("it loses its log", group -> group.restartWithoutLog("c")),
        Named.of("the leader is killed", group -> group.restart("a")),
        Named.of("the former standby leads", group -> group.lead("d", "a", "b", "d")),
        Named.of("all restart", group -> group.cluster.names().forEach(group::restart)),
        Named.of(
            "the others take snapshots",
            group ->
                Stream.of("a", "b", "d")
                    .forEach(id -> group.ask(id, member -> member.snapshot(OperatedGroup.SOON)))));
  }

  @ParameterizedTest
  @MethodSource("events")
  void the_returned_member_becomes_the_standby_whatever_happens_while_it_catches_up(
      Consumer<OperatedGroup> event) {
    group.awaitMembers("a", REPLACED);
    event.accept(group);
    assertThatCBecomesTheStandby();
  }

  @Test
  void a_member_that_is_switched_off_during_its_return_comes_back_as_the_standby() {
    group.cluster.crash("c");
    group.awaitMembers("a", REPLACED);
    group.cluster.start("c");
    assertThatCBecomesTheStandby();
  }

  @Test
  void a_member_that_catches_up_during_the_promotion_of_the_standby_becomes_the_standby() {
    group.cluster.machine("b").disk().setLatency(SLOW, SLOW);
    group.await("the promotion begins", () -> group.status("a").configuration().isJoint());
    assertThatCBecomesTheStandby();
  }

  private void assertThatCBecomesTheStandby() {
    group.cluster.calm();
    group.await("c is ready", () -> RaftHealth.of(group.status("c")).ready());
    group.write("c");
    group.elapse(3);
    assertThat(group.members("a")).isEqualTo(REPLACED);
    assertThat(group.status("c").configuration().learners()).noneMatch(Member::onlyLearns);
    assertThat(group.status("c").reason()).isEmpty();
  }
}
