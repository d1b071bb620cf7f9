package io.pekkoraft.server.http.response;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.cluster.membership.Cause;
import io.pekkoraft.cluster.membership.MembersResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Builds error responses as {@code application/problem+json} (RFC 9457), with two additional
 * fields. {@code outcome} is a machine-readable error code, and {@code done} is one of:
 *
 * <ul>
 *   <li>{@code "no"}: the request certainly had no effect
 *   <li>{@code "unknown"}: the request may take effect
 *   <li>{@code "partly"}: only some of the request's writes took effect, or the request added new
 *       members that do not vote yet
 * </ul>
 */
public final class Problem {
  private static final ContentType.WithFixedCharset PROBLEM_JSON =
      ContentTypes.create(
          MediaTypes.applicationWithFixedCharset("problem+json", HttpCharsets.UTF_8));
  private static final Duration SOON = Duration.ofSeconds(1);

  private Problem() {}

  public static HttpResponse notFound(String detail) {
    return problem(StatusCodes.NOT_FOUND, "NotFound", MembersResponse.NOT_DONE, detail);
  }

  public static HttpResponse malformed(String detail) {
    return problem(StatusCodes.BAD_REQUEST, "Malformed", MembersResponse.NOT_DONE, detail);
  }

  public static HttpResponse tooLarge(String detail) {
    return problem(StatusCodes.CONTENT_TOO_LARGE, "TooLarge", MembersResponse.NOT_DONE, detail);
  }

  /** Returns the response for a failed precondition. */
  public static HttpResponse notMet(String detail) {
    return problem(StatusCodes.PRECONDITION_FAILED, "NotMet", MembersResponse.NOT_DONE, detail);
  }

  public static HttpResponse held(String detail) {
    return problem(StatusCodes.CONFLICT, "Held", MembersResponse.NOT_DONE, detail);
  }

  public static HttpResponse gone(String detail) {
    return problem(StatusCodes.GONE, "Forgotten", MembersResponse.NOT_DONE, detail);
  }

  public static HttpResponse bodyTimedOut() {
    return problem(
        StatusCodes.REQUEST_TIMEOUT,
        "TimedOut",
        MembersResponse.NOT_DONE,
        "the request's body did not arrive in time");
  }

  public static HttpResponse unauthorized(String detail) {
    return problem(StatusCodes.UNAUTHORIZED, "Unauthorized", MembersResponse.NOT_DONE, detail)
        .addHeader(RawHeader.create("WWW-Authenticate", "Bearer"));
  }

  public static HttpResponse forbidden(String detail) {
    return problem(StatusCodes.FORBIDDEN, "Forbidden", MembersResponse.NOT_DONE, detail);
  }

  public static HttpResponse methodNotAllowed(String allowed) {
    return problem(
            StatusCodes.METHOD_NOT_ALLOWED,
            "MethodNotAllowed",
            MembersResponse.NOT_DONE,
            "allowed here: " + allowed)
        .addHeader(RawHeader.create("Allow", allowed));
  }

  /** Returns the response for a failed membership request. */
  public static HttpResponse of(Cause cause, String detail) {
    StatusCode status =
        switch (cause) {
          case MALFORMED -> StatusCodes.BAD_REQUEST;
          case NOT_FOUND -> StatusCodes.NOT_FOUND;
          case NOT_CAUGHT_UP, INDETERMINATE -> StatusCodes.GATEWAY_TIMEOUT;
          case NO_GROUP, NO_LEADER, NOT_LEADER, NEW_LEADER, NO_LIVE_MAJORITY, ABORTED ->
              StatusCodes.SERVICE_UNAVAILABLE;
          default -> StatusCodes.CONFLICT;
        };
    HttpResponse problem = problem(status, cause.word(), cause.done(), detail);
    return status.equals(StatusCodes.SERVICE_UNAVAILABLE)
        ? problem.addHeader(retryAfter(SOON))
        : problem;
  }

  /**
   * Returns the response for a request that is rejected at the HTTP level, for example by Pekko's
   * parser.
   */
  public static HttpResponse unreadable(StatusCode status, String detail) {
    return problem(status, "Malformed", MembersResponse.NOT_DONE, detail);
  }

  /** Returns the response for a request that is still pending when the server stops. */
  public static HttpResponse stopping() {
    return problem(
            StatusCodes.SERVICE_UNAVAILABLE,
            "Stopping",
            MembersResponse.MAY_BE_DONE,
            "this node is stopping: send the request to another node")
        .addHeader(retryAfter(SOON));
  }

  /** Returns a 503 response for a request that had no effect. */
  static HttpResponse unavailable(String outcome, String detail, Duration retryAfter) {
    return problem(StatusCodes.SERVICE_UNAVAILABLE, outcome, MembersResponse.NOT_DONE, detail)
        .addHeader(retryAfter(retryAfter));
  }

  public static HttpResponse unavailable(String outcome, String detail) {
    return unavailable(outcome, detail, SOON);
  }

