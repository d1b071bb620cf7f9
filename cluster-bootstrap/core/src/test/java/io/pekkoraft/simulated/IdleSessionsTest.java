package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Flight;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The library closes an idle session if it opened that session itself. It keeps the sessions that
 * the application opened.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class IdleSessionsTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Long enough for an idle session to be closed, but too short for it to expire. */
  private static final Duration UNTIL_CLOSED = Duration.ofSeconds(45);

  private static Predicate<Flight> carries(Class<? extends ClientMessage> kind) {
    return flight ->
        flight.message() instanceof ClientEnvelope envelope && kind.isInstance(envelope.message());
  }

  /**
   * Drops all answers to requests. This lasts longer than the library takes to close an idle
   * session.
   */
  private static void loseAnswersForLong(ApplicationCluster cluster) {
    cluster.network().hold(carries(ClientMessage.Outcomes.class));
    cluster.elapse(UNTIL_CLOSED.plusSeconds(20));
    cluster.network().dropHeld();
    cluster.network().holdNothing();
  }

  @Nested
  class OfRemoteClient {
    private static final byte[] ADD = Tallies.bytes("add");

    private final Tallies tallies =
        new Tallies(kit -> kit.config("pekko-raft.sleep { after = 1 s, clients = on }"));
    private final ApplicationCluster cluster = tallies.cluster;
    private final DistantGroup client = tallies.client();

    @AfterEach
    void end() {
      tallies.close();
    }

    private long add() {
      return Tallies.count(tallies.in("d", () -> client.propose(ADD, LIMIT)));
    }

    private long commitIndex() {
      return tallies.in("a", () -> tallies.member("a").status()).commitIndex();
    }

    @Test
    void an_idle_client_writes_nothing_to_the_log_and_opens_a_new_session_for_its_next_command() {
      for (long count = 1; count <= 2; count++) {
        assertThat(add()).isEqualTo(count);
        cluster.elapse(UNTIL_CLOSED);
        long index = commitIndex();
        cluster.elapse(LIMIT);
        assertThat(commitIndex()).isEqualTo(index);
      }
    }

    @Test
    void a_command_whose_answers_are_lost_keeps_its_session_and_takes_effect_once() {
      add();
      CompletionStage<Outcome> second = cluster.on("d", system -> client.propose(ADD, LIMIT));
      loseAnswersForLong(cluster);

      assertThat(Tallies.count(cluster.await("its answer", LIMIT, second))).isEqualTo(2);
      assertThat(add()).isEqualTo(3);
    }

    @Test
    void a_command_that_arrives_after_its_session_was_closed_is_not_applied_again() {
      add();
      cluster.network().hold(carries(ClientMessage.Requests.class));
      CompletionStage<Outcome> second = cluster.on("d", system -> client.propose(ADD, LIMIT));
      cluster.await("its first attempt", LIMIT, () -> !cluster.network().held().isEmpty());
      cluster.network().holdNothing();
      assertThat(Tallies.count(cluster.await("its retry", LIMIT, second))).isEqualTo(2);
      cluster.elapse(UNTIL_CLOSED);
      assertThat(add()).isEqualTo(3);

      long index = commitIndex();
      cluster.network().releaseAll();
      cluster.elapse(Duration.ofSeconds(1));

      assertThat(commitIndex()).as("the late attempt is in the log").isGreaterThan(index);
      assertThat(add()).isEqualTo(4);
    }

    @Test
    void a_session_of_the_application_stays_alive() {
      RaftSession session = client.session(Duration.ofMinutes(1));
      assertThat(Tallies.count(tallies.in("d", () -> session.propose(ADD, LIMIT)))).isEqualTo(1);
      cluster.elapse(Duration.ofMinutes(3));

      assertThat(Tallies.count(tallies.in("d", () -> session.propose(ADD, LIMIT)))).isEqualTo(2);
    }
  }

  @Nested
  class OfReplicatedState {
    private static final ReplicatedValue<Long, Long> COUNTER =
        Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta);

    private final Map<String, ReplicatedValueRef<Long, Long>> handles = new HashMap<>();
    private final ApplicationCluster cluster = start();

    /** Process a runs the member, and process b runs the remote client. */
    private ApplicationCluster start() {
      String listed = "pekko-raft.node.members = [{id = a, host = a, port = 2551}]\n";
      return ApplicationTestKit.of(this::open)
          .processes(2)
          .config(
              "include classpath(\"pekko-raft-application.conf\")\npekko-raft.sleep.after = 1 s")
          .config("a", listed)
          .config("b", listed + "pekko-raft.node { id = \"\", data-dir = \"\" }")
          .start();
    }

    private void open(ActorSystem<?> system) {
      PekkoRaft raft = PekkoRaft.get(system);
      if (system.settings().config().getString("pekko-raft.node.id").isEmpty()) {
        handles.put("b", raft.connect(COUNTER));
      } else {
        handles.put("a", raft.start(COUNTER));
      }
    }

    @AfterEach
    void end() {
      cluster.close();
    }

    private <T> T in(String name, Supplier<CompletionStage<T>> request) {
      CompletionStage<T> answer = cluster.on(name, system -> request.get());
      return cluster.await("an answer", LIMIT, answer);
    }

    private CompletionStage<Long> addOne(String name) {
      return Objects.requireNonNull(handles.get(name)).withTimeout(LIMIT).ask(1L);
    }

    private long commitIndex() {
      PekkoRaft raft = PekkoRaft.get(cluster.system("a"));
      return in("a", () -> raft.group("counter").orElseThrow().status()).commitIndex();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void an_idle_handle_writes_nothing_to_the_log_and_opens_a_new_session_for_its_next_command(
        String name) {
      for (long count : List.of(1L, 2L)) {
        assertThat(in(name, () -> addOne(name))).isEqualTo(count);
        cluster.elapse(UNTIL_CLOSED);
        long index = commitIndex();
        cluster.elapse(LIMIT);
        assertThat(commitIndex()).isEqualTo(index);
      }
    }

    @Test
    void a_handle_that_is_used_now_and_then_keeps_its_session() {
      in("a", () -> addOne("a"));
      long index = commitIndex();
      for (int i = 0; i < 6; i++) {
        cluster.elapse(Duration.ofSeconds(15));
        in("a", () -> addOne("a"));
      }

      assertThat(commitIndex() - index).as("six commands and four keep-alives").isEqualTo(10);
    }

    @Test
    void a_command_whose_answers_are_lost_keeps_its_session_and_takes_effect_once() {
      in("b", () -> addOne("b"));
      CompletionStage<Long> second = cluster.on("b", system -> addOne("b"));
      loseAnswersForLong(cluster);

      assertThat(cluster.await("its answer", LIMIT, second)).isEqualTo(2);
      assertThat(in("b", () -> addOne("b"))).isEqualTo(3);
    }
  }
}
