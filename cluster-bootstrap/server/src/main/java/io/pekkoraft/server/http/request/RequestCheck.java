package io.pekkoraft.server.http.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.server.http.response.Problem;
import java.net.URLEncoder;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Refuses a request that has a parameter, a condition or a body that its route would not act on.
 * Ignoring such a part would give the client a result that it did not ask for.
 */
public final class RequestCheck {
  /**
   * The headers that a write must not have, because stored values have no modification date and are
   * written only as a whole.
   */
  private static final List<String> NOT_ON_WRITES =
      List.of("Content-Range", "Range", "If-Range", "If-Modified-Since", "If-Unmodified-Since");

  /**
   * The headers that a read must not have. Reads ignore the other range and date headers and return
   * the whole value, as RFC 9110 allows.
   */
  private static final List<String> NOT_ON_READS = List.of("If-Unmodified-Since");

  private RequestCheck() {}

  /** Returns an error response if the route cannot honour the whole request; otherwise empty. */
  public static Optional<HttpResponse> refusal(
      Route route, Route.Call call, Preconditions conditions) {
    HttpRequest request = call.request();
    boolean isEncoded =
        request
            .getHeader("Content-Encoding")
            .filter(header -> !header.value().equalsIgnoreCase("identity"))
            .isPresent();
    if (isEncoded) {
      return Optional.of(
          Problem.unreadable(
                  StatusCodes.UNSUPPORTED_MEDIA_TYPE,
                  "the node does not decode bodies: send this one without Content-Encoding")
              .addHeader(RawHeader.create("Accept-Encoding", "identity")));
    }
    return parameterFault(route, call.target())
        .or(() -> headerFault(route, call, conditions))
        .map(Problem::malformed);
  }

  private static Optional<String> parameterFault(Route route, RequestTarget target) {
    if (route.takes(Route.Part.OTHER_PARAMETERS)) {
      return Optional.empty();
    }
    if ("".equals(target.query()) && !route.hint().isEmpty()) {
      return Optional.of(withHint(route, "the URL ends with a question mark"));
    }
    Set<String> seen = new HashSet<>();
    for (String name : target.parameterNames()) {
      if (!route.parameters().contains(name)) {
        String known = route.parameters().isEmpty() ? "" : "; it accepts " + route.parameters();
        return Optional.of(
            withHint(
                route,
                "%s has no parameter '%s' here%s".formatted(route.method().name(), name, known)));
      }
      if (!seen.add(name)) {
        return Optional.of("the parameter '" + name + "' is given more than once");
      }
    }
    return Optional.empty();
  }

  private static Optional<String> headerFault(
      Route route, Route.Call call, Preconditions conditions) {
    HttpRequest request = call.request();
    for (String name : route.isRead() ? NOT_ON_READS : NOT_ON_WRITES) {
      if (request.getHeader(name).isPresent()) {
        return Optional.of(
            "the header " + name + " is not supported: values have no dates and no ranges");
      }
    }
    if (route.isRead()) {
      return Optional.empty();
    }
    if (!conditions.isEmpty() && !route.takes(Route.Part.CONDITIONS)) {
      return Optional.of(
          "a write takes If-Match and If-None-Match only at /map/MAP/KEY, where keys have"
              + " revisions; nothing is changed");
    }
    if (call.once().isGiven() && !route.takes(Route.Part.IDEMPOTENCY_KEY)) {
      return Optional.of(withHint(route, "this route takes no Idempotency-Key"));
    }
    return Optional.empty();
  }

  /** Returns the response with a header that names any parameters the route ignored. */
  public static HttpResponse namingIgnored(HttpResponse answer, Route route, RequestTarget target) {
    String ignored =
        target.parameterNames().stream()
            .filter(name -> !route.parameters().contains(name))
            .map(name -> URLEncoder.encode(name, UTF_8))
            .collect(Collectors.joining(", "));
    return ignored.isEmpty()
        ? answer
        : answer.addHeader(RawHeader.create("Raft-Ignored-Parameters", ignored));
  }

  /**
   * Returns whether a body is empty or a placeholder. Some HTTP libraries cannot send a POST
   * without a body.
   */
  public static boolean isBlank(byte[] body) {
    return Set.of("", "{}", "null").contains(new String(body, UTF_8).strip());
  }

  private static String withHint(Route route, String fault) {
    return route.hint().isEmpty() ? fault : fault + ". " + route.hint();
  }
}
