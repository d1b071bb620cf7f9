package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bad input is rejected. An invalid setting fails at startup, with an error that names its key. */
@Tag("slow")
class BadInputTest {
  @TempDir Path temp;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pekko-raft.node.data-dir = ""                        | pekko-raft.node.data-dir is not set
          pekko-raft.node.id = "a b"                           | pekko-raft.node.id is 'a b'
          pekko-raft.node.id = b                               | pekko-raft.node.id is 'b', which pekko-raft.node.members lists at
          pekko-raft.node.members = []                         | pekko-raft.node.members: the list of members is empty
          pekko-raft.node.members = [{ id = a }]               | pekko-raft.node.members: 'a' has no host
          pekko-raft.node.members = [{ id = a, host = h }]     | pekko-raft.node.members: 'a' has no port
          pekko-raft.node.members = [{ id = a, host = raft_a, port = 1 }] | Pekko cannot send to 'raft_a'
          pekko-raft.node.members = [{ host = h, port = 1 }]   | has no id
          pekko-raft.node.data-dir = "~/raft"                  | write the whole path
          pekko-raft.node.data-dir = '/no/raft'                | put the path in double quotes
          pekko-raft.backup.directory = "${BACKUPS}"           | pekko-raft.backup.directory is '${BACKUPS}': it has a variable
          pekko-raft.node.members = [{ id = a, hots = h }]     | pekko-raft.node.members: unknown key 'hots'
          pekko-raft.node.datadir = x                          | unknown key pekko-raft.node.datadir
          pekko-raft.adresses.from = cluster                   | unknown key pekko-raft.adresses
          pekko-raft.addresses.from = dns                      | pekko-raft.addresses.from is 'dns'
          pekko-raft.addresses.from = cluster                  | pekko-raft.addresses.from = cluster needs pekko.actor.provider = cluster
          pekko-raft.addresses.from = discovery                | pekko-raft.addresses.discovery.service-name is not set
          pekko-raft.addresses { from = discovery, discovery.service-name = s } | Pekko Discovery (pekko-raft.addresses.discovery
          pekko-raft.coordination.start = soon                 | pekko-raft.coordination.start is 'soon'
          pekko-raft.node.id = ""                              | pekko-raft.node.id is not set; it must be one of pekko-raft.node.members = [a, b]
          pekko-raft.node.id = z                               | pekko-raft.node.id is 'z', which is not one of pekko-raft.node.members = [a, b]
          pekko-raft.node { id = "", data-dir = "" }           | pekko-raft.node.id is not 'a', but pekko-raft.node.members lists that id
          pekko-raft.node { id = z, unlisted = client }        | pekko-raft.node.id is not 'a', but pekko-raft.node.members lists that id
          pekko-raft.node.unlisted = learner                   | pekko-raft.node.unlisted is 'learner': must be refuse or client
          pekko.actor.provider = local                         | pekko.actor.provider is 'local'
          pekko-raft.journal-plugin = nothing                  | pekko-raft.journal-plugin is 'nothing': the configuration has no such section
          pekko-raft.snapshot-plugin = pekko                   | pekko-raft.snapshot-plugin is 'pekko': the configuration has no such section
          pekko-raft.election-timeout = 50 ms                  | pekko-raft.election-timeout is 50 ms; it must be at least three times heartbeat-interval, which is 50 ms
          pekko-raft.max-command-bytes = 1 GiB                 | pekko-raft.max-uncommitted-bytes is
          pekko-raft.max-command-bytes = 8 MiB                 | pekko-raft.max-command-bytes allows messages of 8396800 bytes
          pekko-raft.max-append-entries = 1050000              | pekko-raft.max-append-bytes allows messages of
          pekko-raft.election-timeout = soon                   | pekko-raft.election-timeout
          pekko-raft { lane.bind-host = "192.0.2.1", trust-network = on } | correct pekko-raft.lane.bind-host.
          pekko.remote.artery { transport = tls-tcp, ssl.config-ssl-engine.key-store = /no.p12 } | pekko.remote.artery.ssl cannot be used: /no.p12
          pekko-raft.node.learner = true                       | pekko-raft.node.learner is true, and pekko-raft.node.join is not
          pekko-raft.node.members = [a]                        | an entry must look like { id = a, host = 10.0.0.1, port = 2551 }
          """)
  void an_invalid_setting_is_reported_at_startup(String mistake, String message)
      throws IOException {
    try (Systems systems = new Systems(temp, "a", "b")) {
      ActorSystem<Void> system = systems.start("a", mistake);
      assertThatThrownBy(() -> PekkoRaft.get(system))
          .isInstanceOf(OperatorException.class)
          .hasMessageContaining(message);
    }
  }

  @Test
  void a_client_hosts_no_group_and_needs_no_data_directory() throws IOException {
    try (Systems systems = new Systems(temp, "a", "b")) {
      ActorSystem<Void> system =
          systems.start("x", "pekko-raft.node.id = \"\"\npekko-raft.node.data-dir = \"\"");
      PekkoRaft raft = PekkoRaft.get(system);
      assertThatThrownBy(() -> raft.start("counter", new Counter()))
          .isInstanceOf(OperatorException.class)
          .hasMessageContaining("pekko-raft.node.id is not set")
          .hasMessageContaining("pekko-raft.node.members: [a, b]");
    }
  }

  @Test
  void an_invalid_session_setting_is_reported_on_every_call() throws IOException {
    try (Systems systems = new Systems(temp, "a", "b")) {
      PekkoRaft raft =
          PekkoRaft.get(systems.start("a", "pekko-raft.coordination.rebalance-after = never"));
      for (int call = 0; call < 2; call++) {
        assertThatThrownBy(raft::session)
            .isInstanceOf(OperatorException.class)
            .hasMessageContaining("rebalance-after");
      }
    }
  }

  @Test
  void starting_a_group_twice_or_under_an_invalid_name_is_refused() throws IOException {
    try (Systems systems = new Systems(temp, "a", "b")) {
      PekkoRaft raft = PekkoRaft.get(systems.start("a", ""));
      RaftMember counter = raft.start("counter", new Counter());
      assertThat(raft.group("counter")).containsSame(counter);
      assertThatThrownBy(() -> raft.start("counter", new Counter()))
          .hasMessageContaining("'counter' has been started in this actor system already");
      assertThatThrownBy(() -> raft.start("a/b", new Counter())).hasMessageContaining("'a/b'");
      assertThatThrownBy(() -> raft.start("coordination", new Counter()))
          .hasMessageContaining("pekko-raft.coordination.group");
    }
  }

  @Test
  void remoting_with_actor_ref_compression_is_refused() throws IOException {
    try (Systems systems = new Systems(temp, "a")) {
      ActorSystem<?> a =
          systems.start("a", "pekko.remote.artery.advanced.compression.actor-refs.max = 256");
      assertThatThrownBy(() -> PekkoRaft.get(a).start("counter", new Counter()))
          .isInstanceOf(OperatorException.class)
          .hasMessageContaining("pekko-raft-application.conf")
          .hasMessageContaining("pekko.remote.artery.advanced.compression.actor-refs.max = off");
    }
  }

  @Test
  void a_wrong_member_list_on_one_node_prevents_formation_and_is_reported() throws IOException {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      RaftMember a = member(systems.start("a", ""), failure -> {});
      member(systems.start("b", ""), failure -> {});
      String shorter =
          "pekko-raft.node.members = [{ id = c, host = \"127.0.0.1\", port = %d }, { id = a, host = \"127.0.0.1\", port = %d }]"
              .formatted(systems.port("c"), systems.port("a"));
      member(systems.start("c", shorter), failure -> {});
      Systems.await(
          "a says what is wrong", () -> a.whyNotStarted().contains("pekko-raft.node.members"));
      assertThat(a.whyNotStarted()).contains("'c' is configured with another list of members");
      assertThat(a.propose(new byte[0], Duration.ofSeconds(1)).toCompletableFuture().join())
          .isInstanceOf(Outcome.NoLeader.class);
    }
  }

  @Test
  void two_processes_with_the_same_id_are_refused_while_the_group_forms() throws IOException {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      String more =
          systems.clusterSeeds()
              + "pekko-raft.addresses.from = cluster\npekko-raft.addresses.ask-interval = 200 ms\n"
              + "pekko-raft.node.members = "
              + systems.named();
      CompletableFuture<OperatorException> first = new CompletableFuture<>();
      CompletableFuture<OperatorException> second = new CompletableFuture<>();
      member(systems.start("a", more), failure -> {});
      member(systems.start("b", more), first::complete);
      ActorSystem<Void> twin = systems.start("c", more + "\npekko-raft.node.id = b");
      member(twin, second::complete);
      for (CompletableFuture<OperatorException> failed : List.of(first, second)) {
        assertThat(failed.orTimeout(60, TimeUnit.SECONDS).join())
            .hasMessageContaining(
                "pekko-raft.node.id is 'b', but the same id is used by the process at");
      }
      assertThatThrownBy(() -> PekkoRaft.get(twin).start("other", new Counter()))
          .hasMessageContaining("pekko-raft.node.id is 'b'");
    }
  }

  @Test
  void a_duplicate_of_a_running_member_is_refused_and_the_member_keeps_working()
      throws IOException {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      String more =
          systems.clusterSeeds()
              + "pekko-raft.addresses.from = cluster\npekko-raft.addresses.ask-interval = 200 ms\n"
              + "pekko-raft.node.members = [{ id = a }, { id = b }]";
      member(systems.start("a", more), failure -> {});
      RaftMember b = member(systems.start("b", more), failure -> {});
      assertThat(Systems.count(b, "one")).isEqualTo(1);
      CompletableFuture<OperatorException> failed = new CompletableFuture<>();
      RaftMember twin =
          member(systems.start("c", more + "\npekko-raft.node.id = b"), failed::complete);
      // The message depends on whether the duplicate is detected while the group forms or when it
      // tries to join.
      assertThat(failed.orTimeout(60, TimeUnit.SECONDS).join().getMessage())
          .containsPattern("\\bb\\b");
      assertThat(twin.status().toCompletableFuture().join().role()).isEqualTo(Role.FAILED);
      assertThat(propose(twin, new byte[0])).isInstanceOf(Outcome.MemberFailed.class);
      assertThat(Systems.count(b, "two")).isEqualTo(2);
    }
  }

  @Test
  void a_state_machine_exception_is_reported_to_the_caller_and_to_the_application()
      throws IOException {
    try (Systems systems = new Systems(temp, "a")) {
      CompletableFuture<OperatorException> told = new CompletableFuture<>();
      RaftMember a =
          PekkoRaft.get(systems.start("a", ""))
              .start(RaftGroupSetup.of("picky", new Picky()).onFailure(told::complete));
      assertThat(Systems.count(a, "fine")).isZero();
      assertThat(propose(a, new byte[0]))
          .isInstanceOf(Outcome.Indeterminate.class)
          .asString()
          .contains("the state machine failed at this entry", "nothing to count");
      OperatorException failure = told.orTimeout(60, TimeUnit.SECONDS).join();
      assertThat(failure).hasMessageContaining("nothing to count");
      assertThat(failure.exitCode()).isEqualTo(OperatorException.FAILED);
      assertThat(propose(a, "fine".getBytes(StandardCharsets.UTF_8)))
          .isInstanceOf(Outcome.MemberFailed.class)
          .asString()
          .contains("nothing to count");
    }
  }

  @Test
  @SuppressWarnings("NullAway") // passes null on purpose
  void null_arguments_are_rejected_at_the_call_and_the_member_keeps_working() throws IOException {
    try (Systems systems = new Systems(temp, "a")) {
      PekkoRaft raft = PekkoRaft.get(systems.start("a", ""));
      assertThatThrownBy(() -> raft.start("counter", null)).hasMessage("stateMachine");
      RaftMember counter = raft.start("counter", new Counter());
      assertThat(Systems.count(counter, "one")).isEqualTo(1);
      assertThatThrownBy(() -> propose(counter, null)).hasMessage("command");
      assertThat(Systems.count(counter, "two")).isEqualTo(2);
    }
  }

  @Test
  @SuppressWarnings("deprecation")
  void the_application_can_neither_prolong_nor_end_a_leadership() throws IOException {
    try (Systems systems = new Systems(temp, "a")) {
      RaftMember a = PekkoRaft.get(systems.start("a", "")).start("counter", new Counter());
      Systems.count(a, "one");
      Systems.await("a shows that it leads", () -> a.leadership() != null);
      Leadership shown = Objects.requireNonNull(a.leadership());
      long never = shown.quorumSentNanos() + Duration.ofDays(1).toNanos();
      shown.acknowledged(never);
      assertThat(shown.quorumSentNanos()).isNotEqualTo(never);
      shown.end();
      assertThat(shown.isOver()).isFalse();
    }
  }

  private static Outcome propose(RaftMember member, byte[] command) {
    return member.propose(command, Duration.ofMinutes(1)).toCompletableFuture().join();
  }

  /** Throws on an empty command. */
  private static final class Picky implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      if (command.length == 0) {
        throw new IllegalStateException("nothing to count");
      }
      return new byte[Long.BYTES];
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  private static RaftMember member(
      ActorSystem<Void> system, Consumer<OperatorException> onFailure) {
    return PekkoRaft.get(system)
        .start(RaftGroupSetup.of("counter", new Counter()).onFailure(onFailure));
  }

  // --- loading the Pekko extension

  @Test
  void the_extension_is_loaded_by_name() throws IOException {
    try (Systems systems = new Systems(temp, "a")) {
      systems.start("a", "pekko.actor.typed.extensions = [\"io.pekkoraft.cluster.PekkoRaft$Id\"]");
      assertThat(systems.data("a").resolve("IDENTITY")).exists();
    }
  }
}
