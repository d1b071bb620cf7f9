package io.pekkoraft.role;

import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.slice;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Proposals;
import io.pekkoraft.message.OutcomeEncoding;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.role.replication.ReplicationTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the outcomes of client requests. A refused request never takes effect, and a request only
 * ever gets the result of its own log entry.
 */
public class OutcomeTest {

  public static class Request implements ClientRequest {
    final byte[] command;
    public final List<Outcome> outcomes = new ArrayList<>();
    private final LogEntry.Kind kind;
    private final long onlyInTerm;

    boolean mayTakeEffect;

    public Request(int bytes) {
      this(bytes, 0);
    }

    Request(int bytes, long onlyInTerm) {
      this(LogEntry.Kind.COMMAND, new byte[bytes], onlyInTerm);
    }

    public Request(LogEntry.Kind kind, byte[] command, long onlyInTerm) {
      this.kind = kind;
      this.command = command;
      this.onlyInTerm = onlyInTerm;
    }

    public static Request read(int bytes, ReadConsistency consistency) {
      return new Read(bytes, consistency);
    }

    @Override
    public LogEntry.Kind kind() {
      return kind;
    }

    @Override
    public long onlyInTerm() {
      return onlyInTerm;
    }

    @Override
    public byte[] command() {
      return command;
    }

    @Override
    public boolean mayTakeEffect() {
      mayTakeEffect = !isDone();
      return mayTakeEffect;
    }

    @Override
    public boolean isDone() {
      return !outcomes.isEmpty();
    }

    @Override
    public void complete(Outcome outcome) {
      outcomes.add(outcome);
    }
  }

  private static final class Read extends Request implements ReadRequest {
    private final ReadConsistency consistency;

    Read(int bytes, ReadConsistency consistency) {
      super(bytes);
      this.consistency = consistency;
    }

    @Override
    public ReadConsistency consistency() {
      return consistency;
    }

    @Override
    public boolean isBarrier() {
      return false;
    }

    @Override
    public void complete(ReadOutcome outcome) {
      complete(OutcomeEncoding.encode(outcome));
    }
  }

  public static Request propose(RoleUnderTest node, int bytes) {
    Request request = new Request(bytes);
    node.deliver(new Proposals(List.of(request)));
    return request;
  }

