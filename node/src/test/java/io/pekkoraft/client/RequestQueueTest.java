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
  void requests_that_come_together_are_signalled_once_and_drawn_together() {
    queue.submit(COMMAND, SECOND);
    queue.submit(COMMAND, SECOND);
    assertThat(signals).hasValue(1);
    assertThat(queue.draw()).hasSize(2);
    assertThat(queue.draw()).isEmpty();
  }

  @Test
  void without_a_credit_a_request_is_refused_at_once_and_an_answer_gives_its_credit_back() {
    queue.submit(COMMAND, SECOND);
    queue.submit(COMMAND, SECOND);
    assertThat(outcome(queue.submit(COMMAND, SECOND))).isInstanceOf(Outcome.Overloaded.class);
    queue.draw().get(0).complete(new Outcome.NoLeader("test"));
    assertThat(queue.submit(COMMAND, SECOND).toCompletableFuture()).isNotCompleted();
  }

  @Test
  void a_listener_is_told_of_each_request_that_failed_and_of_no_other() {
    List<Outcome> failures = new ArrayList<>();
    queue.tellFailures(failures::add);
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
  void a_listener_is_told_how_long_one_committed_command_at_a_time_took() {
    List<Long> times = new ArrayList<>();
    queue.tellTimes(times::add);
    Outcome committed = new Outcome.Committed(1, COMMAND);
    queue.submit(COMMAND, SECOND);
    queue.draw().get(0).complete(new Outcome.NoLeader("test"));
    queue.submitRead(COMMAND, ReadConsistency.linearizable(), SECOND);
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

  /** A leader parses these before it takes them, and would fail at an empty command. */
  @Test
  void a_change_of_members_and_a_skip_stay_readable_if_they_expire_after_they_were_drawn() {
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
  void reads_and_changes_of_members_have_results_of_their_own_types() {
    Configuration members = new Configuration(List.of(new Member(new NodeId("a"), 1, "")));
    List<Outcome> failures = new ArrayList<>();
    queue.tellFailures(failures::add);
    var read = queue.submitRead(COMMAND, ReadConsistency.local(), SECOND).toCompletableFuture();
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

  /** A leader in another process, of this version or an earlier one, sends only the text. */
  @Test
  void a_refusal_that_comes_over_the_wire_gets_its_type_back() {
    Configuration members = new Configuration(List.of(new Member(new NodeId("a"), 1, "")));
    var change = queue.submitMembers(members, members, SECOND).toCompletableFuture();

    queue.draw().get(0).complete(new Outcome.Rejected("STILL_RUNS: a runs"));

    assertThat(change)
        .isCompletedWithValue(
            new MembershipOutcome.Refused(MembershipOutcome.Refusal.STILL_RUNS, "a runs"));
  }

  /** Its deadline comes, on the scheduler's thread, while the node is about to append it. */
  @Test
  void a_request_that_was_taken_keeps_its_command_when_its_deadline_comes() {
    var answer = queue.submit(COMMAND, SECOND);
    ClientRequest request = queue.draw().get(0);
    assertThat(request.mayTakeEffect()).isTrue();
    now.addAndGet(SECOND.toNanos());
    queue.expire();
    assertThat(outcome(answer)).isInstanceOf(Outcome.Indeterminate.class);
    assertThat(request.command()).isEqualTo(COMMAND);
  }

  @Test
  void a_request_without_time_is_not_begun() {
    for (Duration none : List.of(Duration.ZERO, Duration.ofMillis(-1))) {
      assertThat(outcome(queue.submit(COMMAND, none))).isEqualTo(new Outcome.TimedOut(none));
    }
    assertThat(queue.draw()).isEmpty();
  }

  @Test
  @SuppressWarnings("NullAway") // what a caller does wrong
  void null_is_the_callers_mistake_and_never_reaches_the_node() {
    assertThatThrownBy(() -> queue.submit(null, SECOND)).hasMessage("command");
    assertThatThrownBy(() -> queue.submit(COMMAND, null)).isInstanceOf(NullPointerException.class);
    assertThat(queue.draw()).isEmpty();
  }

  @Test
  void a_request_that_nobody_took_was_certainly_not_done_at_its_deadline() {
    var answer = queue.submit(COMMAND, SECOND);
    now.addAndGet(SECOND.toNanos() - 1);
    queue.expire();
    assertThat(answer.toCompletableFuture()).isNotCompleted();
    now.incrementAndGet();
    queue.expire();
    assertThat(outcome(answer)).isEqualTo(new Outcome.TimedOut(SECOND));
    assertThat(queue.draw()).as("nobody waits for it any more").isEmpty();
  }

  @Test
  void each_request_has_its_own_deadline_whichever_came_first() {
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
  void an_answered_request_may_not_take_effect_any_more() {
    queue.submit(COMMAND, SECOND);
    ClientRequest drawn = queue.draw().get(0);
    now.addAndGet(SECOND.toNanos());
    queue.expire();
    assertThat(drawn.mayTakeEffect()).isFalse();
  }

  @Test
  void a_request_that_was_taken_is_indeterminate_at_its_deadline() {
    var answer = queue.submit(COMMAND, SECOND);
    assertThat(queue.draw().get(0).mayTakeEffect()).isTrue();
    now.addAndGet(SECOND.toNanos());
    queue.expire();
    assertThat(outcome(answer)).isInstanceOf(Outcome.Indeterminate.class);
  }

  @Test
  void the_first_answer_stays() {
    var answer = queue.submit(COMMAND, SECOND);
    ClientRequest drawn = queue.draw().get(0);
    drawn.complete(new Outcome.NoLeader("first"));
    drawn.complete(new Outcome.NoLeader("second"));
    assertThat(outcome(answer)).isEqualTo(new Outcome.NoLeader("first"));
    assertThat(queue.submit(COMMAND, SECOND).toCompletableFuture()).isNotCompleted();
    assertThat(queue.submit(COMMAND, SECOND).toCompletableFuture()).isNotCompleted();
    assertThat(outcome(queue.submit(COMMAND, SECOND)))
        .as("a credit comes back once")
        .isInstanceOf(Outcome.Overloaded.class);
  }

  @Test
  void a_closed_queue_answers_all_that_wait_and_all_that_come() {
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
