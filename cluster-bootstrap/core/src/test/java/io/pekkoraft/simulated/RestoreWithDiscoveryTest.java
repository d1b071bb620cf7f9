package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.apache.pekko.dispatch.Futures;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;

/** The member c is restored on the new machine d, which has to discover the other members. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class RestoreWithDiscoveryTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String CONFIG =
      """
      failing-lookups = 0
      starts-group = on
      pekko.discovery {
        method = late
        late.class = "io.pekkoraft.simulated.RestoreWithDiscoveryTest$LateDiscovery"
        config.services.members.endpoints = [{host = a}, {host = b}, {host = c}]
      }
      pekko-raft.node { members = [{id = a}, {id = b}, {id = c}], unlisted = client }
      pekko-raft.addresses { from = discovery, discovery.service-name = members }
      """;

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(RestoreWithDiscoveryTest::host)
          .processes(4)
          .config("a", CONFIG)
          .config("b", CONFIG)
          .config("c", CONFIG)
          .config("d", CONFIG)
          .start();

  /**
   * A discovery method whose first {@code failing-lookups} lookups fail. Later lookups return the
   * endpoints from the configuration.
   */
  public static final class LateDiscovery extends ServiceDiscovery {
    private final ExtendedActorSystem system;
    private int lookups;

    public LateDiscovery(ExtendedActorSystem system) {
      this.system = system;
    }

    @Override
    public Future<Resolved> lookup(Lookup lookup, FiniteDuration timeout) {
      return ++lookups <= system.settings().config().getInt("failing-lookups")
          ? Futures.failed(new IllegalStateException("the registry is down"))
          : Discovery.get(system).loadServiceDiscovery("config").lookup(lookup, timeout);
    }
  }

  private static void host(ActorSystem<?> system) {
    if (PekkoRaft.get(system).isMember() && system.settings().config().getBoolean("starts-group")) {
      var unused = startGroup(system);
    }
  }

  private static RaftMember startGroup(ActorSystem<?> system) {
    return PekkoRaft.get(system).start(RaftGroupSetup.of("own", new Structures()));
  }

  @BeforeEach
  void restore(@TempDir Path files) {
    cluster.crash("d");
    var ready = cluster.on("a", system -> member("a").whenReady(LIMIT));
    cluster.await("a leader", LIMIT, ready);
    Backup backup = new Backup(cluster, "a", member("a"), files);
    cluster.crash("c");
    backup.restoreWithCheckAt("d", "c");
    cluster.elapse(LIMIT);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 15})
  void the_restored_node_does_not_disturb_a_group_that_still_runs(int failingLookups) {
    startRestored(failingLookups);
    cluster.elapse(LIMIT);

    assertThat(status("a").leader()).as(status("a").reason()).isNotNull();
    assertThat(status("d").reason()).contains("is still running on");
  }

  @ParameterizedTest
  @CsvSource({"0, 9", "1000, 70"})
  void the_restored_node_leads_if_the_other_members_are_lost(int failingLookups, int seconds) {
    cluster.crash("a");
    cluster.crash("b");
    startRestored(failingLookups);
    cluster.elapse(Duration.ofSeconds(seconds));

    assertThat(status("d").role()).isEqualTo(RaftStatus.Role.LEADER);
  }

  @Test
  void the_restored_node_does_not_disturb_the_group_if_another_process_starts_its_member_late() {
    restartWithoutGroup("b");
    startRestored(0);
    cluster.elapse(LIMIT);

    var unused = cluster.on("b", RestoreWithDiscoveryTest::startGroup);
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(status("a").leader()).as(status("a").reason()).isNotNull();
    assertThat(status("d").reason()).contains("is still running on");
  }

  @Test
  void the_restored_node_warns_and_waits_until_a_process_that_never_starts_its_member_is_stopped() {
    restartWithoutGroup("b");
    Logger logger = (Logger) LoggerFactory.getLogger("io.pekkoraft.cluster.RestoreCheck");
    ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    warnings.start();
    logger.addAppender(warnings);
    logger.setLevel(Level.WARN);
    try {
      startRestored(0);
      cluster.elapse(Duration.ofSeconds(70));
    } finally {
      logger.setLevel(null);
      logger.detachAppender(warnings);
    }

    assertThat(status("d").leader()).isNull();
    assertThat(warnings.list.get(0).getFormattedMessage())
        .contains("waits for", "@b:", "stop them");

    cluster.crash("b");
    cluster.elapse(Duration.ofSeconds(80));
    assertThat(status("d").role()).isEqualTo(RaftStatus.Role.LEADER);
  }

  private void restartWithoutGroup(String process) {
    cluster.crash(process);
    cluster.configure(process, CONFIG + "starts-group = off");
    cluster.start(process);
    cluster.elapse(Duration.ofSeconds(5)); // The remaining member notices that it has no majority.
  }

  private void startRestored(int failingLookups) {
    cluster.configure("d", CONFIG + "pekko-raft.node.id = c, failing-lookups = " + failingLookups);
    cluster.start("d");
  }

  private RaftMember member(String process) {
    return PekkoRaft.get(cluster.system(process)).group("own").orElseThrow();
  }

  private RaftStatus status(String process) {
    var status = cluster.on(process, it -> member(process).status());
    return cluster.await("a status", LIMIT, status);
  }
}
