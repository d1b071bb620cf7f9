package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The remote clients of a process share a pool of credits, whose size is {@code
 * pekko-raft.total-max-requests}. Each pending request takes one credit.
 */
@ExtendWith(QuietLog.class)
class RemoteClientCreditsTest {
  private static final byte[] ADD = Tallies.bytes("add");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Tallies tallies =
      new Tallies(
          kit -> kit.config("d", "pekko-raft { max-requests = 10, total-max-requests = 12 }"));

  @AfterEach
  void end() {
    tallies.close();
  }

  /** Makes 15 requests at once, and returns those that were not refused. */
  private <T> List<CompletableFuture<T>> admitted(Supplier<CompletionStage<T>> request) {
    return tallies.cluster.on(
        "d",
        system ->
            Stream.generate(request)
                .limit(15)
                .map(CompletionStage::toCompletableFuture)
                .filter(answer -> !answer.isDone())
                .toList());
  }

  /** Sends reads that stay pending until their deadline, and returns those that were admitted. */
  private List<? extends CompletableFuture<?>> fill(DistantGroup client) {
    return admitted(() -> client.read(ADD, ReadConsistency.notBefore(1_000_000), TIMEOUT));
  }

  @Test
  void a_client_may_take_all_unused_credits_and_is_guaranteed_an_equal_share() {
    assertThat(fill(tallies.client())).hasSize(10);
    assertThat(fill(tallies.client())).hasSize(12 / 2);

    DistantGroup third = tallies.client();
    assertThat(Tallies.count(tallies.in("d", () -> third.propose(ADD, PATIENCE)))).isEqualTo(1);
    assertThat(fill(third)).hasSize(12 / 3);
    assertThat(tallies.in("d", () -> third.propose(ADD, PATIENCE)))
        .isInstanceOf(Outcome.Overloaded.class);
  }

  @Test
  void the_commands_of_a_session_need_no_credits() {
    fill(tallies.client());
    RaftSession session = tallies.client().session(PATIENCE);

    assertThat(admitted(() -> session.propose(ADD, TIMEOUT))).hasSize(15);
  }

  @Test
  void a_cancelled_request_keeps_its_credit_until_its_deadline() {
    DistantGroup first = tallies.client();
    DistantGroup second = tallies.client();
    fill(first).forEach(read -> read.cancel(false));
    assertThat(fill(second)).hasSize(12 / 2);

    tallies.cluster.elapse(TIMEOUT.plusSeconds(1));

    assertThat(fill(second)).hasSize(10);
  }
}
