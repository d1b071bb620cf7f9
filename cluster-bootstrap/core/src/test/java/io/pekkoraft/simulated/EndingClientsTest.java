package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.Done;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the requests of a remote client after it is closed or its actor system terminates. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class EndingClientsTest {
  private static final byte[] ADD = Tallies.bytes("add");

  private final Tallies tallies = new Tallies(EndingClientsTest::withSmallAndSlowMembers);
  private final ApplicationCluster cluster = tallies.cluster;

  /** Makes each member accept one request at a time, and tell other senders to retry after 1 s. */
  private static ApplicationTestKit withSmallAndSlowMembers(ApplicationTestKit kit) {
    ApplicationTestKit result = kit;
    for (String member : Tallies.MEMBERS) {
      result =
          result.config(
              member,
              "pekko-raft { max-requests = 1, heartbeat-interval = 1 s, election-timeout = 5 s }");
    }
    return result;
  }

  @AfterEach
  void end() {
    tallies.close();
  }

  private void occupyLeaderFor(Duration time) {
    String leader = tallies.leader();
    var unused =
        cluster.on(
            leader,
            system -> tallies.member(leader).read(ADD, ReadConsistency.notBefore(1_000_000), time));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_closed_client_still_retries_its_pending_command_after_a_long_backoff(
      boolean hasOwnSession) {
    DistantGroup client = tallies.client();
    tallies.in("d", () -> client.whenReady(PATIENCE));
    occupyLeaderFor(Duration.ofSeconds(10));

    CompletableFuture<Outcome> answer =
        cluster
            .on(
                "d",
                system ->
                    hasOwnSession
                        ? client.session(PATIENCE).propose(ADD, PATIENCE)
                        : client.propose(ADD, PATIENCE))
            .toCompletableFuture();
    cluster.machine("d").run(client::close);

    assertThat(Tallies.count(cluster.await("the answer", PATIENCE, answer))).isEqualTo(1);
    assertClientFallsSilent();
  }

  /**
   * The leader is busy for 4 s, so the client sends the command after 0, 1, 3 and 7 s. Without
   * keep-alives, the session would expire before the last attempt.
   */
  @Test
  void a_closed_client_keeps_a_session_alive_while_its_command_is_pending() {
    DistantGroup client = tallies.client();
    RaftSession session = client.session(Duration.ofSeconds(6));
    assertThat(Tallies.count(tallies.in("d", () -> session.propose(ADD, PATIENCE)))).isEqualTo(1);
    occupyLeaderFor(Duration.ofSeconds(4));

    CompletableFuture<Outcome> answer =
        cluster.on("d", system -> session.propose(ADD, PATIENCE)).toCompletableFuture();
    cluster.machine("d").run(client::close);

    assertThat(Tallies.count(cluster.await("the answer", PATIENCE, answer))).isEqualTo(2);
  }

  @Test
  void a_closed_client_refuses_commands_that_are_sent_through_its_sessions() {
    DistantGroup client = tallies.client();
    RaftSession earlier = client.session(PATIENCE);
    cluster.machine("d").run(client::close);

    for (RaftSession session : List.of(earlier, client.session(PATIENCE))) {
      assertThat(tallies.in("d", () -> session.propose(ADD, PATIENCE)))
          .isEqualTo(new Outcome.NoLeader("this client was closed", Outcome.Cause.CLOSED));
    }
  }

  @Test
  void a_closed_client_stops_sending_although_a_session_was_left_open() {
    DistantGroup client = tallies.client();
    RaftSession session = client.session(Duration.ofSeconds(3));
    assertThat(Tallies.count(tallies.in("d", () -> session.propose(ADD, PATIENCE)))).isEqualTo(1);
    cluster.machine("d").run(client::close);

    assertClientFallsSilent();
  }

  private void assertClientFallsSilent() {
    cluster.elapse(PATIENCE);

    cluster
        .network()
        .hold(flight -> flight.message() instanceof ClientEnvelope sent && sent.fromClient());
    cluster.elapse(PATIENCE);

    assertThat(cluster.network().held()).isEmpty();
  }

  @Test
  void a_client_is_never_ready_after_its_actor_system_has_ended() {
    DistantGroup client = tallies.client();
    tallies.in("d", () -> client.whenReady(PATIENCE));
    cluster.terminate("d");
    cluster.await("the end of d", PATIENCE, () -> !cluster.isRunning("d"));

    CompletableFuture<Done> ready = client.whenReady(Duration.ZERO).toCompletableFuture();

    assertThat(ready)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(IllegalStateException.class);
  }
}
