package io.pekkoraft.server.http;

import io.pekkoraft.server.http.ConnectionSlots.LongRequest;
import io.pekkoraft.server.http.ConnectionSlots.Slot;
import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.RequestTarget;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.http.security.HttpProtection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.http.scaladsl.model.IllegalUriException;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of connections. Pekko's own limit stops accepting connections, which leaves the
 * next client hanging. Here a new client replaces an idle or slow client, or gets an error
 * response. Requests for the node's status, health or metrics are answered even beyond the limit.
 */
final class ConnectionTable {
  private static final String NO_LONG_REQUESTS =
      "watches and waiting lock requests have used up their share of the connections. Ask another"
          + " node, or raise pekko.http.server.max-connections and the heap (-Xmx)";

  private static final Predicate<String> NO_TIME = Pattern.compile("0* ?[a-z]*").asMatchPredicate();

  /**
   * The size limit for all headers of a request, as in nginx. It is needed because headers stay in
   * memory until the response is sent, and do not count against the node's memory budget for
   * requests.
   */
  private static final int MAX_HEADER_BYTES = 32 << 10;

  private final HttpApi api;
  private final HttpProtection protection;
  private final ConnectionSlots slots;
  private final Map<Object, CompletableFuture<HttpResponse>> unanswered = new ConcurrentHashMap<>();

  /**
   * @param limit the maximum number of served connections
   */
  ConnectionTable(HttpApi api, HttpProtection protection, int limit) {
    this.api = api;
    this.protection = protection;
    this.slots = new ConnectionSlots(limit, api.limits().limitConnections(limit), System::nanoTime);
  }

  /** Answers the requests that are still being handled when the node stops. */
  void abandonRequests() {
    unanswered.values().forEach(answer -> answer.complete(Problem.stopping()));
  }

  /** See {@link ConnectionSlots#open}. */
  Optional<Slot> open(Runnable close) {
    return slots.open(close);
  }

  /** Answers the next request of a connection. */
  CompletionStage<HttpResponse> answer(Slot slot, HttpRequest request) {
    if (!slot.requested()) {
      return refuse(api.limits().refuse(Usage.Resource.CONNECTIONS));
    }
    LongRequest kind = longRequest(request);
    return admit(slot, request, kind)
        .thenApplyAsync(
            answer -> {
              boolean isWatch = kind == LongRequest.WATCH && answer.status().isSuccess();
              return reportingEnd(slot, isWatch ? closing(answer) : answer);
            },
            Runnable::run);
  }

  /**
   * Marks the slot as answered when the response body ends. A streamed response, such as a watch,
   * keeps the slot busy even while it sends nothing.
   */
  private static HttpResponse reportingEnd(Slot slot, HttpResponse answer) {
    ResponseEntity entity = answer.entity();
    if (entity instanceof HttpEntity.Strict) {
      slot.answered();
      return answer;
    }
    Source<ByteString, ?> data =
        entity
            .getDataBytes()
            .watchTermination((nothing, end) ->
                end.whenCompleteAsync((done, failure) -> slot.answered(), Runnable::run));
    OptionalLong length = entity.getContentLengthOption();
    return answer.withEntity(
        length.isPresent()
            ? HttpEntities.create(entity.getContentType(), length.getAsLong(), data)
            : HttpEntities.create(entity.getContentType(), data));
  }

  private CompletionStage<HttpResponse> admit(
      Slot slot, HttpRequest request, @Nullable LongRequest kind) {
    if (kind != null && !slot.beginLong(kind)) {
      return refuse(api.limits().refuse(Usage.Resource.CONNECTIONS, NO_LONG_REQUESTS));
    }
    if (slot.isServed()) {
      return handle(request);
    }
    if (api.isProbe(request)) {
      return handle(request).thenApply(ConnectionTable::closing);
    }
    String full = api.limits().refuse(Usage.Resource.CONNECTIONS);
    return slot.replaceIdle() || api.limits().budget().dropSlowClient()
        ? handle(request)
        : refuse(full);
  }

  private static CompletionStage<HttpResponse> refuse(String why) {
    return Answers.now(closing(Problem.unavailable("Overloaded", why)));
  }

  private static HttpResponse closing(HttpResponse answer) {
    return answer.removeHeader("Connection").addHeader(Connection.create("close"));
  }

  private static @Nullable LongRequest longRequest(HttpRequest request) {
    try {
      if (request.method().equals(HttpMethods.GET)) {
        return RequestTarget.of(request).path().startsWith("/watch/") ? LongRequest.WATCH : null;
      }
      boolean waits =
          request.method().equals(HttpMethods.POST)
              && RequestTarget.of(request).path().startsWith("/locks/")
              && request.getUri().query().get("wait").filter(NO_TIME.negate()).isPresent();
      return waits ? LongRequest.LOCK_WAIT : null;
    } catch (IllegalArgumentException | IllegalUriException malformed) {
      return null; // A malformed request never waits, because it is rejected at once.
    }
  }

  private CompletionStage<HttpResponse> handle(HttpRequest request) {
    if (headerBytes(request) > MAX_HEADER_BYTES) {
      return Answers.now(
          Problem.unreadable(
                  StatusCodes.REQUEST_HEADER_FIELDS_TOO_LARGE,
                  "all headers together may have at most " + MAX_HEADER_BYTES + " bytes")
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
