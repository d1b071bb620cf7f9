package io.pekkoraft.server.http;

import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.IdempotencyKey;
import io.pekkoraft.server.http.request.Preconditions;
import io.pekkoraft.server.http.request.RequestCheck;
import io.pekkoraft.server.http.request.RequestTarget;
import io.pekkoraft.server.http.request.Route;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.request.WaitingRequests;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.http.security.HttpProtection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the HTTP requests that the node receives, each within the request timeout. Every request
 * takes the same steps: it is looked up in {@link Routes}, passes {@link HttpProtection} and {@link
 * RequestCheck}, and goes to its route's handler.
 *
 * <p>{@link HttpServer} also answers {@code HEAD} requests for every {@code GET} route.
 */
public final class HttpApi {
  private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);
  private static final Set<String> REPORTS =
      Set.of("/", "/status", "/why", "/health", "/ready", "/alive", "/metrics");
  private static final String CACHE_CONTROL = "Cache-Control";

  private final ServedNode node;
  private final Materializer materializer;
  private final WaitingRequests waiting = new WaitingRequests();
  private final Routes routes;

  /**
   * @param maxValueBytes the maximum size of a value
   * @param timeout the time within which every request is answered
   * @param changesMembers whether administrators may change the members
   */
  public HttpApi(
      ServedNode node,
      Materializer materializer,
      int maxValueBytes,
      Duration timeout,
      boolean changesMembers) {
    this.node = node;
    this.materializer = materializer;
    this.routes = new Routes(node, materializer, maxValueBytes, timeout, changesMembers, waiting);
  }

  /** Answers a request, applying the node's access rules. The stage never fails. */
  public CompletionStage<HttpResponse> handle(HttpRequest request) {
    return handle(request, node.protection());
  }

  CompletionStage<HttpResponse> handle(HttpRequest request, HttpProtection protection) {
    return RequestMemory.serve(node.limits(), request, counted -> answer(counted, protection))
        .thenApply(HttpApi::uncached);
  }

  NodeLimits limits() {
    return node.limits();
  }

  private CompletionStage<HttpResponse> answer(HttpRequest request, HttpProtection protection) {
    CompletionStage<HttpResponse> response;
    try {
      response = dispatch(request, protection);
    } catch (RuntimeException unexpected) {
      response = CompletableFuture.failedFuture(unexpected);
    }
    return response.exceptionally(HttpApi::failed);
  }

  /** Returns whether the request asks for the node's status, health or metrics. */
  boolean isProbe(HttpRequest request) {
    try {
      return REPORTS.contains(RequestTarget.of(request).path());
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  /** Answers the pending requests at shutdown. See {@link WaitingRequests#end}. */
  CompletionStage<Void> end(Duration grace) {
    return waiting.end(grace);
  }

  private CompletionStage<HttpResponse> dispatch(HttpRequest request, HttpProtection protection) {
    Route.Call call;
    Preconditions conditions;
    try {
      Duration keptFor = node.limits().keys().keptFor();
      call =
          new Route.Call(request, RequestTarget.of(request), IdempotencyKey.of(request, keptFor));
      conditions = Preconditions.of(request);
    } catch (IllegalArgumentException malformed) {
      return refuse(request, Problem.malformed(String.valueOf(malformed.getMessage())));
    }
    List<Route> atPath = routes.at(call.path());
    Route route =
        atPath.stream().filter(one -> one.method().equals(request.method())).findAny().orElse(null);
    if (route == null) {
      return refuse(
          request,
          atPath.isEmpty() ? Routes.notFound() : Problem.methodNotAllowed(allowed(atPath)));
    }
    Optional<HttpResponse> refusal =
        protection
            .refusal(request, route.access())
            .or(() -> RequestCheck.refusal(route, call, conditions));
    if (refusal.isPresent()) {
      return refuse(request, refusal.get());
    }
    CompletionStage<HttpResponse> answer = routes.run(route, call);
    return route.isRead()
        ? answer.thenApply(read ->
            underConditions(RequestCheck.namingIgnored(read, route, call.target()), conditions))
        : answer;
  }

  private HttpResponse underConditions(HttpResponse read, Preconditions conditions) {
    Optional<HttpResponse> instead = conditions.insteadOf(read);
    if (instead.isPresent()) {
      // Releases the resources of a streamed response.
      read.entity().getDataBytes().runWith(Sink.cancelled(), materializer);
    }
    return instead.orElse(read);
  }

  private static String allowed(List<Route> routes) {
    return routes.stream()
        .map(route -> route.isRead() ? "GET, HEAD" : route.method().name())
        .collect(Collectors.joining(", "));
  }

  private CompletionStage<HttpResponse> refuse(HttpRequest request, HttpResponse refusal) {
    request.discardEntityBytes(materializer);
    return Answers.now(refusal);
  }

  /**
   * Disables caching and content sniffing. Caching would make linearizable reads stale, and
   * sniffing could make a browser run a stored value as a script.
   */
  private static HttpResponse uncached(HttpResponse answer) {
    return answer
        .removeHeader(CACHE_CONTROL)
        .addHeader(RawHeader.create(CACHE_CONTROL, "no-store"))
        .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"));
  }

  private static HttpResponse failed(Throwable failure) {
    LOG.error("a request failed in an unexpected way", cause(failure));
    return Problem.internal();
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
