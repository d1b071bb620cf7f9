package io.pekkoraft.cluster;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.transport.RemotingCheck;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Administers the members that run in another process: it reads their status, changes the members
 * of a group and transfers leadership. This process does not need a member of its own. The class is
 * thread-safe, and every request ends within its timeout.
 *
 * <pre>{@code
 * DistantMember member = DistantMember.at(system, "pekko://shop@10.0.0.1:2551");
 * member.status("counter", Duration.ofSeconds(5)).thenAccept(System.out::println);
 * }</pre>
 *
 * <p>There is no further access control: any process that can reach the administered process over
 * Artery may do all of this.
 */
@StableApi
public final class DistantMember {
  private final RemoteAdmin questions;
  private final Completions completions;
  private final String process;

  private DistantMember(RemoteAdmin questions, Completions completions, String process) {
    this.completions = completions;
    this.questions = questions;
    this.process = process;
  }

  /**
   * Creates a handle for the members in one process.
   *
   * @param system the actor system of this process. It needs Pekko remoting, but no pekko-raft
   *     settings
   * @param process the Artery address of the other process, such as {@code
   *     pekko://shop@10.0.0.1:2551}
   * @throws IllegalStateException if the system's remoting settings would lose messages; the
   *     message says what to set
   */
  public static DistantMember at(ActorSystem<?> system, String process) {
    RemotingCheck.check(system);
    return new DistantMember(RemoteAdmin.of(system), Completions.of(system), process);
  }

  /**
   * Lists the groups that have a member in that process. If the coordination group runs there, it
   * comes last.
   *
   * @return a stage with the names. It fails with a {@link TimeoutException} if the process does
   *     not answer in time, and with an {@link UnsupportedOperationException} if the process runs
   *     an incompatible version of pekko-raft
   */
  public CompletionStage<List<String>> groups(Duration timeout) {
    return ask(new RemoteQuestion.Groups(), timeout)
        .thenApply(answer -> ((RemoteAnswer.Groups) answer).all());
  }

  /**
   * Returns the status of the group's member in that process.
   *
   * @return a stage with the status. It fails in the same cases as {@link #groups}, and also with a
   *     {@link NoSuchElementException} if the group has no member there
   */
  public CompletionStage<RaftStatus> status(String group, Duration timeout) {
    return ask(new RemoteQuestion.Status(group), timeout)
        .thenApply(answer -> {
          if (answer instanceof RemoteAnswer.Status status) {
            return status.status();
          }
          throw missing(group, answer);
        });
  }

  /**
   * Calls {@link io.pekkoraft.api.RaftGroup#why} in that process.
   *
   * @return a stage with the explanation. It fails in the same cases as {@link #status}
   */
  public CompletionStage<Explanation> why(String group, Duration timeout) {
    return ask(new RemoteQuestion.Why(group), timeout)
        .thenApply(answer -> {
          if (answer instanceof RemoteAnswer.Why why) {
            return why.explanation();
          }
          throw missing(group, answer);
        });
  }

  /**
   * Calls {@link io.pekkoraft.api.RaftGroup#changeMembers} in that process.
   *
   * @return a stage with the outcome, which is {@code Unknown} if no answer arrives in time. Other
   *     errors fail the stage, as in {@link #status}
   */
  public CompletionStage<MembershipOutcome> changeMembers(
      String group, Configuration expected, Configuration wanted, Duration timeout) {
    return ask(new RemoteQuestion.Change(group, expected, wanted, remoteTimeout(timeout)), timeout)
        .handle((answer, failure) -> {
          if (failure == null && answer instanceof RemoteAnswer.Changed changed) {
            return changed.outcome();
          }
          return new MembershipOutcome.Unknown(timeoutMessage(group, answer, failure));
        });
  }

  /**
   * Calls {@link io.pekkoraft.api.RaftGroup#transferLeadership} in that process.
   *
   * @return a stage with the outcome, which is {@code Aborted} if no answer arrives in time. Other
   *     errors fail the stage, as in {@link #status}
   */
  public CompletionStage<TransferOutcome> transferLeadership(
      String group, @Nullable NodeId to, Duration timeout) {
    return ask(new RemoteQuestion.Transfer(group, to, remoteTimeout(timeout)), timeout)
        .handle((answer, failure) -> {
          if (failure == null && answer instanceof RemoteAnswer.Transferred transferred) {
            return transferred.outcome();
          }
          return new TransferOutcome.Aborted(timeoutMessage(group, answer, failure));
        });
  }

  private CompletionStage<RemoteAnswer> ask(RemoteQuestion question, Duration timeout) {
    return completions.handOver(questions.ask(process, question, timeout));
  }

  /**
   * Gives the remote process a shorter timeout, so that it can report why it timed out before the
   * caller stops waiting.
   */
  private static Duration remoteTimeout(Duration timeout) {
    return timeout.minus(timeout.dividedBy(10));
  }

  /**
   * Returns the error message for a request that has timed out.
   *
   * @throws CompletionException if the request failed for another reason
   */
  private String timeoutMessage(
      String group, @Nullable RemoteAnswer answer, @Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Completions.cause(failure);
    if (cause instanceof TimeoutException) {
      return String.valueOf(cause.getMessage());
    }
    throw new CompletionException(cause == null ? missing(group, answer) : cause);
  }

  private NoSuchElementException missing(String group, @Nullable RemoteAnswer answer) {
    return new NoSuchElementException(
        "the group '%s' has no member at %s%s"
            .formatted(
                group,
                process,
                answer instanceof RemoteAnswer.Groups groups
                    ? ", which hosts the groups [" + GroupNames.brief(groups.all()) + "]"
                    : ""));
  }
}
