package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.message.ClientRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests a session at a node whose member comes and goes. */
class ClientSessionTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** A scheduler whose time stands still. */
  private static final class NoTimers implements ClientScheduler {
    @Override
    public long monotonicNanos() {
      return 0;
    }

    @Override
    public boolean schedule(Duration delay, Runnable task) {
      return true;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public <T> void completeAfter(CompletableFuture<T> future, Duration delay, Supplier<T> value) {}

    @Override
    public <T> CompletionStage<T> handOver(CompletionStage<T> stage) {
      return stage;
    }
  }

  private final RequestQueue first = member(1);
  private final RequestQueue second = member(2);
  private RequestChannel present = first;
  private final ClientSession session = session(EpochBinding.NONE);

  private static RequestQueue member(long epoch) {
    RequestQueue queue = new RequestQueue(8, () -> 0, Duration.ofMillis(50));
    queue.enterEpoch(epoch);
    return queue;
  }

  private ClientSession session(EpochBinding epoch) {
    return new ClientSession(new NoTimers(), () -> present, null, MINUTE, epoch);
  }

  private static CompletableFuture<Outcome> propose(ClientSession in) {
    return in.propose(new byte[1], MINUTE).toCompletableFuture();
  }

  private static void commit(RequestQueue member, int requests, long index) {
    List<ClientRequest> drawn = member.draw();
    assertThat(drawn).hasSize(requests);
    drawn.forEach(request -> request.complete(new Outcome.Committed(index, new byte[0])));
  }

  @Test
  void a_session_refuses_commands_until_a_member_runs_and_then_opens() {
    Outcome notFormed = new Outcome.NoLeader("waiting for b");
    present = new RefusingChannel(notFormed);
    assertThat(propose(session)).isCompletedWithValue(notFormed);

    present = first;
    CompletableFuture<Outcome> answer = propose(session);
    commit(first, 1, 7);
    commit(first, 1, 8);

    assertThat(answer).isCompletedWithValueMatching(Outcome::isAnswered);
    assertThat(session.id()).isEqualTo(7);
  }

  @Test
  void an_open_session_ends_with_its_member() {
    var unused = propose(session);
    commit(first, 1, 7);
    present = second;

    assertThat(propose(session))
        .isCompletedWithValueMatching(outcome -> outcome.cause() == Cause.SESSION_ENDED);
    assertThat(second.draw()).isEmpty();
  }

  @Test
  void an_id_from_an_earlier_member_is_never_sent_to_the_next_one() {
    CompletableFuture<Outcome> early = propose(session);
    present = second;
    CompletableFuture<Outcome> late = propose(session);

    commit(first, 1, 7);
    commit(second, 1, 3);
    commit(second, 2, 4);

    assertThat(session.id()).isEqualTo(3);
    assertThat(session.epoch()).isEqualTo(2);
    assertThat(List.of(early, late)).allMatch(CompletableFuture::isDone);
  }

  @Test
  void a_session_of_a_view_does_not_open_at_a_member_of_another_epoch() {
    present = second;

    assertThat(propose(session(new EpochBinding(1))))
        .isCompletedWithValueMatching(outcome -> outcome.cause() == Cause.OTHER_EPOCH);
    assertThat(second.draw()).isEmpty();
  }
}
