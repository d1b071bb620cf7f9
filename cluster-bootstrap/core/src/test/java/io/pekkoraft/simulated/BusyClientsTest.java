package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Flight;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Hundreds of remote clients in one process send a request at the same time. The clients also poll
 * the members to find the leader, and their process throttles those polls.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class BusyClientsTest {
  private static final int CLIENTS = 400;
  private static final byte[] ADD = Tallies.bytes("add");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Tallies tallies = new Tallies();
  private final ApplicationCluster cluster = tallies.cluster;

  @AfterEach
  void end() {
    tallies.close();
  }

  private List<DistantGroup> openClients() {
    return Stream.generate(tallies::client).limit(CLIENTS).toList();
  }

  private List<CompletableFuture<Outcome>> addOnce(List<DistantGroup> clients) {
    return cluster.on(
        "d",
        system ->
            clients.stream()
                .map(client -> client.propose(ADD, TIMEOUT).toCompletableFuture())
                .toList());
  }

  private static boolean areDone(List<CompletableFuture<Outcome>> answers) {
    return answers.stream().allMatch(CompletableFuture::isDone);
  }

  private static void assertEachCountedOnce(List<CompletableFuture<Outcome>> answers) {
    assertThat(answers.stream().map(answer -> Tallies.count(answer.join())))
        .doesNotHaveDuplicates()
        .allMatch(count -> count <= CLIENTS);
  }

  /**
   * The test delivers at most 1,200 messages a second to each member. Without throttling, the
   * clients would send each member 4,000 polls a second.
   */
  @Test
  void polls_do_not_crowd_out_requests() {
    cluster
        .network()
        .hold(flight -> flight.message() instanceof ClientEnvelope sent && sent.fromClient());
    List<CompletableFuture<Outcome>> answers = addOnce(openClients());

    while (!areDone(answers)) {
      List<Flight> queued = cluster.network().held();
      assertThat(queued.size()).as("messages on their way").isLessThan(10 * CLIENTS);
      for (String member : Tallies.MEMBERS) {
        queued.stream()
            .filter(flight -> flight.to().name().equals(member))
            .limit(12)
            .forEach(cluster.network()::release);
      }
      cluster.elapse(Duration.ofMillis(10));
    }

    assertEachCountedOnce(answers);
  }

  @Test
  void throttled_polls_do_not_delay_requests_that_have_to_go_through_a_follower() {
    List<DistantGroup> clients = openClients();
    cluster.elapse(Duration.ofSeconds(1));
    cluster.cut("d", tallies.leader());

    List<CompletableFuture<Outcome>> answers = addOnce(clients);
    cluster.await("all answers", Duration.ofSeconds(3), () -> areDone(answers));

    assertEachCountedOnce(answers);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unanswered_polls_do_not_delay_a_failover(boolean isKilled) {
    List<DistantGroup> clients = openClients();
    cluster.elapse(Duration.ofSeconds(1));
    if (isKilled) {
      cluster.crash(tallies.leader());
    } else {
      cluster.isolate(tallies.leader());
    }

    List<CompletableFuture<Outcome>> answers = addOnce(clients);
    cluster.await("all answers", Duration.ofSeconds(2), () -> areDone(answers));

    assertEachCountedOnce(answers);
  }
}
