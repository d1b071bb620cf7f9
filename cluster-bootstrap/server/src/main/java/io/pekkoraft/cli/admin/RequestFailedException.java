package io.pekkoraft.cli.admin;

import io.pekkoraft.cluster.membership.Cause;
import io.pekkoraft.cluster.membership.MembersResponse;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A request was refused, or got no answer. The message is for people. */
public final class RequestFailedException extends RuntimeException {
  public static final String NO_ANSWER = "NoAnswer";

  private static final long serialVersionUID = 1;
  private static final Set<String> UNAVAILABLE =
      Set.of(NO_ANSWER, "MemberFailed", "Overloaded", "Stopping", "TimedOut");

  private final String outcome;
  private final String done;
  private final String advice;

  /** The arguments are the fields of a failure in JSON. A newer node may send unknown words. */
  public RequestFailedException(String outcome, String done, String detail) {
    this(outcome, done, detail, detail);
  }

  private RequestFailedException(String outcome, String done, String detail, String advice) {
    super(detail, null, false, false);
    this.outcome = outcome;
    this.done = done;
    this.advice = advice;
  }

  /** Returns a failure that certainly had no effect. */
  public static RequestFailedException refused(String outcome, String detail) {
    return new RequestFailedException(outcome, MembersResponse.NOT_DONE, detail);
  }

  /**
   * @param advice what to do about it; empty if the node is just down or slow
   */
  static RequestFailedException noAnswer(boolean wasSent, String advice) {
    return new RequestFailedException(
        NO_ANSWER,
        wasSent ? MembersResponse.MAY_BE_DONE : MembersResponse.NOT_DONE,
        "does not answer" + (advice.isEmpty() ? "" : "; " + advice),
        advice);
  }

  /** Returns the failure of a wait that was interrupted, and keeps the thread's flag set. */
  public static RequestFailedException interrupted() {
    Thread.currentThread().interrupt();
    return new RequestFailedException("Interrupted", MembersResponse.MAY_BE_DONE, "interrupted");
  }

  /** Returns a fixed word for programs. */
  public String outcome() {
    return outcome;
  }

  /** Returns one of the words of {@link Cause#done}. */
  public String done() {
    return done;
  }

  public String detail() {
    return String.valueOf(getMessage());
  }

  /** Returns what is known beyond the fact that a node is silent; empty if it is just down. */
  public String advice() {
    return advice;
  }

  /** Returns the fields that {@code --json} prints. */
  public Map<String, String> fields() {
    return Map.of("outcome", outcome, "done", done, "detail", detail());
  }

  public boolean is(String expected) {
    return outcome.equals(expected);
  }

  public boolean is(Cause cause) {
    return is(cause.word());
  }

  public boolean mayBeDone() {
    return done.equals(MembersResponse.MAY_BE_DONE);
  }

  /** Returns whether the request may succeed later, or at another node. */
  public boolean isTemporary() {
    return UNAVAILABLE.contains(outcome)
        || done.equals(MembersResponse.PARTLY_DONE)
        || Stream.of(Cause.values()).filter(this::is).anyMatch(Cause::isTemporary);
  }

  /** Returns this failure as the last of several attempts, of which any may have had an effect. */
  public RequestFailedException after(@Nullable RequestFailedException earlier) {
    return earlier != null && (earlier.mayBeDone() || done.equals(MembersResponse.NOT_DONE))
        ? new RequestFailedException(outcome, earlier.done, detail())
        : this;
  }

  /** Names the node if it was silent. A refusal speaks for itself. */
  public RequestFailedException at(Node node) {
    return is(NO_ANSWER) ? withDetail(node.name() + " " + detail()) : this;
  }

  public RequestFailedException withDetail(String detail) {
    return new RequestFailedException(outcome, done, detail);
  }
}