  /** Returns the response for a deletion by prefix that failed after deleting some keys. */
  public static HttpResponse partlyDeleted(long deleted, Outcome why) {
    String detail = deleted + " keys are deleted; repeat the request for the rest: " + why;
    return problem(
            StatusCodes.SERVICE_UNAVAILABLE,
            "PartlyWritten",
            MembersResponse.PARTLY_DONE,
            detail,
            Map.of("deleted", deleted))
        .addHeader(retryAfter(SOON));
  }

  public static HttpResponse internal() {
    return problem(
        StatusCodes.INTERNAL_SERVER_ERROR,
        "InternalError",
        MembersResponse.MAY_BE_DONE,
        "see the node's log");
  }

  /**
   * Returns the response for a proposal that was not committed. An idempotency key that was already
   * used for a different request gives status 409. The IETF draft for the {@code Idempotency-Key}
   * header suggests 422, but the manual promises 409.
   *
   * @throws IllegalArgumentException if the proposal was committed
   */
  public static HttpResponse of(Outcome outcome) {
    if (outcome instanceof Outcome.NoLeader none) {
      return unavailable("NoLeader", none.reason());
    }
    if (outcome instanceof Outcome.NotLeader other) {
      return unavailable("NotLeader", MembersResponse.leaderIs(other.leader()));
    }
    if (outcome instanceof Outcome.Overloaded overloaded) {
      return unavailable(
          "Overloaded",
          "too many requests are waiting, or the request has an Idempotency-Key and the table of"
              + " those keys is full (GET /why shows which, and what to change). Retry later",
          overloaded.retryAfter());
    }
    if (outcome instanceof Outcome.MemberFailed failed) {
      return unavailable("MemberFailed", failed.reason(), Duration.ofSeconds(30));
    }
    if (outcome instanceof Outcome.Indeterminate unknown) {
      return problem(
          StatusCodes.GATEWAY_TIMEOUT,
          "Indeterminate",
          MembersResponse.MAY_BE_DONE,
          unknown.reason());
    }
    if (outcome instanceof Outcome.TimedOut late) {
      String detail =
          "the request could not begin within " + late.after().toMillis() + " ms: try again";
      return problem(StatusCodes.GATEWAY_TIMEOUT, "TimedOut", MembersResponse.NOT_DONE, detail);
    }
    if (outcome instanceof Outcome.TooLarge large) {
      return tooLarge(
          "a command may have at most "
              + large.limitBytes()
              + " bytes; raise pekko-raft.max-command-bytes on all members to allow larger"
              + " commands");
    }
    if (outcome instanceof Outcome.Rejected rejected) {
      return problem(StatusCodes.CONFLICT, "Rejected", MembersResponse.NOT_DONE, rejected.reason());
    }
    throw new IllegalArgumentException("not a problem: " + outcome);
  }

  /** Returns the response for a read that timed out waiting for this node to apply an index. */
  public static HttpResponse notApplied(Outcome.TimedOut late, long wanted, long applied) {
    String detail =
        "after %d ms this node has applied the log up to %d, not up to %d"
            .formatted(late.after().toMillis(), applied, wanted);
    return problem(StatusCodes.GATEWAY_TIMEOUT, "TimedOut", MembersResponse.NOT_DONE, detail);
  }

  /**
   * Returns the response for a batch that did not fully succeed. A key of the batch was written
   * unless it is listed in {@code notWritten} or {@code unknown}.
   */
  public static HttpResponse ofMany(
      Outcome first, int written, List<String> notWritten, List<String> unknown) {
    Map<String, Object> more = new LinkedHashMap<>();
    more.put("written", written);
    more.put("notWritten", notWritten);
    more.put("unknown", unknown);
    String detail =
        "written: %d, not written: %d, unknown: %d; the first that failed: %s"
            .formatted(written, notWritten.size(), unknown.size(), first);
    return unknown.isEmpty()
        ? problem(
                StatusCodes.SERVICE_UNAVAILABLE,
                "PartlyWritten",
                MembersResponse.PARTLY_DONE,
                detail,
                more)
            .addHeader(retryAfter(SOON))
        : problem(
            StatusCodes.GATEWAY_TIMEOUT,
            "Indeterminate",
            MembersResponse.MAY_BE_DONE,
            detail,
            more);
  }

  private static HttpHeader retryAfter(Duration after) {
    return RawHeader.create("Retry-After", Long.toString(wholeSeconds(after)));
  }

  private static long wholeSeconds(Duration duration) {
    return Math.max(1, duration.plusMillis(999).toSeconds());
  }

  private static HttpResponse problem(
      StatusCode status, String outcome, String done, String detail) {
    return problem(status, outcome, done, detail, Map.of());
  }

  private static HttpResponse problem(
      StatusCode status, String outcome, String done, String detail, Map<String, ?> more) {
    Map<String, Object> members = new LinkedHashMap<>(more);
    members.put("type", "about:blank");
    members.put("title", status.reason());
    members.put("status", status.intValue());
    members.put("detail", detail);
    members.put("outcome", outcome);
    members.put("done", done);
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(HttpEntities.create(PROBLEM_JSON, Json.render(members)));
  }
}
