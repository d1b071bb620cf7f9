package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.bytes;
import static io.pekkoraft.simulated.Tallies.count;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.client.MemberLookup;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage.View;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A group restored from a backup runs at the same time as the original group. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class RestoreBesideOriginalTest {
  private static final Duration SHORT = Duration.ofSeconds(3);
  private static final List<String> BOTH = List.of(at("a"), at("b"));
  private static final long EPOCH = 7;

  @TempDir Path files;

  private static String at(String machine) {
    return "pekko://application@" + machine + ":2551";
  }

  private static Outcome add(Tallies tallies, DistantGroup client) {
    return tallies.in("d", () -> client.propose(bytes("add"), SHORT));
  }

  @Test
  void a_group_restored_under_another_cluster_name_takes_no_clients_from_the_live_group() {
    try (Tallies tallies = new Tallies(kit -> kit.processes(5))) {
      ApplicationCluster cluster = tallies.cluster;
      DistantGroup client =
          cluster.on("d", system -> DistantGroup.at(system, "tally", at("a"), at("e")));
      assertThat(count(add(tallies, client))).isEqualTo(1);
      Backup backup = new Backup(cluster, "a", tallies.member("a"), files);
      assertThat(count(add(tallies, client))).isEqualTo(2);

      cluster.crash("e");
      backup.restoreAt("e", "a", "trial");
      cluster.configure(
          "e",
          "pekko-raft.node { id = a, cluster = trial, members = [{id = a, host = e, port = 2551}]"
              + " }");
      cluster.start("e");
      cluster.elapse(Duration.ofSeconds(5));
      Outcome during = add(tallies, client);
      cluster.crash("e");
      cluster.elapse(Duration.ofSeconds(10));
      Outcome after = add(tallies, client);

      assertThat(List.of(during, after))
          .map(it -> it.isAnswered() ? "count " + count(it) : it.toString())
          .containsExactly("count 3", "count 4");
    }
  }

  @Test
  void two_restored_nodes_say_in_their_status_how_to_end_their_wait_for_each_other() {
    try (Tallies tallies = new Tallies(kit -> kit)) {
      ApplicationCluster cluster = tallies.cluster;
      assertThat(count(add(tallies, tallies.client()))).isEqualTo(1);
      Backup backup = new Backup(cluster, "a", tallies.member("a"), files);
      List.of("a", "b", "c").forEach(cluster::crash);
      List.of("a", "b").forEach(node -> backup.restoreWithCheckAt(node, node));
      List.of("a", "b").forEach(cluster::start);
      cluster.elapse(Duration.ofSeconds(10));

      assertThat(tallies.member("a").whyNotStarted()).contains(at("b"), "stop all but one");
      assertThat(tallies.member("b").whyNotStarted()).contains(at("a"), "stop all but one");

      cluster.crash("b");
      cluster.await("a starts", Duration.ofSeconds(80), () -> tallies.member("a").epoch() != 0);
    }
  }

  @Test
  void a_restored_group_that_is_awake_stops_the_old_members() {
    assertStopsOldMembers("off");
  }

  @Test
  void a_restored_group_that_sleeps_stops_the_old_members() {
    assertStopsOldMembers("2 s");
  }

  private void assertStopsOldMembers(String sleepAfter) {
    try (Tallies tallies =
        new Tallies(kit -> kit.config("pekko-raft.sleep.after = " + sleepAfter))) {
      ApplicationCluster cluster = tallies.cluster;
      assertThat(count(add(tallies, tallies.client()))).isEqualTo(1);
      Backup backup = new Backup(cluster, "a", tallies.member("a"), files);
      List.of("a", "b", "c", "d").forEach(cluster::crash);
      backup.restoreAt("d", "a");
      cluster.configure(
          "d",
          """
          pekko-raft.node.id = a
          pekko-raft.node.members = [
            {id = a, host = d, port = 2551},
            {id = b, host = b, port = 2551},
            {id = c, host = c, port = 2551}]
          """);
      cluster.start("d");
      cluster.elapse(Duration.ofSeconds(10));

      List.of("b", "c").forEach(cluster::start);
      cluster.elapse(Duration.ofSeconds(75));

      assertThat(tallies.in("b", () -> tallies.member("b").propose(bytes("add"), SHORT)))
          .isInstanceOf(Outcome.MemberFailed.class);
    }
  }

  /** A coordinator is the leader of the coordination group, and grants leases. */
  @Test
  void only_grants_of_the_current_epoch_are_trusted_while_a_process_is_starting() {
    try (Tallies tallies = new Tallies()) {
      MemberLookup lookup = lookupThatKnowsEpoch(tallies);
      answer(lookup, "a", List.of(), 0);

      assertThat(lookup.mayBeCurrent(epoch -> epoch == EPOCH)).isTrue();
      assertThat(lookup.mayBeCurrent(epoch -> epoch != EPOCH)).isFalse();
    }
  }

  private static MemberLookup lookupThatKnowsEpoch(Tallies tallies) {
    MemberLookup lookup =
        tallies.cluster.on("d", system -> new MemberLookup(system, "coordination", () -> BOTH));
    answer(lookup, "b", BOTH, EPOCH);
    return lookup;
  }

  private static void answer(MemberLookup lookup, String from, List<String> members, long epoch) {
    View view = new View(0, 0, "", "no member", members, List.of(), epoch);
    lookup.onAnswer(new ClientEnvelope(at(from), 1, false, view), "");
  }
}
