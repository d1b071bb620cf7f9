package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pekkoraft.transport.Transport;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.AddressUidExtension;
import org.apache.pekko.remote.RARP;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * When Artery in one process quarantines another process, both report the quarantine until one of
 * them has restarted.
 */
@Tag("pekko-internals")
@Tag("slow")
class QuarantineTest {
  private static final String ARTERY_ONLY = "pekko-raft.lane.enabled = off";

  private final Logger logger =
      (Logger) LoggerFactory.getLogger("io.pekkoraft.transport.Quarantines");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @TempDir Path temp;

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  @Test
  void founders_and_members_report_a_quarantine_and_its_remedy() {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      RaftMember a = start(systems, "a");
      RaftMember b = start(systems, "b");
      Systems.await("a and b hear each other", () -> waitsOnlyForC(a) && waitsOnlyForC(b));
      String atA = "this process has quarantined " + systems.running("b").address();
      String atB = systems.running("a").address() + " has quarantined this process";

      quarantine(systems.running("a"), systems.running("b"));
      Systems.await(
          "both founders report the quarantine",
          () -> why(a).contains(atA) && why(b).contains(atB));
      assertThat(a.whyNotStarted()).contains(atA).endsWith("restart that process");
      assertThat(b.whyNotStarted()).contains(atB).endsWith("restart this process");
      assertThat(logged())
          .satisfiesExactlyInAnyOrder(
              line -> assertThat(line).contains(atA, "restart that process"),
              line -> assertThat(line).contains(atB, "restart this process"));

      systems.shutDown("b");
      RaftMember restarted = start(systems, "b");
      start(systems, "c");
      Systems.count(a, "at a");
      Systems.count(restarted, "at b");
      assertThat(List.of(why(a), why(restarted))).noneMatch(why -> why.contains("quarantined"));

      quarantine(systems.running("a"), systems.running("b"));
      Systems.await(
          "both members report the quarantine",
          () -> reason(a).contains(atA) && reason(restarted).contains(atB));
      assertThat(a.whyNotStarted()).isEmpty();

      systems.shutDown("c");
      assertThat(logged()).as("an orderly stop is not reported").hasSize(4);
    }
  }

  @Test
  void the_quarantine_of_a_downed_cluster_node_is_reported_only_by_that_node() {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      RaftMember a = start(systems, "a");
      RaftMember b = start(systems, "b");
      Systems.await("a and b hear each other", () -> waitsOnlyForC(a) && waitsOnlyForC(b));
      ActorSystem<?> downed = systems.running("b");
      Transport.of(systems.running("a"))
          .expectQuarantine(AddressUidExtension.get(downed).longAddressUid());

      quarantine(systems.running("a"), downed);

      Systems.await(
          "b knows that it is quarantined", () -> why(b).contains("has quarantined this process"));

      assertThat(why(a)).doesNotContain("quarantined");
      assertThat(logged()).noneMatch(line -> line.contains("this process has quarantined"));
    }
  }

  private static RaftMember start(Systems systems, String id) {
    return PekkoRaft.get(systems.start(id, ARTERY_ONLY))
        .start(RaftGroupSetup.of("counter", new Counter()));
  }

  private static boolean waitsOnlyForC(RaftMember member) {
    String why = member.whyNotStarted();
    return why.contains("c at 127") && !why.contains("a at 127") && !why.contains("b at 127");
  }

  private static void quarantine(ActorSystem<?> at, ActorSystem<?> peer) {
    long uid = AddressUidExtension.get(peer).longAddressUid();
    ((RARP) RARP.apply(at)).provider().quarantine(peer.address(), Option.apply(uid), "a test");
  }

  private static String why(RaftMember member) {
    return member.why().toCompletableFuture().join().summary();
  }

  private static String reason(RaftMember member) {
    return member.status().toCompletableFuture().join().reason();
  }

  private List<String> logged() {
    synchronized (log) {
      return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
  }
}
