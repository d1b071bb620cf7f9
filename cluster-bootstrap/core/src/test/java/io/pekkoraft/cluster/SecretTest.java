package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.transport.Transport;
import io.pekkoraft.transport.tls.GroupSecret;
import io.pekkoraft.transport.tls.OpenRemoting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Real actor systems that are secured by one secret. */
@Tag("slow")
class SecretTest {
  private static final String OLD = GroupSecret.random();
  private static final String NEW = GroupSecret.random();
  private static final String INCLUDE = "include classpath(\"pekko-raft-secret.conf\")\n";

  private final Logger logger = (Logger) LoggerFactory.getLogger("io.pekkoraft");
  private final Queue<String> log = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          log.add(event.getFormattedMessage());
        }
      };

  @TempDir Path temp;

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void no_secret_was_logged() {
    logger.detachAppender(appender);
    assertThat(log).noneMatch(line -> line.contains(OLD) || line.contains(NEW));
  }

  private String with(String secrets, String plainText) throws IOException {
    Path file = Files.writeString(Files.createTempFile(temp, "secret", ""), secrets + "\r\n");
    return INCLUDE
        + "pekko-raft.secret { file = \"%s\", plain-text = %s }\n".formatted(file, plainText);
  }

  private static String address(Systems systems, String id) {
    return "pekko://" + Systems.NAME + "@127.0.0.1:" + systems.port(id);
  }

  private static RaftMember start(Systems systems, String id, String settings) {
    return PekkoRaft.get(systems.start(id, settings)).start("counter", new Counter());
  }

  /** The settings of a group before the switch, in each of its steps, and in a replacement. */
  private List<String> steps() throws IOException {
    return List.of(
        "",
        with(OLD, "send"),
        with(OLD, "accept"),
        with(OLD, "refuse"),
        with(OLD + "\r\n" + NEW, "refuse"),
        with(NEW, "refuse"));
  }

  /** Restarts one member after the other. After each restart, all are in direct contact again. */
  private void roll(Systems systems, List<String> ids, String common, Runnable awaitMore)
      throws IOException {
    Map<String, RaftMember> members = new HashMap<>();
    long count = 0;
    for (String step : steps()) {
      for (String id : ids) {
        systems.shutDown(id);
        members.put(id, start(systems, id, common + step));
        if (members.size() == ids.size()) {
          awaitMore.run();
          for (RaftMember member : members.values()) {
            count++;
            assertThat(Systems.count(member, "command " + count)).isEqualTo(count);
          }
          Transport transport = Transport.of(systems.running(id));
          Systems.await(
              id + " has its direct connections",
              () -> transport.connected().size() == ids.size() - 1);
        }
      }
    }
    assertThat(log).noneMatch(line -> line.startsWith("pekko://") && line.contains("secure.md"));
  }

  @Test
  @Tag("extended")
  void a_pekko_cluster_turns_the_secret_on_and_replaces_it_by_rolling_restarts() throws Exception {
    List<String> ids = List.of("a", "b", "c");
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      String common =
          systems.clusterSeeds()
              + "include classpath(\"pekko-raft-cluster.conf\")\n"
              + "pekko.cluster.seed-node-timeout = 5 s\n";
      roll(
          systems,
          ids,
          common,
          () ->
              Systems.await(
                  "all nodes are up",
                  () -> ids.stream().allMatch(id -> nodesUp(systems.running(id)) == ids.size())));
    }
  }

  private static long nodesUp(ActorSystem<?> system) {
    var state = Cluster.get(system).state();
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(node -> node.status().equals(MemberStatus.up()))
        .filter(node -> !state.getUnreachable().contains(node))
        .count();
  }

  /** Two members need each other for every command. */
  @Test
  @Tag("pekko-internals")
  void a_group_turns_the_secret_on_and_replaces_it_by_rolling_restarts() throws Exception {
    try (Systems systems = new Systems(temp, "a", "b")) {
      roll(systems, List.of("a", "b"), "", () -> {});
    }
  }

  @Test
  void a_client_needs_the_secret_and_names_a_wrong_or_missing_one() throws Exception {
    try (Systems systems = new Systems(temp, "a", "right", "wrong", "none", "early")) {
      String only = systems.members("a");
      Systems.count(start(systems, "a", with(OLD, "refuse") + only), "first");
      String a = address(systems, "a");
      ActorSystem<?> right = systems.start("right", with(OLD, "refuse"));
      assertThat(right.settings().toString()).doesNotContain(OLD);
      assertThat(DistantGroup.at(right, "counter", a).whenReady(Duration.ofSeconds(60)))
          .succeedsWithin(Duration.ofSeconds(60));

      Map<String, DistantGroup> clients =
          Map.of(
              "has another secret",
              DistantGroup.at(systems.start("wrong", with(NEW, "refuse")), "counter", a),
              "needs the group's secret",
              DistantGroup.at(systems.start("none", ""), "counter", a),
              "refuses plain text",
              DistantGroup.at(systems.start("early", with(OLD, "send")), "counter", a));
      clients.forEach((cause, client) ->
          Waiting.await("the client says that a " + cause)
              .untilAsserted(() ->
                  assertThat(
                          client
                              .propose(new byte[] {1}, Duration.ofMillis(200))
                              .toCompletableFuture()
                              .join()
                              .toString())
                      .contains("NoLeader", a + ": " + cause)));
    }
  }

  @Test
  void members_log_which_other_member_has_a_wrong_secret_or_none() throws Exception {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      start(systems, "a", with(OLD, "refuse"));
      start(systems, "b", with(NEW, "refuse") + "pekko-raft.lane.enabled = off");
      start(systems, "c", INCLUDE);
      for (String expected :
          List.of(
              address(systems, "a") + " has another secret",
              address(systems, "b") + " has another secret",
              address(systems, "c") + " does not answer with TLS",
              address(systems, "a") + " needs the group's secret")) {
        Systems.await(expected, () -> log.stream().anyMatch(line -> line.startsWith(expected)));
      }
    }
  }

  @Test
  void forming_names_the_founder_that_has_a_wrong_secret() throws Exception {
    String waits = "pekko-raft.node.join = true\n";
    try (Systems systems = new Systems(temp, "a", "b")) {
      start(systems, "b", waits + with(NEW, "refuse"));
      start(systems, "a", waits + with(OLD, "refuse"));
      String cause = address(systems, "b") + " has another secret";
      Systems.await(cause, () -> log.stream().anyMatch(line -> line.startsWith(cause)));

      assertThat(PekkoRaft.get(systems.running("a")).form(Duration.ofSeconds(2)))
          .failsWithin(Duration.ofSeconds(20))
          .withThrowableThat()
          .withMessageContaining("'b' at " + cause);
    }
  }

  @Test
  void a_member_or_client_that_would_be_open_is_refused_before_it_touches_data() {
    try (Systems systems = new Systems(temp, "a")) {
      ActorSystem<?> system = systems.start("a", "pekko-raft.lane.bind-host = 0.0.0.0");
      assertThatThrownBy(() -> PekkoRaft.get(system))
          .isInstanceOf(OperatorException.class)
          .hasMessageContainingAll("0.0.0.0", "PEKKO_RAFT_SECRET", "trust-network = on");
      assertThat(systems.data("a")).doesNotExist();
      assertThatThrownBy(() -> DistantGroup.at(system, "counter", address(systems, "a")))
          .hasMessageContaining("PEKKO_RAFT_SECRET");
    }
  }

  @Test
  void a_refusal_ends_the_actor_system_so_that_its_port_closes() {
    try (Systems systems = new Systems(temp, "a")) {
      ActorSystem<?> system = systems.start("a", "pekko-raft.lane.bind-host = 0.0.0.0");
      assertThatThrownBy(() -> PekkoRaft.get(system)).isInstanceOf(OperatorException.class);

      assertThat(system.getWhenTerminated()).succeedsWithin(Duration.ofSeconds(20));
      assertThat(log).anyMatch(line -> line.contains("PEKKO_RAFT_SECRET"));
    }
  }

  @Test
  void a_secret_without_the_include_is_reported_at_the_start_and_refused_at_the_first_use() {
    try (Systems systems = new Systems(temp, "a")) {
      ActorSystem<?> system = systems.start("a", "pekko-raft.secret.file = raft-secret");
      assertThat(log).anyMatch(line -> line.contains("runs in plain text"));
      assertThatThrownBy(() -> PekkoRaft.get(system)).hasMessageContaining(INCLUDE.strip());
    }
  }

  @Test
  void includes_in_the_wrong_order_are_refused_with_the_right_one() throws Exception {
    String settings = with(OLD, "refuse") + "include classpath(\"pekko-raft-application.conf\")";
    try (Systems systems = new Systems(temp, "a")) {
      assertThatThrownBy(() -> PekkoRaft.get(systems.start("a", settings)))
          .hasMessageContaining("below pekko-raft's other includes");
    }
  }

  @Test
  void with_the_include_but_no_secret_an_actor_system_does_not_open_its_port_to_others() {
    try (Systems systems = new Systems(temp, "a")) {
      assertThatThrownBy(
              () -> systems.start("a", INCLUDE + "pekko.remote.artery.bind.hostname = 0.0.0.0"))
          .rootCause()
          .hasMessageContaining("it has no secret");
      assertThat(log).anyMatch(line -> line.contains("it has no secret"));
    }
  }

  @Test
  void with_the_include_but_no_secret_the_log_says_that_there_is_no_tls() {
    Logger guard = (Logger) LoggerFactory.getLogger(OpenRemoting.class);
    guard.setLevel(Level.INFO);
    try (Systems systems = new Systems(temp, "a")) {
      PekkoRaft.get(systems.start("a", INCLUDE));
      assertThat(log).anyMatch(line -> line.contains("remoting runs in plain text"));
    } finally {
      guard.setLevel(null);
    }
  }
}
