package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.GROUP;
import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.admin.health.HealthVerdict;
import io.pekkoraft.admin.health.Surveyor;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code /health} and the status page report correctly whether writes succeed. Both
 * show the group's {@link HealthVerdict}.
 */
@Tag("slow")
class GroupVerdictTest {
  private static final String DISK = "pekko-raft.persistence.";
  private static final String STATE_MACHINE = "pekko-raft.state-machine-dispatcher";

  private static final class Echo implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return command;
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  private static ApplicationTestKit kit() {
    return ApplicationTestKit.of(system -> PekkoRaft.get(system).start(GROUP, new Echo())).seed(1);
  }

  private static HealthVerdict verdict(ApplicationCluster cluster, String at) {
    var survey =
        cluster.on(
            at,
            system ->
                new Surveyor(system).survey(PekkoRaft.get(system).group(GROUP).orElseThrow()));
    return cluster.await("a survey", TIMEOUT, survey).verdict();
  }

  private static List<String> followers(ThreeMembers members) {
    return members.cluster.names().stream()
        .filter(at -> members.member(at).leadership() == null)
        .toList();
  }

  private static void hang(ThreeMembers members, List<String> names, String dispatcher) {
    names.forEach(at -> members.cluster.machine(at).hang(name -> name.startsWith(dispatcher)));
  }

  private static boolean writes(ThreeMembers members, String at) {
    return members.ask(at, member -> member.propose(new byte[] {1}, TIMEOUT))
        instanceof Outcome.Committed;
  }

  private static void assertStalled(ThreeMembers members) {
    assertThat(writes(members, "a")).isFalse();
    for (String at : members.cluster.names()) {
      HealthVerdict verdict = verdict(members.cluster, at);
      assertThat(verdict.headline()).as(at).isEqualTo("Stalled: writes fail");
      assertThat(verdict.writable()).isFalse();
    }
    members.cluster.names().forEach(at -> members.cluster.machine(at).hangNoMore());
    members.cluster.elapse(Duration.ofSeconds(2));
    assertThat(verdict(members.cluster, "a").headline()).isEqualTo("Healthy");
  }

  @Test
  void writes_fail_when_the_disks_of_a_majority_hang_although_all_members_answer() {
    try (ThreeMembers members = new ThreeMembers(kit())) {
      hang(members, followers(members), DISK);
      assertStalled(members);
    }
  }

  @Test
  void writes_fail_when_all_state_machines_hang() {
    try (ThreeMembers members = new ThreeMembers(kit())) {
      hang(members, members.cluster.names(), STATE_MACHINE);
      assertStalled(members);
    }
  }

  @Test
  void a_busy_group_with_one_hanging_disk_is_not_reported_as_stalled() {
    try (ThreeMembers members = new ThreeMembers(kit())) {
      List<String> followers = followers(members);
      String slow = followers.get(1);
      hang(members, followers.subList(0, 1), DISK);
      assertThat(writes(members, slow)).isTrue();
      members.cluster.elapse(TIMEOUT);

      Duration flush = Duration.ofMillis(200);
      members.cluster.machine(slow).disk().setLatency(flush, flush);
      var write =
          members.cluster.on(slow, system -> members.member(slow).propose(new byte[] {1}, TIMEOUT));
      members.cluster.elapse(Duration.ofMillis(50));
      assertThat(write).isNotDone();
      assertThat(verdict(members.cluster, slow).headline())
          .isEqualTo("Writes succeed, but " + followers.get(0) + " needs attention");
    }
  }

  @Test
  void the_page_gets_a_row_for_each_member_whether_it_answers_or_not() {
    try (ThreeMembers members = new ThreeMembers(kit())) {
      ApplicationCluster cluster = members.cluster;
      cluster
          .names()
          .forEach(
              at -> members.ask(at, member -> member.transferLeadership(NodeId.of("c"), TIMEOUT)));
      assertThat(writes(members, "a")).isTrue();
      cluster.elapse(Duration.ofSeconds(1));
      cluster.crash("a");
      cluster.elapse(Duration.ofSeconds(2));
      var page =
          members.ask(
              "b",
              member ->
                  new StatusPage(cluster.system("b"), List.of(GROUP))
                      .handle(HttpRequest.GET("/?groups")));
      String json = ((HttpEntity.Strict) page.entity()).getData().utf8String().replace('"', '\'');
      assertThat(json.replaceAll("':\\d[\\d.E-]*", "':N").replaceAll("'pekko[^']*'", "A"))
          .contains(
              """
              'members':[{'address':A,'http':null,'id':'a','lacks':N,'part':'voter'},\
              {'address':A,'ageMillis':N,'answerMillis':N,'applied':N,'committed':N,'http':null,\
              'id':'b','lacks':N,'part':'voter','reason':'','role':'FOLLOWER','term':N},\
              {'address':A,'ageMillis':N,'answerMillis':N,'applied':N,'committed':N,'http':null,\
              'id':'c','lacks':N,'part':'voter','reason':'','role':'LEADER','term':N}],\
              """,
              """
              'seenFrom':'b','snapshot':N,'verdict':{'detail':'c leads. a is unavailable.',\
              'headline':'2 of 3: one more loss stops writes','level':'degraded','problems':[],\
              'writable':true}\
              """);
    }
  }

  @Test
  void a_group_that_has_not_formed_is_reported_as_not_started() {
    try (ApplicationCluster cluster = kit().start()) {
      cluster.crash("c");
      cluster.elapse(Duration.ofSeconds(2));
      assertThat(verdict(cluster, "a")).isEqualTo(HealthVerdict.NOT_STARTED);
    }
  }
}
