package io.pekkoraft.server.http;

import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.http.security.HttpProtection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Serves connections up to a limit. Pekko stops accepting connections at its limit, so that the
 * next client hears nothing; here it takes the place of a slow client, or is told. A probe is
 * answered all the same.
 */
final class ConnectionTable {
  /** So many beyond the limit are read, to answer them; those after them are closed at once. */
  static final int ANSWERED_BEYOND = 128;

  private static final Duration READ_FOR = Duration.ofSeconds(5);

  /** As in nginx. A request keeps its headers until it is answered, outside the budget. */
  private static final int MAX_HEADER_BYTES = 32 << 10;

  private final HttpApi api;
  private final HttpProtection protection;
  private final int limit;
  private final AtomicInteger open;
  private final Map<Object, CompletableFuture<HttpResponse>> unanswered = new ConcurrentHashMap<>();

  /**
   * @param limit so many connections are served
   */
  ConnectionTable(HttpApi api, HttpProtection protection, int limit) {
    this.api = api;
    this.protection = protection;
    this.limit = limit;
    this.open = api.limits().limitConnections(limit);
  }

  /** Answers the requests that are still being handled when the node stops. */
  void abandonRequests() {
    unanswered.values().forEach(answer -> answer.complete(Problem.stopping()));
  }

  /** Serves one connection each time that it is materialized. */
  Flow<HttpRequest, HttpResponse, ?> each() {
    return Flow.fromMaterializer(
        (materializer, attributes) ->
            next()
                .watchTermination(
                    (nothing, end) ->
                        end.whenCompleteAsync(
                            (done, failure) -> open.decrementAndGet(), Runnable::run)));
  }

  private Flow<HttpRequest, HttpResponse, NotUsed> next() {
    int others = open.getAndIncrement();
    Flow<HttpRequest, HttpRequest, NotUsed> requests = Flow.of(HttpRequest.class);
    if (others < limit) {
      return requests.mapAsync(1, this::handle);
    }
    if (others >= limit + ANSWERED_BEYOND) {
      api.limits().refuse(Usage.Resource.CONNECTIONS);
      return Flow.fromSinkAndSource(Sink.cancelled(), Source.empty());
    }
    if (api.limits().budget().dropSlowClient()) {
      api.limits().refuse(Usage.Resource.CONNECTIONS);
      return requests.mapAsync(1, this::handle);
    }
    return requests
        .takeWithin(READ_FOR)
        .mapAsync(
            1,
            request ->
                (api.isProbe(request)
                        ? handle(request)
                        : Answers.now(api.limits().refusal(Usage.Resource.CONNECTIONS)))
                    .thenApply(answer -> answer.addHeader(Connection.create("close"))));
  }

  private CompletionStage<HttpResponse> handle(HttpRequest request) {
    if (headerBytes(request) > MAX_HEADER_BYTES) {
      return Answers.now(
          Problem.unreadable(
                  StatusCodes.REQUEST_HEADER_FIELDS_TOO_LARGE,
                  "all headers together have at most " + MAX_HEADER_BYTES + " bytes")
              .addHeader(Connection.create("close")));
    }
    CompletableFuture<HttpResponse> answer = api.handle(request, protection).toCompletableFuture();
    if (!answer.isDone()) {
      Object ticket = new Object();
      unanswered.put(ticket, answer);
      var unused = answer.whenComplete((any, failure) -> unanswered.remove(ticket));
    }
    return answer;
  }

  private static long headerBytes(HttpRequest request) {
    long bytes = 0;
    for (HttpHeader header : request.getHeaders()) {
      bytes += header.name().length() + header.value().length();
    }
    return bytes;
  }
}
