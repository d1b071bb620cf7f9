package io.pekkoraft.cluster;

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
import io.pekkoraft.transport.RemotingCheck;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * The members of groups in another process, for a process that need not have any: shows how they
 * are, and changes who the members are. Safe to use from any thread.
 *
 * <p>Every request ends when its timeout is over, at the latest. Any process that can speak to that
 * process over Artery may do all of this.
 */
@ApiMayChange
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
   * The members in a process.
   *
   * @param system of this process; needs remoting, and nothing else of pekko-raft
   * @param process Artery address of the other one, as {@code pekko://shop@10.0.0.1:2551}
   * @throws IllegalStateException if the system's remoting would lose messages; says what to set
   */
  public static DistantMember at(ActorSystem<?> system, String process) {
    RemotingCheck.check(system);
    return new DistantMember(RemoteAdmin.of(system), Completions.of(system), process);
  }

  /**
   * The groups that have a member there; the one behind singletons and leases, if it runs, is the
   * last.
   *
   * @return fails with a {@link TimeoutException} if nobody answers in time, and with an {@link
   *     UnsupportedOperationException} if the process has another version of pekko-raft
   */
  public CompletionStage<List<String>> groups(Duration timeout) {
    return ask(new RemoteQuestion.Groups(), timeout)
        .thenApply(answer -> ((RemoteAnswer.Groups) answer).all());
  }

  /**
   * How the group's member there is.
   *
   * @return fails as {@link #groups} does, and with a {@link NoSuchElementException} if the group
   *     has no member there
   */
  public CompletionStage<RaftStatus> status(String group, Duration timeout) {
    return ask(new RemoteQuestion.Status(group), timeout)
        .thenApply(
            answer -> {
              if (answer instanceof RemoteAnswer.Status status) {
                return status.status();
              }
              throw missing(group, answer);
            });
  }

  /**
   * As {@link io.pekkoraft.api.RaftGroup#why}.
   *
   * @return fails as {@link #status} does
   */
  public CompletionStage<Explanation> why(String group, Duration timeout) {
    return ask(new RemoteQuestion.Why(group), timeout)
        .thenApply(
            answer -> {
              if (answer instanceof RemoteAnswer.Why why) {
                return why.explanation();
              }
              throw missing(group, answer);
            });
  }

  /**
   * As {@link io.pekkoraft.api.RaftGroup#changeMembers}.
   *
   * @return {@code Unknown} if there is no answer in time; fails as {@link #status} does otherwise
   */
  public CompletionStage<MembershipOutcome> changeMembers(
      String group, Configuration expected, Configuration wanted, Duration timeout) {
    return ask(new RemoteQuestion.Change(group, expected, wanted, sooner(timeout)), timeout)
        .handle(
            (answer, failure) -> {
              if (failure == null && answer instanceof RemoteAnswer.Changed changed) {
                return changed.outcome();
              }
              return new MembershipOutcome.Unknown(late(group, answer, failure));
            });
  }

  /**
   * As {@link io.pekkoraft.api.RaftGroup#transferLeadership}.
   *
   * @return {@code Aborted} if there is no answer in time; fails as {@link #status} does otherwise
   */
  public CompletionStage<TransferOutcome> transferLeadership(
      String group, @Nullable NodeId to, Duration timeout) {
    return ask(new RemoteQuestion.Transfer(group, to, sooner(timeout)), timeout)
        .handle(
            (answer, failure) -> {
              if (failure == null && answer instanceof RemoteAnswer.Transferred transferred) {
                return transferred.outcome();
              }
              return new TransferOutcome.Aborted(late(group, answer, failure));
            });
  }

  private CompletionStage<RemoteAnswer> ask(RemoteQuestion question, Duration timeout) {
    return completions.handOver(questions.ask(process, question, timeout));
  }

  /** So that its answer, which may say why it took so long, is here in time. */
  private static Duration sooner(Duration timeout) {
    return timeout.minus(timeout.dividedBy(10));
  }

  /**
   * What is said if there was no answer in time.
   *
   * @throws CompletionException if there is another reason
   */
  private String late(String group, @Nullable RemoteAnswer answer, @Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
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
                    ? ", which has one of " + groups.all()
                    : ""));
  }
}
