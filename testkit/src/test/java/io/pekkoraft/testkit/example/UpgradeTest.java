package io.pekkoraft.testkit.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.MembersOperation;
import io.pekkoraft.testkit.RaftTestKit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** In a rolling upgrade, all members switch to the new behaviour at the same log index. */
class UpgradeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The state machine before the upgrade, which supports only version 1. */
  private static final class OldVisitors extends Visitors {
    @Override
    public int newestVersion() {
      return 1;
    }
  }

  private static final RaftTestKit KIT = RaftTestKit.of(OldVisitors::new);

  private static String visit(Cluster cluster, String visitor) {
    return new String(cluster.call(cluster.awaitLeader(), visitor.getBytes(UTF_8)), UTF_8);
  }

  private static void awaitVersion(Cluster cluster, List<String> members, int version) {
    cluster.await(
        "version " + version + " is in force",
        TIMEOUT,
        () -> members.stream().allMatch(member -> cluster.status(member).version() == version));
  }

  private static Cluster upgraded(RaftTestKit kit) {
    Cluster cluster = kit.start();
    visit(cluster, "ann");
    cluster.members().forEach(member -> cluster.restart(member, Visitors::new));
    awaitVersion(cluster, cluster.members(), 2);
    return cluster;
  }

  @Test
  void nothing_changes_until_the_last_member_knows_the_new_version() {
    Cluster cluster = KIT.start();
    assertThat(visit(cluster, "ann")).isEqualTo("1");
    for (String member : List.of("a", "b")) {
      cluster.restart(member, Visitors::new);
      assertThat(visit(cluster, "bob")).isEqualTo(member.equals("a") ? "2" : "3");
    }
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(visit(cluster, "bob")).isEqualTo("4");
    String leader = cluster.awaitLeader();
    assertThat(cluster.status(leader).progress())
        .allMatch(member -> member.version() == (member.member().value().equals("c") ? 1 : 2));

    cluster.restart("c", Visitors::new);
    awaitVersion(cluster, cluster.members(), 2);
    assertThat(visit(cluster, "cid")).isEqualTo("5");
    assertThat(visit(cluster, "cid")).isEqualTo("5");
    cluster.restart(cluster.awaitLeader()); // rebuilds its state from snapshot and log
    assertThat(visit(cluster, "cid")).isEqualTo("5");
    cluster.awaitConverged();
  }

  @Test
  void the_upgrade_completes_even_if_the_leader_restarts_midway() {
    for (int seed = 1; seed <= 20; seed++) {
      Cluster cluster = KIT.seed(seed).start();
      visit(cluster, "ann");
      cluster.members().forEach(member -> cluster.restart(member, Visitors::new));
      String leader = cluster.awaitLeader();
      cluster.elapse(Duration.ofMillis(10L * seed));
      cluster.restart(leader);
      awaitVersion(cluster, cluster.members(), 2);
      visit(cluster, "bob");
      cluster.awaitConverged();
    }
  }

  private static void assertNeedsUpgrade(Cluster cluster, String member) {
    cluster.await(member + " has stopped", TIMEOUT, () -> cluster.status(member).stopped() != null);
    StoppedApplying stopped = Objects.requireNonNull(cluster.status(member).stopped());
    assertThat(stopped.cause())
        .isEqualTo(
            "version 2 of the state machine is in force, but this member supports only up to 1");
    assertThat(stopped.remedy())
        .isEqualTo("restart this member with a state machine that supports that version");
  }

  @Test
  void a_downgraded_member_stops_applying_while_the_others_continue() {
    Cluster cluster = upgraded(KIT);
    String leader = cluster.awaitLeader(); // after its downgrade, it must not stay the leader
    cluster.restart(leader, OldVisitors::new);
    assertNeedsUpgrade(cluster, leader);
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
    visit(cluster, "bob");

    cluster.restart(leader, Visitors::new);
    visit(cluster, "cid");
    cluster.awaitConverged();
    assertThat(cluster.status(leader).stopped()).isNull();
  }

  @Test
  void a_new_member_with_the_old_version_becomes_a_voter_only_after_an_upgrade() {
    Cluster cluster = upgraded(KIT);
    String newcomer = cluster.join();
    MembersOperation change = cluster.changeMembers(cluster.awaitLeader(), "a", "b", "c", newcomer);
    cluster.await("it is refused", Duration.ofMinutes(1), () -> change.outcome() != null);
    assertThat(change.outcome())
        .isInstanceOfSatisfying(
            MembershipOutcome.Refused.class,
            refused ->
                assertThat(refused.explanation())
                    .endsWith(
                        "; version 2 of the state machine is in force, but "
                            + newcomer
                            + " supports only up to version 1: start "
                            + newcomer
                            + " with a newer state machine"));
    assertThat(cluster.configuration().voters()).hasSize(3);
    assertNeedsUpgrade(cluster, newcomer);
    visit(cluster, "bob");
    cluster.restart(newcomer, Visitors::new);
    cluster.awaitChanged(cluster.changeMembers(cluster.awaitLeader(), "a", "b", "c", newcomer));
    cluster.awaitConverged();
  }

  @Test
  void a_state_restored_just_before_the_upgrade_gives_the_same_results() throws IOException {
    byte[] ann = "ann".getBytes(UTF_8);
    Visitors original = new Visitors();
    original.apply(1, ann);
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    original.writeSnapshot(snapshot);
    Visitors restored = new Visitors();
    restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));

    original.useVersion(2);
    restored.useVersion(2);

    assertThat(restored.apply(3, ann)).isEqualTo(original.apply(3, ann));
  }
}
