package io.pekkoraft.server.http;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.server.json.Json;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueResult;
import io.pekkoraft.server.kv.KeyValueStore;
import io.pekkoraft.server.members.WhyBody;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the node's HTTP requests, each by its deadline:
 *
 * <ul>
 *   <li>{@code PUT}, {@code DELETE /kv/KEY}: through the log; {@code Raft-Index} tells where
 *   <li>{@code GET /kv/KEY}: linearizable, or as {@link ConsistencyParameter} says; {@code
 *       Raft-Index} tells up to where the answer includes the log
 *   <li>{@code POST /kv}: many writes, a line each, see {@link WriteLines}
 *   <li>{@code GET /kv-local/KEY}: what this node alone has applied, up to {@code
 *       Raft-Applied-Index}: may be stale
 *   <li>{@code GET /kv-local}: all of that, a line each: the key as {@link LineText}, tab, value in
 *       Base64
 *   <li>{@code /map}, {@code /watch}, {@code /counters}, {@code /locks}: see {@link
 *       StructuresRoute}
 *   <li>{@code GET /status}: how this node is, always with 200
 *   <li>{@code GET /why}: why it is so, in words, see {@link WhyBody}
 *   <li>{@code GET /record}: headers of messages and decisions, see {@link RaftGroup#record}; for
 *       whoever may skip commands
 *   <li>{@code GET /}: a page for people
 *   <li>{@code GET /metrics}: for Prometheus
 *   <li>{@code GET /members}, and what changes them, see {@link MembersRoute}
 *   <li>{@code POST /snapshot}, {@code GET /backup}: see {@link BackupRoute}
 *   <li>{@code GET /ready}, {@code GET /alive}: 200 or 503, see {@link Probes}
 * </ul>
 *
 * <p>{@link HttpServer} answers {@code HEAD} wherever there is a {@code GET}.
 */
public final class HttpApi {
  private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);
  private static final String MANY = "/kv";
  private static final String KV = MANY + "/";
  private static final String LOCAL_ALL = "/kv-local";
  private static final String LOCAL = LOCAL_ALL + "/";
  static final String RAFT_INDEX = "Raft-Index";
  private static final String APPLIED_INDEX = "Raft-Applied-Index";
  private static final String STATUS = "/status";
  private static final String WHY = "/why";
  private static final String RECORD = "/record";
  private static final String READY = "/ready";
  private static final String ALIVE = "/alive";
  private static final String METRICS = "/metrics";
  private static final List<String> OTHERS =
      List.of(LOCAL_ALL, STATUS, WHY, RECORD, READY, ALIVE, METRICS);
  private static final ContentType.NonBinary PROMETHEUS =
      (ContentType.NonBinary) ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");
  private static final int MAX_BODY_BYTES = 8 << 20;
  private static final int LINES_PER_CHUNK = 256;

  private final ServedNode node;
  private final Materializer materializer;
  private final int maxValueBytes;
  private final Duration timeout;
  private final HeapRoom room;
  private final Bodies bodies;
  private final MembersRoute members;
  private final StructuresRoute structures;
  private final WaitingRequests waiting = new WaitingRequests();

  /**
   * @param maxValueBytes a value may have so many bytes
   * @param timeout every request is answered by then
   * @param changesMembers whether the machine itself may ask for other members
   */
  public HttpApi(
      ServedNode node,
      Materializer materializer,
      int maxValueBytes,
      Duration timeout,
      boolean changesMembers) {
    this.node = node;
    this.materializer = materializer;
    this.maxValueBytes = maxValueBytes;
    this.timeout = timeout;
    this.room =
        HeapRoom.ofThisProcess(() -> node.store().view().bytes() + node.structures().bytes());
    this.members = new MembersRoute(node, timeout, changesMembers);
    this.structures =
        new StructuresRoute(node, timeout, waiting, Adapter.toTyped(materializer.system()));
    this.bodies = new Bodies(materializer, timeout, room);
  }

  /** Answers a request; the stage never fails. */
  public CompletionStage<HttpResponse> handle(HttpRequest request) {
    CompletionStage<HttpResponse> response;
    try {
      response = route(request);
    } catch (RuntimeException unexpected) {
      response = CompletableFuture.failedFuture(unexpected);
    }
    return response.exceptionally(HttpApi::failed);
  }

  /** Lets go of the body of a request that is not handled. */
  void discard(HttpRequest request) {
    request.discardEntityBytes(materializer);
  }

  /** Whether somebody asks how the node is. */
  boolean isProbe(HttpRequest request) {
    return List.of(STATUS, WHY, READY, ALIVE, METRICS).contains(request.getUri().path());
  }

  /** Answers what still waits, after the grace that it may not know how it ended. */
  CompletionStage<Void> end(Duration grace) {
    return waiting.end(grace);
  }

  private CompletionStage<HttpResponse> route(HttpRequest request) {
    RequestTarget target;
    IdempotencyKey once;
    try {
      target = RequestTarget.of(request);
      once = IdempotencyKey.of(request);
    } catch (IllegalArgumentException malformed) {
      request.discardEntityBytes(materializer);
      return now(Problem.malformed(String.valueOf(malformed.getMessage())));
    }
    String path = target.path();
    boolean ofKey = path.startsWith(KV) || path.startsWith(LOCAL);
    boolean isRead = path.startsWith(KV) && request.method().equals(HttpMethods.GET);
    if (ofKey && !isRead && target.query() != null) {
      request.discardEntityBytes(materializer);
      return now(Problem.malformed("a question mark in a key is written %3F; a key has no query"));
    }
    if (path.startsWith(KV) && request.method().equals(HttpMethods.PUT)) {
      return put(path.substring(KV.length()), request, once);
    }
    if (path.equals(MANY) && request.method().equals(HttpMethods.POST)) {
      return putMany(request, once);
    }
    if (StructuresRoute.isFor(path)) {
      boolean isPut = request.method().equals(HttpMethods.PUT);
      return bodies.read(
          request,
          isPut ? maxValueBytes : MAX_BODY_BYTES,
          isPut ? valueLimit() : "a body has at most " + MAX_BODY_BYTES + " bytes",
          body -> structures.handle(request, path, once, body));
    }
    if (MembersRoute.isFor(path) && request.method().equals(HttpMethods.POST)) {
      return bodies.read(
          request,
          MembersRoute.MAX_BODY_BYTES,
          "a list of members has at most " + MembersRoute.MAX_BODY_BYTES + " bytes",
          body -> members.handle(request, path, body));
    }
    request.discardEntityBytes(materializer);
    if (MembersRoute.isFor(path)) {
      return members.handle(request, path, new byte[0]);
    }
    if (isRead) {
      return get(path.substring(KV.length()), target.query());
    }
    if (path.startsWith(KV)) {
      return keyRequest(path.substring(KV.length()), request, once);
    }
    StatusPage page = path.equals("/") ? node.page() : null;
    if (page != null && request.method().equals(HttpMethods.GET)) {
      return page.handle(request);
    }
    if (path.equals(SkipRoute.PATH)) {
      return SkipRoute.handle(request, node, timeout);
    }
    if (BackupRoute.isFor(path)) {
      return BackupRoute.handle(request, path, node);
    }
    if (path.equals(MANY)) {
      return now(Problem.methodNotAllowed("POST"));
    }
    if (!ofKey && !OTHERS.contains(path)) {
      return now(
          Problem.notFound(
              "there is /kv/KEY, /kv, /kv-local/KEY, /map/MAP/KEY, /watch/MAP, /counters/NAME,"
                  + " /locks/NAME, /members, "
                  + String.join(", ", OTHERS)));
    }
    if (!request.method().equals(HttpMethods.GET)) {
      return now(Problem.methodNotAllowed("GET, HEAD"));
    }
    return switch (path) {
      case STATUS -> status();
      case WHY -> why();
      case RECORD -> now(record(request));
      case METRICS -> now(HttpResponse.create().withEntity(PROMETHEUS, node.metrics()));
      case READY -> probe(Probes::ready, Problem.unavailable("NotReady", node.whyNotStarted()));
      case ALIVE -> probe(Probes::alive, Probes.yes("alive"));
      case LOCAL_ALL, LOCAL -> now(allLocal());
      default -> now(getLocal(path.substring(LOCAL.length())));
    };
  }

  private CompletionStage<HttpResponse> keyRequest(
      String key, HttpRequest request, IdempotencyKey once) {
    if (request.method().equals(HttpMethods.DELETE)) {
      return propose(new KeyValueCommand.Delete(key), once, timeout, HttpApi::done);
    }
    return now(Problem.methodNotAllowed("GET, HEAD, PUT, DELETE"));
  }

  private CompletionStage<HttpResponse> get(String key, @Nullable String query) {
    ReadConsistency consistency;
    byte[] question;
    try {
      consistency = ConsistencyParameter.parse(query);
      question = new KeyValueCommand.Get(key).toBytes();
    } catch (IllegalArgumentException malformed) {
      return now(Problem.malformed(String.valueOf(malformed.getMessage())));
    }
    RaftGroup group = node.group();
    if (group == null) {
      return now(notStarted());
    }
    byte[] here = node.store().view().entries().getOrDefault(key, new byte[0]);
    HeapRoom.Held held = room.hold(here.length);
    if (held == null) {
      return now(Problem.overloaded());
    }
    return waiting
        .await(
            () ->
                group
                    .read(question, consistency, timeout)
                    .thenApply(
                        outcome ->
                            outcome instanceof ReadOutcome.Answered answered
                                ? value(answered, here)
                                : refused(((ReadOutcome.Refused) outcome).why(), consistency)))
        .whenComplete((answer, failure) -> held.giveBack());
  }

  /** Whoever waits for more than there is learns how far this node is. */
  private HttpResponse refused(Outcome why, ReadConsistency consistency) {
    return why instanceof Outcome.TimedOut late
            && consistency instanceof ReadConsistency.NotBefore bound
        ? Problem.notApplied(late, bound.index(), node.store().view().appliedIndex())
        : Problem.of(why);
  }

  private static HttpResponse value(ReadOutcome.Answered answered, byte[] here) {
    KeyValueResult result = KeyValueResult.fromBytes(answered.answer());
    byte @Nullable [] value = result.value();
    return (result.present() && value != null
            // A client may read slowly: what the store holds takes no memory besides.
            ? bytes(Arrays.equals(value, here) ? here : value)
            : Problem.notFound("no such key"))
        .addHeader(index(RAFT_INDEX, answered.index()));
  }

  /** The time that the body takes to arrive is part of the request's. */
  private CompletionStage<HttpResponse> put(String key, HttpRequest request, IdempotencyKey once) {
    long startNanos = System.nanoTime();
    return bodies.read(
        request,
        maxValueBytes,
        valueLimit(),
        value ->
            propose(
                new KeyValueCommand.Put(key, value),
                once,
                timeout.minusNanos(System.nanoTime() - startNanos),
                HttpApi::done));
  }

  /** Either all lines are understood, or nothing is written. */
  private CompletionStage<HttpResponse> putMany(HttpRequest request, IdempotencyKey once) {
    long startNanos = System.nanoTime();
    return bodies.read(
        request,
        MAX_BODY_BYTES,
        "a body has at most " + MAX_BODY_BYTES + " bytes: send it in parts",
        body -> {
          RaftGroup group = node.group();
          if (group == null) {
            return now(notStarted());
          }
          List<KeyValueCommand.Put> puts;
          try {
            puts = WriteLines.parse(body);
          } catch (IllegalArgumentException malformed) {
            return now(Problem.malformed(String.valueOf(malformed.getMessage())));
          }
          for (KeyValueCommand.Put put : puts) {
            if (put.value().length > maxValueBytes) {
              return now(Problem.tooLarge(valueLimit() + "; that of " + put.key() + " has more"));
            }
          }
          return waiting.await(
              () ->
                  ManyWrites.propose(
                      group, once, puts, maxValueBytes, timeout, startNanos, materializer));
        });
  }

  private String valueLimit() {
    String limit = "a value has at most " + maxValueBytes + " bytes";
    return maxValueBytes == KeyValueCommand.MAX_VALUE_BYTES
        ? limit
        : limit
            + " here; pekko-raft.node.max-value-bytes and pekko-raft.max-command-bytes, on all"
            + " members, allow up to "
            + KeyValueCommand.MAX_VALUE_BYTES;
  }

  private CompletionStage<HttpResponse> propose(
      KeyValueCommand command,
      IdempotencyKey once,
      Duration remaining,
      Function<Outcome.Committed, HttpResponse> answer) {
    if (remaining.isNegative() || remaining.isZero()) {
      return now(Problem.bodyTimedOut());
    }
    RaftGroup group = node.group();
    if (group == null) {
      return now(notStarted());
    }
    byte[] bytes;
    try {
      bytes = command.toBytes();
    } catch (IllegalArgumentException malformed) {
      return now(Problem.malformed(String.valueOf(malformed.getMessage())));
    }
    return waiting.await(
        () ->
            once.propose(group, 0, bytes, remaining)
                .thenApply(
                    outcome ->
                        outcome instanceof Outcome.Committed committed
                            ? answer.apply(committed)
                            : Problem.of(outcome)));
  }

  private CompletionStage<HttpResponse> status() {
    RaftGroup group = node.group();
    if (group == null) {
      return now(json(StatusJson.ofNodeWithoutGroup(node)));
    }
    return group.status().thenApply(status -> json(StatusJson.of(node, status)));
  }

  private HttpResponse record(HttpRequest request) {
    if (!SkipRoute.isAdministrator(request)) {
      return Problem.forbidden(
          "the record is for those who show a token, or ask from the machine itself, at a loopback"
              + " address");
    }
    RaftGroup group = node.group();
    return group == null
        ? notStarted()
        : HttpResponse.create()
            .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, group.record()));
  }

  private CompletionStage<HttpResponse> why() {
    RaftGroup group = node.group();
    if (group == null) {
      return now(json(StatusJson.ofNodeWithoutGroup(node)));
    }
    return group.why().thenApply(why -> json(Json.render(WhyBody.of(why))));
  }

  private CompletionStage<HttpResponse> probe(
      Function<RaftStatus, HttpResponse> answer, HttpResponse withoutGroup) {
    RaftGroup group = node.group();
    return group == null ? now(withoutGroup) : group.status().thenApply(answer);
  }

  private HttpResponse getLocal(String key) {
    KeyValueStore.View view = node.store().view();
    long applied = view.appliedIndex();
    byte @Nullable [] value = view.entries().get(key);
    HttpResponse response =
        value == null ? Problem.notFound("no such key on this node") : bytes(value);
    return response.addHeader(index(APPLIED_INDEX, applied));
  }

  private HttpResponse allLocal() {
    KeyValueStore.View view = node.store().view();
    long applied = view.appliedIndex();
    Source<ByteString, NotUsed> lines =
        Source.fromIterator(() -> view.entries().entrySet().iterator())
            .grouped(LINES_PER_CHUNK)
            .map(
                entries -> {
                  StringBuilder chunk = new StringBuilder();
                  entries.forEach(entry -> appendLine(chunk, entry));
                  return ByteString.fromString(chunk.toString());
                });
    return HttpResponse.create()
        .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, lines))
        .addHeader(index(APPLIED_INDEX, applied));
  }

  private static void appendLine(StringBuilder chunk, Map.Entry<String, byte[]> entry) {
    chunk
        .append(LineText.of(entry.getKey()))
        .append('\t')
        .append(Base64.getEncoder().encodeToString(entry.getValue()))
        .append('\n');
  }

  private HttpResponse notStarted() {
    return Problem.unavailable("NoGroup", node.whyNotStarted());
  }

  private static HttpResponse done(Outcome.Committed committed) {
    return HttpResponse.create()
        .withStatus(StatusCodes.NO_CONTENT)
        .addHeader(index(RAFT_INDEX, committed.index()));
  }

  /**
   * @param value never changed
   */
  static HttpResponse bytes(byte[] value) {
    return HttpResponse.create()
        .withEntity(
            HttpEntities.create(
                ContentTypes.APPLICATION_OCTET_STREAM, ByteString.fromArrayUnsafe(value)));
  }

  static HttpResponse json(String body) {
    return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, body);
  }

  static RawHeader index(String header, long index) {
    return RawHeader.create(header, Long.toString(index));
  }

  private static CompletionStage<HttpResponse> now(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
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
