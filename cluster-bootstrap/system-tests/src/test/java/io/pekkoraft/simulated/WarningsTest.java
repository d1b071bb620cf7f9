package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ManyGroups.LIMIT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Tests what an operator sees in a log at the level WARN. {@code -Draft.groups=1000} runs the test
 * of many groups with 1,000 instead of 30.
 */
@Tag("slow")
class WarningsTest {
  private static final int GROUPS = Integer.getInteger("raft.groups", 30);
  private static final Duration SHORT = Duration.ofSeconds(8);
  private static final Duration LASTING = Duration.ofSeconds(13);
  private static final NodeId C = NodeId.of("c");
  private static final String AWAKE = "pekko-raft.sleep.after = off";

  private final Logger logger = (Logger) LoggerFactory.getLogger("io.pekkoraft");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
    logger.setAdditive(true);
    logger.setLevel(null);
  }

  /** Lets the time pass, and returns the warnings and errors since the last call. */
  private List<String> warnings(ApplicationCluster cluster, Duration time) {
    cluster.elapse(time);
    List<ILoggingEvent> lines = List.copyOf(log.list);
    log.list.clear();
    assertThat(lines).noneMatch(line -> line.toString().contains("FOLLOWER -> FOLLOWER"));
    return lines.stream()
        .filter(line -> line.getLevel().isGreaterOrEqual(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private static void change(ManyGroups groups, String at, UnaryOperator<Configuration> change) {
    RaftMember member = groups.member(at, "g0");
    Configuration present = groups.ask(at, system -> member.status()).configuration();
    MembershipOutcome outcome =
        groups.ask(at, system -> member.changeMembers(present, change.apply(present), LIMIT));
    assertThat(outcome).isInstanceOf(MembershipOutcome.Changed.class);
  }

  private static ManyGroups ledByA(String config) {
    ManyGroups groups = new ManyGroups(1, config, system -> {});
    groups.cluster.elapse(Duration.ofSeconds(3));
    groups.handOver("b", "a");
    groups.handOver("c", "a");
    groups.cluster.elapse(Duration.ofSeconds(3));
    assertThat(groups.ledBy("a")).hasSize(1);
    return groups;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", AWAKE})
  void a_silent_member_is_reported_once_and_so_is_its_return(String config) {
    try (ManyGroups groups = ledByA(config)) {
      ApplicationCluster cluster = groups.cluster;
      cluster.crash("c");
      assertThat(warnings(cluster, SHORT)).isEmpty();
      assertThat(warnings(cluster, Duration.ofSeconds(5)))
          .singleElement()
          .asString()
          .startsWith("a: the member c has not answered for 10 s in the group 'g0'.");
      assertThat(warnings(cluster, Duration.ofMinutes(2))).isEmpty();
      cluster.start("c");
      assertThat(warnings(cluster, LASTING))
          .containsExactly("a: the member c answers again in the group 'g0'");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", AWAKE})
  void each_process_that_leads_during_a_silence_reports_it_once_and_reports_its_end(String config) {
    try (ManyGroups groups = ledByA(config)) {
      ApplicationCluster cluster = groups.cluster;
      cluster.crash("c");
      assertThat(warnings(cluster, LASTING)).singleElement().asString().startsWith("a: ");
      groups.handOver("a", "b");
      assertThat(warnings(cluster, LASTING)).singleElement().asString().startsWith("b: ");
      groups.handOver("b", "a");
      assertThat(warnings(cluster, LASTING)).isEmpty();
      cluster.start("c");
      assertThat(warnings(cluster, LASTING))
          .containsExactlyInAnyOrder(
              "a: the member c answers again in the group 'g0'",
              "b: the member c answers again in the group 'g0'");
    }
  }

  @Test
  void a_member_that_has_stopped_in_a_running_process_is_reported_by_the_present_leader() {
    try (ManyGroups groups = ledByA("")) {
      ApplicationCluster cluster = groups.cluster;
      groups.ask("c", system -> groups.member("c", "g0").stop(LIMIT));
      assertThat(warnings(cluster, LASTING))
          .singleElement()
          .asString()
          .contains("member c has not");
      groups.handOver("a", "b");
      assertThat(warnings(cluster, SHORT))
          .containsExactly("a: the member c is now watched by another leader in the group 'g0'");
      assertThat(warnings(cluster, SHORT)).singleElement().asString().startsWith("b: ");
      change(groups, "b", members -> members.without(C));
      assertThat(warnings(cluster, LASTING))
          .containsExactly("b: the member c has been removed in the group 'g0'");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"voter", "witness", "learner"})
  void a_missing_leader_is_reported_once_and_so_is_its_return(String kind) {
    String members =
        """
        pekko-raft.node.members = [
          { id = a, host = a, port = 2551 }
          { id = b, host = b, port = 2551 }
          { id = c, host = c, port = 2551, witness = %s }
        ]
        """
            .formatted(kind.equals("witness"));
    try (ManyGroups groups = new ManyGroups(1, members, system -> {})) {
      ApplicationCluster cluster = groups.cluster;
      groups.handOver("c", "a");
      cluster.elapse(Duration.ofSeconds(1));
      if (kind.equals("learner")) {
        change(
            groups, "a", all -> all.withLearner(requireNonNull(all.member(C)).onlyLearning(true)));
      }
      cluster.elapse(Duration.ofSeconds(3));
      cluster.crash("a");
      cluster.crash("b");
      assertThat(warnings(cluster, SHORT)).isEmpty();
      assertThat(warnings(cluster, Duration.ofMinutes(1)))
          .singleElement()
          .asString()
          .startsWith("c has known no leader for 10 s in the group 'g0'.");
      cluster.start("a");
      cluster.start("b");
      assertThat(warnings(cluster, LASTING))
          .containsExactly("c knows a leader again in the group 'g0'");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void a_process_that_was_paused_does_not_blame_the_others(String paused) {
    try (ManyGroups groups = ledByA(AWAKE)) {
      ApplicationCluster cluster = groups.cluster;
      cluster.isolate(paused);
      cluster.elapse(Duration.ofSeconds(3)); // The process already misses the others.
      cluster.pause(paused);
      cluster.heal();
      assertThat(warnings(cluster, Duration.ofSeconds(40)))
          .singleElement()
          .asString()
          .contains("the member " + paused + " has not answered");
      cluster.resume(paused);
      assertThat(warnings(cluster, LASTING))
          .singleElement()
          .asString()
          .contains("the member " + paused + " answers again");
    }
  }

  @Test
  void a_process_with_many_groups_reports_each_trouble_in_one_line() {
    try (ManyGroups groups = new ManyGroups(GROUPS, "", system -> {})) {
      ApplicationCluster cluster = groups.cluster;
      assertThat(warnings(cluster, LASTING)).isEmpty();
      cluster.crash("c");
      assertThat(warnings(cluster, Duration.ofMinutes(1)))
          .hasSize(2)
          .allMatch(line -> line.contains("the member c has not answered") && line.length() < 250);
      cluster.crash("b");
      assertThat(warnings(cluster, Duration.ofMinutes(1)))
          .filteredOn(line -> !line.startsWith("a: the member b has not answered"))
          .singleElement()
          .asString()
          .startsWith("a has known no leader for 10 s in " + GROUPS + " groups (g0, g1, ");
      cluster.start("b");
      cluster.start("c");
      assertThat(warnings(cluster, Duration.ofMinutes(1)))
          .hasSizeLessThanOrEqualTo(3)
          .anyMatch(line -> line.startsWith("a knows a leader again in " + GROUPS + " groups"))
          .anyMatch(line -> line.startsWith("a: the member c answers again"));
    }
  }

  @Test
  void a_process_whose_shutdown_is_slow_does_not_blame_those_that_have_stopped_first() {
    String phase = CoordinatedShutdown.PhaseServiceStop();
    try (ManyGroups groups =
        ledByA("pekko.coordinated-shutdown.phases." + phase + ".timeout = 1 minute")) {
      ApplicationCluster cluster = groups.cluster;
      CoordinatedShutdown.get(cluster.system("a"))
          .addTask(phase, "slow", () -> new CompletableFuture<Done>());
      cluster.names().forEach(name -> cluster.machine(name).beginTermination(() -> {}));
      assertThat(warnings(cluster, Duration.ofSeconds(40))).isEmpty();
      assertThat(cluster.names()).filteredOn(cluster::isRunning).containsExactly("a");
    }
  }

  private static void startAllKinds(ActorSystem<?> system) {
    var unused = PekkoRaft.get(system).start("own", new ManyGroups.Stateless(false));
    RaftSingleton.get(system)
        .init(
            RaftSingletonActor.of(
                Behaviors.<String>receiveMessage(message -> Behaviors.same()), "idle"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void a_start_a_rolling_restart_and_a_stop_log_no_warning(int processes) {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(WarningsTest::startAllKinds)
            .processes(processes)
            .config(
                """
                include classpath("pekko-raft-journal.conf")
                jdbc-read-journal = ${pekko-raft.journal.query}
                """)
            .start()) {
      assertThat(warnings(cluster, LASTING)).as("the start").isEmpty();
      for (String name : cluster.names()) {
        cluster.terminate(name);
        cluster.elapse(Duration.ofSeconds(5));
        cluster.start(name);
        assertThat(warnings(cluster, LASTING)).as("the restart of " + name).isEmpty();
      }
      cluster.names().forEach(name -> cluster.machine(name).beginTermination(() -> {}));
      assertThat(warnings(cluster, Duration.ofMinutes(1))).as("the stop").isEmpty();
      assertThat(cluster.names()).noneMatch(cluster::isRunning);
    }
  }
}
