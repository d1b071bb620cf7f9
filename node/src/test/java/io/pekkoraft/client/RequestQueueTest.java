package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.MembershipRequest;
import io.pekkoraft.message.ReadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RequestQueueTest {
  private static final byte[] COMMAND = {1, 2, 3};
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger signals = new AtomicInteger();
  private final RequestQueue queue = new RequestQueue(2, now::get, Duration.ofMillis(50));

  RequestQueueTest() {
    queue.open(signals::incrementAndGet);
  }

  private static Outcome outcome(CompletionStage<Outcome> answer) {
    assertThat(answer.toCompletableFuture()).isCompleted();
    return answer.toCompletableFuture().join();
  }

  @Test
  void waiting_requests_wake_the_member_once_and_are_taken_as_one_batch() {
    queue.submit(COMMAND, SECOND);
    queue.submit(COMMAND, SECOND);
    assertThat(signals).hasValue(1);
    assertThat(queue.draw()).hasSize(2);
    assertThat(queue.draw()).isEmpty();
  }

  @Test
  void a_full_queue_refuses_requests_until_one_is_answered() {
    queue.submit(COMMAND, SECOND);
    queue.submit(COMMAND, SECOND);
    assertThat(outcome(queue.submit(COMMAND, SECOND))).isInstanceOf(Outcome.Overloaded.class);
    queue.draw().get(0).complete(new Outcome.NoLeader("test"));
    assertThat(queue.submit(COMMAND, SECOND).toCompletableFuture()).isNotCompleted();
  }

  @Test
  void the_failure_listener_receives_only_the_failed_requests() {
    List<Outcome> failures = new ArrayList<>();
    queue.setFailureListener(failures::add);
    queue.submit(COMMAND, SECOND);
    queue.submit(COMMAND, SECOND);
    queue.submit(COMMAND, SECOND);
    List<ClientRequest> drawn = queue.draw();
    drawn.get(0).complete(new Outcome.Committed(1, COMMAND));
    drawn.get(1).complete(new Outcome.NoLeader("test"));
    assertThat(failures)
        .containsExactly(
            new Outcome.Overloaded(Duration.ofMillis(50)), new Outcome.NoLeader("test"));
  }

  @Test
  void latency_is_sampled_for_one_committed_command_at_a_time() {
    List<Long> times = new ArrayList<>();
    queue.setLatencyListener(times::add);
    Outcome committed = new Outcome.Committed(1, COMMAND);
    queue.submit(COMMAND, SECOND);
    queue.draw().get(0).complete(new Outcome.NoLeader("test"));
    queue.submitRead(COMMAND, ReadConsistency.linearizable(), SECOND, EpochBinding.NONE);
    queue.draw().get(0).complete(committed);
    assertThat(times).isEmpty();

    now.set(10);
    queue.submit(COMMAND, SECOND);
    now.set(12);
    queue.submit(COMMAND, SECOND);
    now.set(17);
    queue.draw().forEach(request -> request.complete(committed));
    assertThat(times).containsExactly(7L);
  }

  /**
   * An expired request normally frees its bytes. A membership change or a request to skip an entry
   * must not, because the leader may still be parsing it.
   */
  @Test
  void membership_and_skip_requests_stay_readable_if_they_expire_after_the_member_has_taken_them() {
    Configuration members = new Configuration(List.of(new Member(new NodeId("a"), 1, "")));
    SkippedEntry skip = new SkippedEntry(7, 42);
    queue.submitMembers(members, members, SECOND);
    queue.submitSkip(skip, SECOND);
    List<ClientRequest> drawn = queue.draw();

    now.addAndGet(SECOND.toNanos());
    queue.expire();

    assertThat(((MembershipRequest) drawn.get(0)).members().wanted()).isEqualTo(members);
    assertThat(SkippedEntry.ofPayload(drawn.get(1).command())).isEqualTo(skip);
    assertThat(drawn).noneMatch(ClientRequest::mayTakeEffect);
  }

  @Test
  void reads_and_membership_changes_complete_with_their_own_outcome_types() {
    Configuration members = new Configuration(List.of(new Member(new NodeId("a"), 1, "")));
    List<Outcome> failures = new ArrayList<>();
    queue.setFailureListener(failures::add);
    var read =
        queue
            .submitRead(COMMAND, ReadConsistency.local(), SECOND, EpochBinding.NONE)
            .toCompletableFuture();
    var change = queue.submitMembers(members, members, SECOND).toCompletableFuture();
    List<ClientRequest> drawn = queue.draw();
    ReadOutcome answered = new ReadOutcome.Answered(3, COMMAND);
    MembershipOutcome refused =
        new MembershipOutcome.Refused(MembershipOutcome.Refusal.STILL_RUNS, "a runs");

    ((ReadRequest) drawn.get(0)).complete(answered);
    ((MembershipRequest) drawn.get(1)).complete(refused);

    assertThat(read.getNow(null)).isSameAs(answered);
    assertThat(change.getNow(null)).isSameAs(refused);
    assertThat(failures).containsExactly(new Outcome.Rejected("STILL_RUNS: a runs"));
  }

  /**
   * When a leader in another process refuses a membership change, it sends the refusal only as the
   * text of a {@code Rejected} outcome. Earlier versions do the same.
   */
  @Test
  void a_membership_refusal_from_the_wire_is_decoded() {
    Configuration members = new Configuration(List.of(new Member(new NodeId("a"), 1, "")));
    var change = queue.submitMembers(members, members, SECOND).toCompletableFuture();

    queue.draw().get(0).complete(new Outcome.Rejected("STILL_RUNS: a runs"));

    assertThat(change)
        .isCompletedWithValue(
            new MembershipOutcome.Refused(MembershipOutcome.Refusal.STILL_RUNS, "a runs"));
  }

  /** The request expires on the scheduler's thread while the member is about to append it. */
  @Test
  void a_request_that_the_member_has_taken_keeps_its_command_when_it_expires() {
    var answer = queue.submit(COMMAND, SECOND);
    ClientRequest request = queue.draw().get(0);
    assertThat(request.mayTakeEffect()).isTrue();
    now.addAndGet(SECOND.toNanos());
    queue.expire();
    assertThat(outcome(answer)).isInstanceOf(Outcome.Indeterminate.class);
    assertThat(request.command()).isEqualTo(COMMAND);
  }

  @Test
  void a_request_without_a_positive_timeout_times_out_at_once() {
    for (Duration none : List.of(Duration.ZERO, Duration.ofMillis(-1))) {
      assertThat(outcome(queue.submit(COMMAND, none))).isEqualTo(new Outcome.TimedOut(none));
    }
    assertThat(queue.draw()).isEmpty();
  }

  @Test
  @SuppressWarnings("NullAway") // passes null on purpose
  void a_null_argument_throws_and_nothing_is_queued() {
    assertThatThrownBy(() -> queue.submit(null, SECOND)).hasMessage("command");
    assertThatThrownBy(() -> queue.submit(COMMAND, null)).isInstanceOf(NullPointerException.class);
    assertThat(queue.draw()).isEmpty();
  }

  @Test
  void a_request_that_the_member_has_not_taken_times_out_at_its_deadline() {
    var answer = queue.submit(COMMAND, SECOND);
    now.addAndGet(SECOND.toNanos() - 1);
    queue.expire();
    assertThat(answer.toCompletableFuture()).isNotCompleted();
    now.incrementAndGet();
    queue.expire();
    assertThat(outcome(answer)).isEqualTo(new Outcome.TimedOut(SECOND));
    assertThat(queue.draw()).as("the expired request has left the queue").isEmpty();
  }

  @Test
  void requests_expire_in_the_order_of_their_deadlines() {
    var later = queue.submit(COMMAND, SECOND);
    var sooner = queue.submit(COMMAND, SECOND.dividedBy(2));
    now.addAndGet(SECOND.toNanos() / 2);
    queue.expire();
    assertThat(outcome(sooner)).isInstanceOf(Outcome.TimedOut.class);
    assertThat(later.toCompletableFuture()).isNotCompleted();
    now.addAndGet(SECOND.toNanos() / 2);
    queue.expire();
    assertThat(outcome(later)).isInstanceOf(Outcome.TimedOut.class);
  }

  @Test
  void an_expired_request_can_no_longer_take_effect() {
    queue.submit(COMMAND, SECOND);
    ClientRequest drawn = queue.draw().get(0);
    now.addAndGet(SECOND.toNanos());
    queue.expire();
    assertThat(drawn.mayTakeEffect()).isFalse();
  }

  @Test
  void a_request_that_the_member_has_taken_is_indeterminate_at_its_deadline() {
    var answer = queue.submit(COMMAND, SECOND);
    assertThat(queue.draw().get(0).mayTakeEffect()).isTrue();
    now.addAndGet(SECOND.toNanos());
    queue.expire();
    assertThat(outcome(answer)).isInstanceOf(Outcome.Indeterminate.class);
  }

  @Test
  void a_second_answer_is_ignored() {
    var answer = queue.submit(COMMAND, SECOND);
    ClientRequest drawn = queue.draw().get(0);
    drawn.complete(new Outcome.NoLeader("first"));
    drawn.complete(new Outcome.NoLeader("second"));
    assertThat(outcome(answer)).isEqualTo(new Outcome.NoLeader("first"));
    assertThat(queue.submit(COMMAND, SECOND).toCompletableFuture()).isNotCompleted();
    assertThat(queue.submit(COMMAND, SECOND).toCompletableFuture()).isNotCompleted();
    assertThat(outcome(queue.submit(COMMAND, SECOND)))
        .as("the answered request freed only one place in the queue")
        .isInstanceOf(Outcome.Overloaded.class);
  }

  @Test
  void a_closed_queue_fails_pending_and_new_requests() {
    var untouched = queue.submit(COMMAND, SECOND);
    var taken = queue.submit(COMMAND, SECOND);
    List<ClientRequest> drawn = queue.draw();
    assertThat(drawn.get(1).mayTakeEffect()).isTrue();
    Outcome gone = new Outcome.NoLeader("stopped");
    queue.close(gone);
    assertThat(outcome(untouched)).isEqualTo(gone);
    assertThat(outcome(taken)).isInstanceOf(Outcome.Indeterminate.class);
    assertThat(outcome(queue.submit(COMMAND, SECOND))).isEqualTo(gone);
  }
}
