package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.RequestCredits;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The members of a process share the limit {@code pekko-raft.total-max-requests}. Each pending
 * request takes one credit from that total.
 */
@ExtendWith(QuietLog.class)
class SharedRequestCreditsTest {
  private static final Duration WAIT = Duration.ofSeconds(20);

  private final OperatedGroup process =
      new OperatedGroup(1, "pekko-raft { max-requests = 10, total-max-requests = 12 }");

  @AfterEach
  void close() {
    process.close();
  }

  private <T> T at(String group, Function<RaftMember, T> call) {
    return process.cluster.on(
        "a", system -> call.apply(PekkoRaft.get(system).group(group).orElseThrow()));
  }

  private <T> T ask(String group, Function<RaftMember, CompletionStage<T>> request) {
    return process.cluster.await("an answer of " + group, WAIT, at(group, request));
  }

  private void start(String... groups) {
    process.form("a");
    for (String group : groups) {
      process.cluster.on("a", system -> PekkoRaft.get(system).start(group, new Counter()));
      ask(group, RaftMember::whenReady);
    }
  }

  /** Sends reads that wait until their deadline, and returns how many were not refused. */
  private long fill(String group) {
    ReadConsistency never = ReadConsistency.notBefore(1_000_000);
    List<CompletionStage<ReadOutcome>> reads = new ArrayList<>();
    for (int i = 0; i < 15; i++) {
      reads.add(at(group, member -> member.read(new byte[0], never, WAIT)));
    }
    process.elapse(1);
    return reads.stream().filter(read -> !read.toCompletableFuture().isDone()).count();
  }

  @Test
  void a_member_may_take_unused_credits_and_gets_its_equal_share_even_if_none_are_left() {
    start("first", "second", "third");
    assertThat(fill("first")).isEqualTo(10);
    assertThat(fill("second")).isEqualTo(12 / 2);

    assertThat(this.<Outcome>ask("third", member -> member.propose(new byte[1], WAIT)))
        .isInstanceOf(Outcome.Committed.class);
    assertThat(fill("third")).isEqualTo(12 / 3);
    assertThat(ask("third", RaftMember::why).queues())
        .contains(new Explanation.Queue("requests", 4, 4));
  }

  @Test
  void credits_are_freed_when_requests_time_out_and_when_a_member_stops() {
    start("first", "second");
    assertThat(fill("first")).isEqualTo(10);
    process.elapse(21);
    assertThat(fill("second")).isEqualTo(10);
    ask("second", member -> member.stop(Duration.ofSeconds(2)));
    assertThat(fill("first")).isEqualTo(10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "many"})
  void an_invalid_total_is_refused_with_a_message_that_names_the_setting(String total) {
    assertThatThrownBy(() ->
            RequestCredits.from(
                ConfigFactory.parseString("pekko-raft.total-max-requests = " + total)))
        .hasMessageContaining("pekko-raft.total-max-requests")
        .hasMessageContaining("or auto");
  }
}
