package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.message.RequestTracer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class SessionPoolTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Outcome DONE = new Outcome.Committed(1, new byte[0]);

  private final Deque<Outcome> answers = new ArrayDeque<>();
  private final List<String> calls = new ArrayList<>();
  private int opened;
  private final SessionPool<Session> pool =
      new SessionPool<>(
          Session::new, session -> false, MINUTE, false, new ManualScheduler(), RequestTracer.NONE);

  private final class Session implements RaftSession {
    private final long id = ++opened;

    @Override
    public long id() {
      return id;
    }

    @Override
    public long epoch() {
      return 1;
    }

    @Override
    public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
      calls.add("propose in " + id);
      return CompletableFuture.completedFuture(answers.remove());
    }

    @Override
    public void close() {
      calls.add("close " + id);
    }

    @Override
    public CompletionStage<Boolean> closeAsync() {
      throw new AssertionError("the pool does not wait for a session's end");
    }
  }

  private Outcome propose(Outcome... given) {
    answers.addAll(List.of(given));
    return pool.propose(MINUTE, (session, left) -> session.propose(new byte[0], left))
        .toCompletableFuture()
        .join();
  }

  @Test
  void a_command_whose_session_has_ended_is_retried_at_once_in_a_new_session() {
    assertThat(propose(Refusals.sessionEnded("it is over"), DONE)).isEqualTo(DONE);

    assertThat(calls).containsExactly("propose in 1", "close 1", "propose in 2");
  }

  @Test
  void any_other_failure_is_passed_on_and_the_session_is_kept() {
    List<Outcome> failures =
        List.of(
            new Outcome.Rejected("entry 7 is skipped on all members"),
            new Outcome.Indeterminate("no answer"),
            Refusals.otherEpoch(1));

    assertThat(failures).allMatch(failure -> propose(failure).equals(failure));
    assertThat(calls).hasSize(3).containsOnly("propose in 1");
  }
}
