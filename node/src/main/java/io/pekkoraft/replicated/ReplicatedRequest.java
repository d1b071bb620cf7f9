package io.pekkoraft.replicated;

import static java.util.Objects.requireNonNull;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.callback.Completions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.pattern.StatusReply;

/**
 * The message of a {@link ReplicatedActor}: a command or a query, and the actor {@code replyTo}
 * that gets the reply. The compiler checks that {@code replyTo} accepts the type of the reply.
 *
 * <pre>{@code
 * ActorRef<StatusReply<Long>> replyTo = ...;
 * bank.tell(ReplicatedRequest.command(new Deposit("ann", 5), replyTo));
 * }</pre>
 *
 * <p>A request cannot be sent to another process, but {@code replyTo} may be a remote actor. As
 * with any message, the command or query must not be changed after it was sent.
 *
 * @param <S> the type of the state
 */
@StableApi
@DoNotInherit
public final class ReplicatedRequest<S> implements NoSerializationVerificationNeeded {
  private final Class<?> type;
  private final boolean isCommand;
  private final Function<ReplicatedRef<S>, CompletionStage<?>> call;
  private final ActorRef<StatusReply<Object>> replyTo;

  @SuppressWarnings("unchecked") // each factory passes a call that completes with an R
  private <R> ReplicatedRequest(
      Class<?> type,
      boolean isCommand,
      Function<ReplicatedRef<S>, CompletionStage<?>> call,
      ActorRef<StatusReply<R>> replyTo) {
    this.type = type;
    this.isCommand = isCommand;
    this.call = call;
    this.replyTo = (ActorRef<StatusReply<Object>>) (Object) requireNonNull(replyTo, "replyTo");
  }

  /** Sends a command to the group, as {@link ReplicatedRef#ask} does. */
  public static <S, R> ReplicatedRequest<S> command(
      Command<R> command, ActorRef<StatusReply<R>> replyTo) {
    return new ReplicatedRequest<>(typeOf(command), true, ref -> ref.ask(command), replyTo);
  }

  /**
   * Sends a command that takes effect once per key, as {@link ReplicatedRef#askOnce} does. If
   * {@code key} or {@code remembered} is invalid, the reply is an error.
   */
  public static <S, R> ReplicatedRequest<S> commandOnce(
      String key, Duration remembered, Command<R> command, ActorRef<StatusReply<R>> replyTo) {
    requireNonNull(key, "key");
    requireNonNull(remembered, "remembered");
    return new ReplicatedRequest<>(
        typeOf(command), true, ref -> ref.askOnce(key, remembered, command), replyTo);
  }

  /**
   * Like {@link #command}, for a state that {@link Replicated#of} has defined. The reply is the new
   * state, or an error if the command is not of the definition's command type.
   *
   * @throws IllegalArgumentException if the command is a {@link Command}, which declares its own
   *     reply type
   */
  public static <S> ReplicatedRequest<S> valueCommand(
      Object command, ActorRef<StatusReply<S>> replyTo) {
    return new ReplicatedRequest<>(
        valueTypeOf(command), true, ref -> ReplicatedInternals.valueRef(ref).ask(command), replyTo);
  }

  /**
   * Like {@link #commandOnce}, for a state that {@link Replicated#of} has defined.
   *
   * @throws IllegalArgumentException if the command is a {@link Command}, which declares its own
   *     reply type
   */
  public static <S> ReplicatedRequest<S> valueCommandOnce(
      String key, Duration remembered, Object command, ActorRef<StatusReply<S>> replyTo) {
    requireNonNull(key, "key");
    requireNonNull(remembered, "remembered");
    return new ReplicatedRequest<>(
        valueTypeOf(command),
        true,
        ref -> ReplicatedInternals.valueRef(ref).askOnce(key, remembered, command),
        replyTo);
  }

  /** Answers a query from a state that includes every command confirmed before the request. */
  public static <S, R> ReplicatedRequest<S> query(
      Query<R> query, ActorRef<StatusReply<R>> replyTo) {
    return query(query, ReadConsistency.linearizable(), replyTo);
  }

  /** Answers a query from a state that is as recent as the given consistency demands. */
  public static <S, R> ReplicatedRequest<S> query(
      Query<R> query, ReadConsistency consistency, ActorRef<StatusReply<R>> replyTo) {
    requireNonNull(consistency, "consistency");
    Class<?> type = requireNonNull(query, "query").getClass();
    return new ReplicatedRequest<>(type, false, ref -> ref.read(query, consistency), replyTo);
  }

  /** Replies with the whole state, which includes every command confirmed before the request. */
  public static <S> ReplicatedRequest<S> state(ActorRef<StatusReply<S>> replyTo) {
    return state(ReadConsistency.linearizable(), replyTo);
  }

  /** Replies with the whole state, as recent as the given consistency demands. */
  public static <S> ReplicatedRequest<S> state(
      ReadConsistency consistency, ActorRef<StatusReply<S>> replyTo) {
    requireNonNull(consistency, "consistency");
    return new ReplicatedRequest<>(Query.class, false, ref -> ref.state(consistency), replyTo);
  }

  private static Class<?> typeOf(Object command) {
    return requireNonNull(command, "command").getClass();
  }

  private static Class<?> valueTypeOf(Object command) {
    if (command instanceof Command) {
      throw new IllegalArgumentException(
          command.getClass().getName()
              + " names the type of its reply, so send it with ReplicatedRequest.command");
    }
    return typeOf(command);
  }

  /**
   * Sends this request to the group, and its reply to {@code replyTo}.
   *
   * @param ended runs after the reply was sent, on any thread
   */
  void send(ReplicatedRef<S> ref, Runnable ended) {
    CompletionStage<?> reply;
    try {
      reply = call.apply(ref);
    } catch (IllegalArgumentException invalidKey) {
      String why = String.valueOf(invalidKey.getMessage());
      reply = CompletableFuture.failedFuture(failure(ref, new Outcome.Rejected(why)));
    } catch (RuntimeException unexpected) {
      reply = CompletableFuture.failedFuture(unexpected);
    }
    var unused =
        reply.whenComplete((value, thrown) -> {
          try {
            replyTo.tell(
                thrown == null
                    ? StatusReply.success(value)
                    : StatusReply.error(asFailure(ref, thrown)));
          } finally {
            ended.run();
          }
        });
  }

  /** Replies with an error, without sending this request to the group. */
  void refuse(ReplicatedRef<S> ref, Outcome why) {
    replyTo.tell(StatusReply.error(failure(ref, why)));
  }

  private RaftRequestException asFailure(ReplicatedRef<S> ref, Throwable thrown) {
    Throwable cause = Completions.cause(thrown);
    if (cause instanceof RaftRequestException failure) {
      return failure;
    }
    String why = String.valueOf(cause);
    RaftRequestException unexpected =
        failure(ref, isCommand ? new Outcome.Indeterminate(why) : new Outcome.Rejected(why));
    unexpected.initCause(cause);
    return unexpected;
  }

  private RaftRequestException failure(ReplicatedRef<S> ref, Outcome why) {
    return ReplicatedHandle.failure(type, ref.name(), why);
  }

  /**
   * Names only the class of the command or query, so that its content does not appear when a dead
   * letter is logged.
   */
  @Override
  public String toString() {
    return "ReplicatedRequest[" + type.getName() + "]";
  }
}
