package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.util.Optional;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a request got no reply. {@link #mayBeDone} tells whether it is safe to send the
 * command again.
 *
 * <pre>{@code
 * bank.ask(deposit).exceptionally(thrown -> {
 *   if (thrown.getCause() instanceof RaftRequestException failure && !failure.mayBeDone()) {
 *     // Nothing has changed.
 *   }
 *   ...
 * });
 * }</pre>
 */
@StableApi
@DoNotInherit
public final class RaftRequestException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String request;
  private final boolean mayBeDone;

  @SuppressWarnings("serial") // it has a Pekko serializer of its own
  private final Outcome outcome;

  private final transient @Nullable Object refusal;

  /**
   * @param request a description of the request, with which the exception's message begins
   * @param outcome how the request ended
   */
  public RaftRequestException(String request, Outcome outcome) {
    this(request, outcome, null);
  }

  /**
   * @param refusal the reason with which a handler has refused the command, or null
   */
  @InternalApi
  public RaftRequestException(String request, Outcome outcome, @Nullable Object refusal) {
    super(request + (outcome.mayBeDone() ? " may be done: " : " was not done: ") + why(outcome));
    this.request = request;
    this.mayBeDone = outcome.mayBeDone();
    this.outcome = outcome;
    this.refusal = refusal;
  }

  private static String why(Outcome outcome) {
    if (outcome instanceof Outcome.Rejected rejected) {
      return rejected.reason();
    } else if (outcome instanceof Outcome.Indeterminate unknown) {
      return unknown.reason();
    } else if (outcome instanceof Outcome.NoLeader none) {
      return "the group has no leader (" + none.reason() + ")";
    } else if (outcome instanceof Outcome.MemberFailed failed) {
      return "the member has failed or stopped (" + failed.reason() + ")";
    } else if (outcome instanceof Outcome.TimedOut late) {
      return "its timeout passed before a leader took it (" + late.after() + ")";
    } else if (outcome.cause() == Outcome.Cause.KEYS_FULL) {
      return "the table of idempotency keys is full. Each key is kept for the time given in its"
          + " request: retry later, use a shorter time, or raise"
          + " pekko-raft.idempotency-table-bytes on all members. Commands without a key are still"
          + " accepted";
    } else if (outcome instanceof Outcome.Overloaded) {
      return "too many requests are waiting; retry later";
    } else if (outcome instanceof Outcome.TooLarge large) {
      return "it is larger than " + large.limitBytes() + " bytes (pekko-raft.max-command-bytes)";
    }
    return outcome.toString();
  }

  /** Returns the description of the request that appears in the message. */
  public String request() {
    return request;
  }

  /**
   * Returns true if the command has taken effect or may still do so, at most once. If the result is
   * false, the command never takes effect and can be sent again. The result is always false for a
   * read.
   */
  public boolean mayBeDone() {
    return mayBeDone;
  }

  /**
   * Returns the reason that the command's handler has passed to {@code Update.refuse}. The result
   * is empty if the request has failed in another way, or if the reason is of another type.
   */
  public <T> Optional<T> refusal(Class<T> type) {
    return Optional.ofNullable(refusal).filter(type::isInstance).map(type::cast);
  }

  /**
   * Returns the reason. {@link Outcome.Rejected} and {@link Outcome.TooLarge} mean that the request
   * itself was refused. All others are about the condition of the group.
   */
  public Outcome outcome() {
    return outcome;
  }
}
