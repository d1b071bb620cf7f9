package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a remote client on virtual time. Such a client runs in a process without a member. */
@Tag("slow")
class DistantGroupTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final String[] MEMBERS = {"a", "b", "c"};

  /**
   * Returns a test kit in which a, b and c are the founders, and the last process is the client.
   */
  private static ApplicationTestKit kit(int processes) {
    String client = String.valueOf((char) ('a' + processes - 1));
    ApplicationTestKit kit =
        ApplicationTestKit.of(
                system -> {
                  if (!system.settings().config().getString("pekko-raft.node.id").isEmpty()) {
                    PekkoRaft.get(system).start("journal", new Journal());
                  }
                })
            .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = ERROR")
            .config(client, "pekko-raft.node { id = \"\", data-dir = \"\" }")
            .processes(processes);
    for (String member : MEMBERS) {
      kit = kit.config(member, listed(MEMBERS));
    }
    return kit;
  }

  private static String listed(String... names) {
    return Stream.of(names)
        .map("{ id = %1$s, host = %1$s, port = 2551 }"::formatted)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  private static DistantGroup client(ApplicationCluster cluster, String process, String... at) {
    return cluster.on(
        process,
        system ->
            DistantGroup.at(
                system,
                "journal",
                Stream.of(at)
                    .map("pekko://application@%s:2551"::formatted)
                    .toArray(String[]::new)));
  }

  private static CompletionStage<Outcome> propose(
      ApplicationCluster cluster, String process, RaftClient client, String command) {
    return cluster.on(process, system -> client.propose(command.getBytes(UTF_8), SOON));
  }

  private static List<CompletionStage<Outcome>> proposeAll(
      ApplicationCluster cluster, String process, RaftClient client, String name, int count) {
    List<CompletionStage<Outcome>> asked = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      asked.add(propose(cluster, process, client, name + i));
    }
    return asked;
  }

  private static <T> T await(ApplicationCluster cluster, CompletionStage<T> answer) {
    return cluster.await("an answer", SOON.plusSeconds(1), answer);
  }

  private static String leader(ApplicationCluster cluster) {
    List<String> leading = new ArrayList<>();
    cluster.await(
        "a leader",
        SOON,
        () -> {
          leading.clear();
          for (String name : cluster.names()) {
            if (cluster.isRunning(name)
                && !cluster
                    .system(name)
                    .settings()
                    .config()
                    .getString("pekko-raft.node.id")
                    .isEmpty()
                && member(cluster, name).leadership() != null) {
              leading.add(name);
            }
          }
          return !leading.isEmpty();
        });
    return leading.get(0);
  }

  private static RaftMember member(ApplicationCluster cluster, String name) {
    return PekkoRaft.get(cluster.system(name)).group("journal").orElseThrow();
  }

  private static List<String> commands(
      ApplicationCluster cluster, String process, RaftClient client) {
    return answerLines(
        await(
            cluster,
            cluster.on(
                process,
                system -> client.read(new byte[0], ReadConsistency.linearizable(), SOON))));
  }

  private static List<String> answerLines(ReadOutcome outcome) {
    assertThat(outcome).isInstanceOf(ReadOutcome.Answered.class);
    return new String(((ReadOutcome.Answered) outcome).answer(), UTF_8).lines().toList();
  }

  private static List<String> numbered(String name, int count) {
    return IntStream.range(0, count).mapToObj(i -> name + i).toList();
  }

  private static void assertAllDone(
      ApplicationCluster cluster, List<CompletionStage<Outcome>> asked) {
    for (CompletionStage<Outcome> one : asked) {
      assertThat(await(cluster, one)).isInstanceOf(Outcome.Committed.class);
    }
  }

  @Test
  void pending_commands_take_effect_once_when_the_leader_crashes() {
    try (ApplicationCluster cluster = kit(4).seed(1).start()) {
      DistantGroup client = client(cluster, "d", "a", "b", "c");
      assertAllDone(cluster, proposeAll(cluster, "d", client, "first ", 1));
      List<CompletionStage<Outcome>> asked = proposeAll(cluster, "d", client, "under way ", 3000);
      cluster.elapse(Duration.ofMillis(3));
      cluster.crash(leader(cluster));
      asked.addAll(proposeAll(cluster, "d", client, "after ", 100));
      assertAllDone(cluster, asked);
      List<String> wanted = new ArrayList<>(numbered("first ", 1));
      wanted.addAll(numbered("under way ", 3000));
      wanted.addAll(numbered("after ", 100));
      assertThat(commands(cluster, "d", client)).containsExactlyInAnyOrderElementsOf(wanted);
    }
  }

  @Test
  void the_client_switches_away_from_a_paused_leader() {
    try (ApplicationCluster cluster = kit(4).seed(2).start()) {
      DistantGroup client = client(cluster, "d", "a", "b", "c");
      assertAllDone(cluster, proposeAll(cluster, "d", client, "first ", 1));
      String old = leader(cluster);
      cluster.pause(old);
      Duration begin = cluster.now();
      assertAllDone(cluster, proposeAll(cluster, "d", client, "second ", 1));
      assertThat(cluster.now().minus(begin)).isLessThan(Duration.ofSeconds(4));
      cluster.resume(old);
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(commands(cluster, "d", client)).containsExactly("first 0", "second 0");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_client_follows_the_group_to_other_processes(boolean missesTheMove) {
    String joining = listed("a", "d", "e", "f") + "pekko-raft.node.join = true\n";
    List<String> newcomers = List.of("d", "e", "f");
    try (ApplicationCluster cluster =
        kit(7).config("d", joining).config("e", joining).config("f", joining).seed(3).start()) {
      newcomers.forEach(cluster::crash);
      DistantGroup client = client(cluster, "g", "a");
      assertAllDone(cluster, proposeAll(cluster, "g", client, "first ", 1));
      if (missesTheMove) {
        cluster.pause("g"); // the client will then know only members that have been removed
      }
      newcomers.forEach(cluster::start);
      replaceFoundersBy(cluster, newcomers);
      cluster.elapse(Duration.ofSeconds(1));
      cluster.resume("g");
      cluster.elapse(Duration.ofSeconds(5));
      Stream.of(MEMBERS).forEach(cluster::crash);
      assertAllDone(cluster, proposeAll(cluster, "g", client, "second ", 1));
      assertThat(commands(cluster, "g", client)).containsExactly("first 0", "second 0");
    }
  }

  @Test
  void a_single_idle_client_follows_the_group_when_all_members_are_replaced_at_once() {
    List<String> newcomers = List.of("d", "e", "f");
    try (ApplicationCluster cluster = withNewcomers(newcomers)) {
      DistantGroup client = client(cluster, "g", "a");
      cluster.elapse(Duration.ofSeconds(10));
      newcomers.forEach(cluster::start);
      cluster.elapse(Duration.ofSeconds(1));
      replaceFoundersBy(cluster, newcomers);
      cluster.elapse(Duration.ofSeconds(3));
      Stream.of(MEMBERS).forEach(cluster::crash);
      assertAllDone(cluster, proposeAll(cluster, "g", client, "first ", 1));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void many_idle_clients_follow_the_group_when_the_members_are_replaced_one_by_one(
      boolean goSilent) {
    List<String> newcomers = List.of("d", "e", "f");
    try (ApplicationCluster cluster = withNewcomers(newcomers)) {
      List<DistantGroup> clients =
          Stream.generate(() -> client(cluster, "g", "a")).limit(60).toList();
      cluster.elapse(Duration.ofSeconds(5));
      Duration begin = cluster.now();
      for (int i = MEMBERS.length - 1; i >= 0; i--) {
        String leaving = MEMBERS[i];
        cluster.start(newcomers.get(i));
        Configuration present = awaitVoters(cluster, List.of(newcomers.get(i)));
        change(cluster, present, present.without(NodeId.of(leaving)));
        if (goSilent) {
          cluster.isolate(leaving);
        } else {
          cluster.crash(leaving);
        }
        cluster.elapse(Duration.ofSeconds(2));
      }
      assertThat(cluster.now().minus(begin))
          .as("all members are replaced between two polls of an idle client")
          .isLessThan(SOON.plusSeconds(5));
      for (DistantGroup client : clients) {
        assertAllDone(cluster, proposeAll(cluster, "g", client, "first ", 1));
      }
    }
  }

  /**
   * Starts a group of a, b and c, with the client in process g. The newcomers are down at first,
   * and join the group when the test starts them.
   */
  private static ApplicationCluster withNewcomers(List<String> newcomers) {
    ApplicationTestKit kit = kit(7).config("pekko-raft.sleep.clients = on");
    for (String name : newcomers) {
      kit = kit.config(name, listed("a", name) + "pekko-raft.node.join = true\n");
    }
    ApplicationCluster cluster = kit.start();
    newcomers.forEach(cluster::crash);
    leader(cluster);
    return cluster;
  }

  private static void replaceFoundersBy(ApplicationCluster cluster, List<String> newcomers) {
    Configuration all = awaitVoters(cluster, newcomers);
    change(
        cluster, all, all.without(NodeId.of("a")).without(NodeId.of("b")).without(NodeId.of("c")));
  }

  private static Configuration awaitVoters(ApplicationCluster cluster, List<String> newcomers) {
    Configuration all = members(cluster);
    while (all.isJoint() || !newcomers.stream().map(NodeId::of).allMatch(all::isVoter)) {
      cluster.elapse(Duration.ofMillis(100));
      all = members(cluster);
    }
    return all;
  }

  private static void change(
      ApplicationCluster cluster, Configuration present, Configuration later) {
    String leader = leader(cluster);
    RaftMember by = member(cluster, leader);
    MembershipOutcome changed =
        await(cluster, cluster.on(leader, system -> by.changeMembers(present, later, SOON)));
    assertThat(changed).isInstanceOf(MembershipOutcome.Changed.class);
  }

  private static Configuration members(ApplicationCluster cluster) {
    CompletionStage<RaftStatus> status = cluster.on("a", system -> member(cluster, "a").status());
    return await(cluster, status).configuration();
  }

  @Test
  void requests_report_the_unreachable_members_when_they_time_out() {
    try (ApplicationCluster cluster = kit(4).seed(4).start()) {
      Stream.of(MEMBERS).forEach(cluster::crash);
      DistantGroup client = client(cluster, "d", "a", "b");
      Duration begin = cluster.now();
      Duration timeout = Duration.ofSeconds(2);
      Outcome outcome =
          await(cluster, cluster.on("d", system -> client.propose(new byte[1], timeout)));
      assertThat(outcome)
          .hasToString(
              "NoLeader[reason=no leader of the group 'journal' is found:"
                  + " pekko://application@a:2551: does not answer; pekko://application@b:2551: does"
                  + " not answer]");
      assertThat(cluster.now().minus(begin)).isBetween(timeout, timeout.plusMillis(50));
      Outcome ofSession =
          await(
              cluster,
              cluster.on("d", system -> client.session(timeout).propose(new byte[1], timeout)));
      assertThat(ofSession).isEqualTo(outcome);
      ReadOutcome read =
          await(
              cluster,
              cluster.on(
                  "d", system -> client.read(new byte[0], ReadConsistency.local(), timeout)));
      assertThat(((ReadOutcome.Refused) read).why()).isEqualTo(outcome);
    }
  }

  @Test
  void the_client_backs_off_from_overloaded_members() {
    try (ApplicationCluster cluster =
        kit(4)
            .config("a", "pekko-raft.max-requests = 20")
            .config("b", "pekko-raft.max-requests = 20")
            .config("c", "pekko-raft.max-requests = 20")
            .seed(5)
            .start()) {
      DistantGroup client = client(cluster, "d", "a", "b", "c");
      long before = cluster.network().sent();
      assertAllDone(cluster, proposeAll(cluster, "d", client, "many ", 1000));
      assertThat(cluster.network().sent() - before).as("messages").isLessThan(4000);
      assertThat(commands(cluster, "d", client))
          .containsExactlyInAnyOrderElementsOf(numbered("many ", 1000));
    }
  }

  @Test
  void the_client_opens_a_new_session_when_its_session_has_expired() {
    try (ApplicationCluster cluster = kit(4).seed(6).start()) {
      DistantGroup client = client(cluster, "d", "a", "b", "c");
      assertAllDone(cluster, proposeAll(cluster, "d", client, "first ", 1));
      cluster.isolate("d");
      cluster.elapse(Duration.ofSeconds(90)); // the session expires
      cluster.heal();
      assertAllDone(cluster, proposeAll(cluster, "d", client, "second ", 3));
      assertThat(commands(cluster, "d", client))
          .containsExactlyInAnyOrder("first 0", "second 0", "second 1", "second 2");
    }
  }

  @Test
  void reads_of_every_consistency_level_return_the_committed_command() {
    try (ApplicationCluster cluster = kit(4).seed(7).start()) {
      DistantGroup client = client(cluster, "d", "a", "b", "c");
      Outcome.Committed done =
          (Outcome.Committed) await(cluster, propose(cluster, "d", client, "one"));
      for (ReadConsistency consistency :
          List.of(
              ReadConsistency.linearizable(),
              ReadConsistency.lease(),
              ReadConsistency.notBefore(done.index()),
              ReadConsistency.notBefore(done.index()),
              ReadConsistency.notBefore(done.index()))) {
        assertThat(
                answerLines(
                    await(
                        cluster,
                        cluster.on("d", system -> client.read(new byte[0], consistency, SOON)))))
            .containsExactly("one");
      }
      cluster.elapse(Duration.ofSeconds(1));
      for (ReadConsistency consistency :
          List.of(ReadConsistency.atMost(Duration.ofMillis(500)), ReadConsistency.local())) {
        assertThat(
                answerLines(
                    await(
                        cluster,
                        cluster.on("d", system -> client.read(new byte[0], consistency, SOON)))))
            .containsExactly("one");
      }
    }
  }

  @Test
  void large_commands_and_answers_are_delivered_and_oversized_commands_are_rejected() {
    try (ApplicationCluster cluster = kit(4).seed(8).start()) {
      DistantGroup client = client(cluster, "d", "a", "b", "c");
      String large = "x".repeat(1 << 20);
      assertAllDone(cluster, List.of(propose(cluster, "d", client, large)));
      String bytes = String.valueOf(10 << 20);
      ReadOutcome read =
          await(
              cluster,
              cluster.on(
                  "d",
                  system ->
                      client.read(bytes.getBytes(UTF_8), ReadConsistency.linearizable(), SOON)));
      assertThat(((ReadOutcome.Answered) read).answer()).hasSize(10 << 20);
      Outcome tooLarge = await(cluster, propose(cluster, "d", client, large + large));
      assertThat(tooLarge).isInstanceOf(Outcome.TooLarge.class);
      Outcome muchTooLarge = await(cluster, propose(cluster, "d", client, large.repeat(9)));
      assertThat(muchTooLarge).isInstanceOf(Outcome.TooLarge.class);
    }
  }

  @Test
  void a_protocol_version_mismatch_is_reported_to_both_sides() {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system -> {})
            .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = ERROR")
            .processes(2)
            .seed(9)
            .start()) {
      List<ClientEnvelope> heard = new ArrayList<>();
      String a = "pekko://application@a:2551";
      String clients = "pekko-raft.clients";
      Transport.Recipient atB =
          cluster.on(
              "a", system -> Transport.of(system).recipient("pekko://application@b:2551", clients));
      cluster.on(
          "a",
          system ->
              Transport.of(system)
                  .start(
                      Behaviors.<ClientEnvelope>receiveMessage(said -> {
                        heard.add(said);
                        if (said.fromClient()) {
                          atB.tell(new ClientEnvelope(a, said.client(), false, 7, null));
                        }
                        return Behaviors.same();
                      }),
                      clients,
                      Props.empty(),
                      ClientEnvelope.class,
                      ClientEnvelope::process));
      DistantGroup client = client(cluster, "b", "a");
      Outcome outcome =
          await(
              cluster,
              cluster.on("b", system -> client.propose(new byte[1], Duration.ofSeconds(1))));
      assertThat(outcome.toString())
          .contains(
              a
                  + ": has another version of pekko-raft: it speaks version 7 to clients, and this"
                  + " process version 1");

      heard.clear();
      cluster.on(
          "a",
          system -> {
            atB.tell(new ClientEnvelope(a, 5, true, 7, null));
            return true;
          });
      cluster.await(
          "b replies with its protocol version",
          SOON,
          () -> heard.stream().anyMatch(said -> said.client() == 5));
      assertThat(heard)
          .contains(
              new ClientEnvelope(
                  "pekko://application@b:2551", 5, false, ClientEnvelope.VERSION, null));
    }
  }

  @Test
  void without_a_session_a_command_is_not_retried_once_it_may_have_taken_effect() {
    try (ApplicationCluster cluster = kit(4).seed(10).start()) {
      DistantGroup client = client(cluster, "d", "a", "b", "c");
      RaftClient sessionless = client.withoutSession();
      assertAllDone(cluster, proposeAll(cluster, "d", sessionless, "first ", 1));
      List<CompletionStage<Outcome>> asked =
          proposeAll(cluster, "d", sessionless, "under way ", 500);
      cluster.elapse(Duration.ofMillis(1));
      Duration begin = cluster.now();
      cluster.crash(leader(cluster));
      long committed = 0;
      for (CompletionStage<Outcome> one : asked) {
        Outcome outcome = await(cluster, one);
        assertThat(outcome).isInstanceOfAny(Outcome.Committed.class, Outcome.Indeterminate.class);
        committed += outcome instanceof Outcome.Committed ? 1 : 0;
      }
      assertThat(cluster.now().minus(begin)).isLessThan(Duration.ofSeconds(5));
      List<String> commands = commands(cluster, "d", client);
      assertThat(commands).doesNotHaveDuplicates().hasSizeGreaterThan((int) committed);
    }
  }

  @Test
  void the_client_rejects_requests_beyond_max_requests() {
    try (ApplicationCluster cluster =
        kit(4)
            .config("d", "pekko-raft.node { id = \"\", data-dir = \"\" }")
            .config("d", "pekko-raft.max-requests = 100")
            .seed(11)
            .start()) {
      DistantGroup client = client(cluster, "d", "a", "b", "c");
      List<CompletionStage<Outcome>> asked = proposeAll(cluster, "d", client, "many ", 150);
      assertAllDone(cluster, asked.subList(0, 100));
      for (CompletionStage<Outcome> refused : asked.subList(100, 150)) {
        assertThat(await(cluster, refused)).isInstanceOf(Outcome.Overloaded.class);
      }
      assertThat(commands(cluster, "d", client)).hasSize(100);

      for (ReadConsistency far :
          List.of(
              ReadConsistency.atMost(Duration.ofSeconds(Long.MAX_VALUE)),
              ReadConsistency.notBefore(Long.MAX_VALUE))) {
        ReadOutcome read =
            await(
                cluster,
                cluster.on("d", system -> client.read(new byte[0], far, Duration.ofMillis(500))));
        assertThat(read).isNotNull();
      }
      assertAllDone(cluster, proposeAll(cluster, "d", client, "last ", 1));
      cluster.on(
          "d",
          system -> {
            client.close();
            assertThatThrownBy(() -> DistantGroup.at(system, "journal", "10.0.0.1:2551"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'10.0.0.1:2551' is not the address of an actor system");
            assertThatThrownBy(() -> DistantGroup.at(system, "a/b", "pekko://shop@10.0.0.1:2551"))
                .isInstanceOf(IllegalArgumentException.class);
            return true;
          });
      assertThat(await(cluster, propose(cluster, "d", client, "late")))
          .isEqualTo(new Outcome.Rejected("this client was closed", Outcome.Cause.CLOSED));
    }
  }
}
