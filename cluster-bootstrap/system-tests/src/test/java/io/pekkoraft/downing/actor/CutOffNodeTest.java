package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which nodes without a lease stop their work early. A node that is cut off cannot know
 * whether the leader gets resets from its address, and so expels it after 1.6 s.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class CutOffNodeTest {
  private static final Duration OUTAGE = Duration.ofSeconds(8);

  private static ApplicationCluster start(int processes, String settings) {
    ApplicationCluster cluster =
        ApplicationTestKit.of(PekkoRaft::get)
            .processes(processes)
            .config(
                """
                include classpath("pekko-raft-application.conf")
                pekko-raft.downing.mode = grant-only
                """
                    + settings)
            .start();
    StandInClusterNode.startOnAll(cluster, expulsion -> {});
    untilRun(cluster, cluster.names());
    cluster.elapse(Duration.ofSeconds(1));
    return cluster;
  }

  private static void untilRun(ApplicationCluster cluster, List<String> names) {
    cluster.await(
        "the nodes run",
        Duration.ofSeconds(10),
        () -> names.stream().allMatch(name -> status(cluster, name).state() == State.RUNNING));
  }

  private static DowningStatus status(ApplicationCluster cluster, String name) {
    return DowningStatus.of(cluster.system(name));
  }

  private static List<String> stopped(ApplicationCluster cluster) {
    return cluster.names().stream()
        .filter(name -> cluster.isRunning(name) && status(cluster, name).stops() > 0)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a b"})
  void a_minority_that_is_cut_off_stops_its_work_before_it_could_be_expelled(String names) {
    try (ApplicationCluster cluster = start(5, "")) {
      String[] minority = names.split(" ", -1);
      cluster.partition(minority);
      cluster.elapse(Duration.ofMillis(1400));
      assertThat(stopped(cluster)).containsExactly(minority);
      cluster.heal();
      untilRun(cluster, cluster.names());
    }
  }

  @Test
  void learners_do_not_keep_a_minority_of_the_voters_from_stopping_its_work() {
    try (ApplicationCluster cluster = startWithTwoLearners()) {
      String[] side = {"a", "d", "e"};
      cluster.partition(side);
      cluster.elapse(Duration.ofMillis(1400));
      assertThat(stopped(cluster)).containsExactly(side);
    }
  }

  @Test
  void a_node_that_reaches_a_majority_of_the_voters_only_pauses_although_learners_are_down() {
    try (ApplicationCluster cluster = startWithTwoLearners()) {
      List.of("a", "d", "e").forEach(cluster::crash);
      cluster.pause("b");
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(status(cluster, "c").state()).isEqualTo(State.PAUSED);
    }
  }

  /** The voters are a, b and c. */
  private static ApplicationCluster startWithTwoLearners() {
    ApplicationCluster cluster = start(5, "");
    Duration limit = Duration.ofSeconds(10);
    RaftGroup group =
        cluster.on("a", system -> PekkoRaft.get(system).group("coordination").orElseThrow());
    var status = cluster.on("a", system -> group.status());
    Configuration five = cluster.await("a status", limit, status).configuration();
    Configuration wanted =
        new Configuration(five.voters().subList(0, 3), five.voters().subList(3, 5));
    var changed = cluster.on("a", system -> group.changeMembers(five, wanted, limit));
    assertThat(cluster.await("two learners", limit, changed))
        .isInstanceOf(MembershipOutcome.Changed.class);
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(stopped(cluster)).isEmpty();
    return cluster;
  }

  @ParameterizedTest
  @ValueSource(strings = {"downing.trust-refusals", "lane.enabled"})
  void a_node_that_is_cut_off_only_pauses_if_no_refusal_can_expel_it(String setting) {
    try (ApplicationCluster cluster = start(3, "pekko-raft." + setting + " = off")) {
      cluster.isolate("a");
      cluster.elapse(OUTAGE);
      assertThat(status(cluster, "a").state()).isEqualTo(State.PAUSED);
    }
  }

  @Test
  void no_node_stops_while_one_member_is_down_and_another_freezes() {
    try (ApplicationCluster cluster = start(3, "")) {
      cluster.crash("a");
      cluster.pause("b");
      cluster.elapse(OUTAGE);
      assertThat(status(cluster, "c").state()).isEqualTo(State.PAUSED);
      cluster.resume("b");
      untilRun(cluster, List.of("b", "c"));
      assertThat(stopped(cluster)).isEmpty();
    }
  }
}