  @Test
  void a_request_is_refused_without_a_leader() {
    RoleUnderTest recovering = new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a", "b", "c");
    assertThat(propose(recovering, 1).outcomes)
        .singleElement()
        .isInstanceOf(Outcome.NoLeader.class);

    Request request = propose(RoleUnderTest.follower(1), 1);
    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.NoLeader.class);
    assertThat(request.mayTakeEffect).isFalse();
  }

  @Test
  void a_follower_forwards_a_request_to_its_leader() {
    RoleUnderTest node = RoleUnderTest.follower(1);
    node.from(B, heartbeat(1));
    Request request = propose(node, 1);
    long id = node.lastForwardedTo(B).requestId();
    assertThat(request.mayTakeEffect).isTrue();
    node.from(B, new ForwardReply(1, id, new Outcome.Committed(7, new byte[0])));
    node.from(B, new ForwardReply(1, id, new Outcome.NotLeader(null))); // a late duplicate

    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_command_that_is_too_large_is_refused_by_followers_and_by_the_leader() {
    RoleUnderTest node = RoleUnderTest.follower(1);
    node.from(B, heartbeat(1));
    assertThat(propose(node, 70_000).outcomes).containsExactly(new Outcome.TooLarge(1 << 16));
    assertThat(propose(ReplicationTest.caughtUp(), 70_000).outcomes)
        .containsExactly(new Outcome.TooLarge(1 << 16));
  }

  @Test
  void a_leader_without_a_quorum_refuses_commands() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    long last = leader.state().log().lastIndex();
    leader.beat(9); // one heartbeat before the leader steps down
    Request request = propose(leader, 1);
    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.NoLeader.class);
    assertThat(leader.state().log().lastIndex()).isEqualTo(last);
  }

  @Test
  void the_size_of_the_uncommitted_commands_is_limited() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    List<Request> requests = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      requests.add(propose(leader, 60_000));
    }
    long taken = requests.stream().filter(request -> request.outcomes.isEmpty()).count();
    assertThat(taken * 60_000).isLessThanOrEqualTo(1 << 20);
    assertThat(requests.get(39).outcomes).singleElement().isInstanceOf(Outcome.Overloaded.class);
    assertThat(requests.get(39).mayTakeEffect).isFalse();

    leader.persistAll();
    for (int i = 0; i < 40; i++) {
      ReplicationTest.accept(leader, B);
    }
    assertThat(leader.state().commitIndex()).isEqualTo(leader.state().log().lastIndex());
    assertThat(propose(leader, 60_000).outcomes).isEmpty(); // the commit has made room
  }

  @Test
  void a_request_goes_to_the_state_machine_with_its_own_entry() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    Request first = propose(leader, 1);
    Request second = propose(leader, 2);
    ReplicationTest.accept(leader, B);
    leader.persistAll();
    ReplicationTest.accept(leader, B);

    int at = leader.ports.appliedRequests.indexOf(first);
    assertThat(leader.ports.applied.get(at).payload()).hasSize(1);
    assertThat(leader.ports.appliedRequests.indexOf(second)).isEqualTo(at + 1);
    assertThat(leader.ports.applied.get(at + 1).payload()).hasSize(2);
  }

  @Test
  void a_request_whose_entry_is_replaced_completes_once_as_indeterminate() {
    RoleUnderTest leader = ReplicationTest.caughtUp(); // leads term 2; entries of terms 1 and 2
    Request request = propose(leader, 1);
    leader.from(C, appendEntries(3, slice(terms(1, 3, 3), 1, 1)));
    assertThat(request.outcomes).singleElement().isInstanceOf(Outcome.Indeterminate.class);

    leader.from(C, heartbeat(3).commitIndex(3));
    assertThat(leader.ports.appliedRequests).doesNotContain(request);
    assertThat(request.outcomes).hasSize(1);
  }

  @Test
  void a_failed_member_reports_appended_requests_as_indeterminate_and_refuses_new_ones() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    Request appended = propose(leader, 1);
    leader.deliver(new NodeCommand.StorageFailed(new IllegalStateException("disk")));
    assertThat(appended.outcomes).singleElement().isInstanceOf(Outcome.Indeterminate.class);
    assertThat(propose(leader, 1).outcomes)
        .singleElement()
        .isInstanceOf(Outcome.MemberFailed.class);

    leader.forgetSent();
    leader.deliver(new NodeCommand.Persisted(leader.ports.writes.size()));
    assertThat(leader.sent()).isEmpty();
  }

  @Test
  void a_request_that_has_timed_out_is_not_appended() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    long last = leader.state().log().lastIndex();
    Request late = new Request(1);
    late.complete(new Outcome.TimedOut(java.time.Duration.ofSeconds(1)));
    leader.deliver(new Proposals(List.of(late)));
    assertThat(leader.state().log().lastIndex()).isEqualTo(last);
  }

  @Test
  void a_request_bound_to_a_term_is_appended_only_in_that_term() {
    RoleUnderTest leader = ReplicationTest.caughtUp();
    long term = leader.state().term();
    long last = leader.state().log().lastIndex();
    Request past = new Request(1, term - 1);
    Request future = new Request(1, term + 1);
    Request present = new Request(2, term);
    leader.deliver(new Proposals(List.of(past, future, present)));

    assertThat(past.outcomes).containsExactly(new Outcome.NotLeader(leader.runtime.self()));
    assertThat(future.outcomes).containsExactly(new Outcome.NotLeader(leader.runtime.self()));
    assertThat(past.mayTakeEffect || future.mayTakeEffect).isFalse();
    assertThat(present.outcomes).isEmpty();
    assertThat(leader.state().log().lastIndex()).isEqualTo(last + 1);
    assertThat(leader.state().log().entry(last + 1).payload()).hasSize(2);
  }

  @Test
  void a_follower_does_not_forward_a_request_that_is_bound_to_a_term() {
    RoleUnderTest node = RoleUnderTest.follower(1);
    node.from(B, heartbeat(1));
    Request request = new Request(1, 1);
    node.deliver(new Proposals(List.of(request)));

    assertThat(request.outcomes).containsExactly(new Outcome.NotLeader(B));
    assertThat(node.sentOf(ForwardProposal.class)).isEmpty();
  }

  @Test
  void a_member_whose_handler_throws_fails_without_sending_or_writing_anything() {
    RoleUnderTest node = RoleUnderTest.follower(1, terms(1));
    node.from(B, heartbeat(1));
    node.forgetSent();
    node.deliver(
        new Proposals(() -> {
          throw new IllegalStateException("the gate broke");
        }));
    assertThat(node.kind()).isEqualTo(io.pekkoraft.api.RaftStatus.Role.FAILED);
    assertThat(node.sent()).isEmpty();
    assertThat(node.ports.writes).isEmpty();
  }
}
