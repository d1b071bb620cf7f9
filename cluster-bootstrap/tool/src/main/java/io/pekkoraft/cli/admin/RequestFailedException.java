package io.pekkoraft.cli.admin;

import io.pekkoraft.cluster.membership.Cause;
import io.pekkoraft.cluster.membership.MembersResponse;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Thrown if a request was refused or got no answer. The message is shown to the user. */
public final class RequestFailedException extends RuntimeException {
  public static final String NO_ANSWER = "NoAnswer";

  private static final long serialVersionUID = 1;
  private static final Set<String> UNAVAILABLE =
      Set.of(NO_ANSWER, "MemberFailed", "Overloaded", "Stopping", "TimedOut");

  private final String outcome;
  private final String done;
  private final String advice;

  /**
   * The arguments are the fields of a JSON error response. They are strings, because a newer node
   * may send unknown values.
   */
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
   * @param advice advice for the user; empty if the node is merely down or slow
   */
  static RequestFailedException noAnswer(boolean wasSent, String advice) {
    return new RequestFailedException(
        NO_ANSWER,
        wasSent ? MembersResponse.MAY_BE_DONE : MembersResponse.NOT_DONE,
        "does not answer" + (advice.isEmpty() ? "" : "; " + advice),
        advice);
  }

  /** Returns the failure of an interrupted wait, and restores the thread's interrupt flag. */
  public static RequestFailedException interrupted() {
    Thread.currentThread().interrupt();
    return new RequestFailedException("Interrupted", MembersResponse.MAY_BE_DONE, "interrupted");
  }

  /** Returns a stable, machine-readable error code. */
  public String outcome() {
    return outcome;
  }

  /** Returns whether the request took effect, as one of the values of {@link Cause#done}. */
  public String done() {
    return done;
  }

  public String detail() {
    return String.valueOf(getMessage());
  }

  /** Returns advice for the user; empty if the node is merely down. */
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

  /**
   * Combines this failure with that of an earlier attempt. If the earlier attempt may have taken
   * effect, {@link #done} of the result says so.
   */
  public RequestFailedException after(@Nullable RequestFailedException earlier) {
    return earlier != null && (earlier.mayBeDone() || done.equals(MembersResponse.NOT_DONE))
        ? new RequestFailedException(outcome, earlier.done, detail())
        : this;
  }

  /**
   * Adds the node's name to the message if the node did not answer. A refusal is returned
   * unchanged.
   */
  public RequestFailedException at(Node node) {
    return is(NO_ANSWER) ? withDetail(node.name() + " " + detail()) : this;
  }

  public RequestFailedException withDetail(String detail) {
    return new RequestFailedException(outcome, done, detail);
  }
}
