package io.pekkoraft.server.http;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Serves connections up to a limit. Pekko stops accepting connections at its limit, so that the
 * next client hears nothing; here it is told. A probe is answered all the same.
 */
final class Connections {
  /** So many beyond the limit are read, to answer them; those after them are closed at once. */
  static final int ANSWERED_BEYOND = 128;

  private static final Duration READ_FOR = Duration.ofSeconds(5);

  private final HttpApi api;
  private final HttpProtection protection;
  private final int limit;
  private final AtomicInteger open = new AtomicInteger();

  /**
   * @param limit so many connections are served
   */
  Connections(HttpApi api, HttpProtection protection, int limit) {
    this.api = api;
    this.protection = protection;
    this.limit = limit;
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
    return others < limit + ANSWERED_BEYOND
        ? requests
            .takeWithin(READ_FOR)
            .mapAsync(
                1,
                request ->
                    (api.isProbe(request)
                            ? handle(request)
                            : CompletableFuture.completedFuture(refusal()))
                        .thenApply(answer -> answer.addHeader(Connection.create("close"))))
        : Flow.fromSinkAndSource(Sink.cancelled(), Source.empty());
  }

  private CompletionStage<HttpResponse> handle(HttpRequest request) {
    return api.handle(request, protection);
  }

  private HttpResponse refusal() {
    return Problem.unavailable(
        "Overloaded",
        "this node serves " + limit + " connections already (pekko.http.server.max-connections)");
  }
}
