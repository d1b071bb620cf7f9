package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static io.pekkoraft.simulated.Tallies.bytes;
import static io.pekkoraft.simulated.Tallies.count;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.machine.SessionTable;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.testkit.fullstack.Network;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The group stores only a limited number of replies for each session. If the network loses a
 * command, the replies to later commands could use up that limit before the lost command is
 * retried. These tests check that the session still makes progress.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class SessionStallTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Tallies tallies = new Tallies();
  private final List<CompletableFuture<Outcome>> answers = new ArrayList<>();

  @AfterEach
  void end() {
    tallies.close();
  }

  private void propose(
      BiFunction<byte[], Duration, CompletionStage<Outcome>> by, String command, int times) {
    tallies
        .cluster
        .machine("d")
        .run(() -> {
          for (int i = 0; i < times; i++) {
            answers.add(by.apply(bytes(command), PATIENCE).toCompletableFuture());
          }
        });
    tallies.cluster.elapse(Duration.ofMillis(100));
  }

  /** Opens the session with one command, and proposes a second that the network loses. */
  private void loseOne(BiFunction<byte[], Duration, CompletionStage<Outcome>> by) {
    assertThat(count(tallies.in("d", () -> by.apply(bytes("add"), PATIENCE)))).isEqualTo(1);
    Network network = tallies.cluster.network();
    network.hold(flight ->
        flight.message() instanceof ClientEnvelope envelope
            && envelope.message() instanceof ClientMessage.Requests);
    propose(by, "add", 1);
    assertThat(network.held()).hasSize(1);
    network.dropHeld();
    network.holdNothing();
  }

  /** Asserts that all proposed commands are committed, and returns the highest log index. */
  private long allAreCommittedSoon() {
    CompletableFuture<Void> all =
        CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]));
    tallies.cluster.await("all answers", Duration.ofSeconds(10), all);
    List<Outcome> outcomes = answers.stream().map(CompletableFuture::join).toList();
    assertThat(outcomes).hasOnlyElementsOfType(Outcome.Committed.class);
    return outcomes.stream().mapToLong(one -> ((Outcome.Committed) one).index()).max().orElse(0);
  }

  @Test
  void later_commands_do_not_crowd_out_the_retry_of_a_lost_command() {
    RaftSession session = tallies.client().session(MINUTE);
    loseOne(session::propose);

    propose(session::propose, "add", SessionTable.MAX_ANSWERS * 6 / 10);
    propose(session::propose, "add", SessionTable.MAX_ANSWERS * 6 / 10);

    assertThat(allAreCommittedSoon()).isLessThan(answers.size() + 10);
  }

  @Test
  void a_client_continues_with_another_session_while_a_command_is_lost() {
    RaftClient client = tallies.client();
    loseOne(client::propose);

    propose(client::propose, "add", SessionTable.MAX_ANSWERS * 6 / 10);
    propose(client::propose, "add", SessionTable.MAX_ANSWERS * 6 / 10);

    assertThat(answers.get(0)).isNotDone();
    assertThat(answers.subList(1, answers.size())).allMatch(CompletableFuture::isDone);
    allAreCommittedSoon();
  }

  @Test
  void large_replies_do_not_crowd_out_the_retry_of_a_lost_command() {
    RaftSession session = tallies.client().session(MINUTE);
    loseOne(session::propose);

    propose(session::propose, "large", 5);
    propose(session::propose, "add", 100);

    assertThat(allAreCommittedSoon()).isLessThan(answers.size() + 20);
  }
}
