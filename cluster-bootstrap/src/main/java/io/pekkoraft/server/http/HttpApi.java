package io.pekkoraft.server.http;

import static io.pekkoraft.server.http.Answers.now;

import io.pekkoraft.bootstrap.page.StatusPage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands each HTTP request to its route, which answers by the request's deadline. The routes are in
 * {@link KeyReads}, {@link KeyWrites}, {@link LocalReads}, {@link StructuresRoute}, {@link
 * StatusRoutes}, {@link MembersRoute}, {@link SkipRoute} and {@link BackupRoute}.
 *
 * <p>{@link HttpServer} answers {@code HEAD} wherever there is a {@code GET}.
 */
public final class HttpApi {
  private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);
  private static final String MANY = "/kv";
  private static final String KV = MANY + "/";
  private static final String LOCAL_ALL = "/kv-local";
  private static final String LOCAL = LOCAL_ALL + "/";
  private static final String STATUS = "/status";
  private static final String WHY = "/why";
  private static final String RECORD = "/record";
  private static final String READY = "/ready";
  private static final String ALIVE = "/alive";
  private static final String METRICS = "/metrics";
  private static final List<String> OTHERS =
      List.of(LOCAL_ALL, STATUS, WHY, RECORD, READY, ALIVE, METRICS);
  static final int MAX_BODY_BYTES = 8 << 20;

  private final ServedNode node;
  private final Materializer materializer;
  private final int maxValueBytes;
  private final Duration timeout;
  private final Bodies bodies;
  private final KeyReads reads;
  private final KeyWrites writes;
  private final LocalReads local;
  private final StatusRoutes reports;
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
    HeapRoom room =
        HeapRoom.ofThisProcess(() -> node.store().view().bytes() + node.structures().bytes());
    this.members = new MembersRoute(node, timeout, changesMembers);
    this.structures =
        new StructuresRoute(node, timeout, waiting, Adapter.toTyped(materializer.system()));
    this.bodies = new Bodies(materializer, timeout, room);
    this.reads = new KeyReads(node, timeout, room, waiting);
    this.writes = new KeyWrites(node, materializer, maxValueBytes, timeout, bodies, waiting);
    this.local = new LocalReads(node);
    this.reports = new StatusRoutes(node);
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
      return writes.put(path.substring(KV.length()), request, once);
    }
    if (path.equals(MANY) && request.method().equals(HttpMethods.POST)) {
      return writes.putMany(request, once);
    }
    if (StructuresRoute.isFor(path)) {
      boolean isPut = request.method().equals(HttpMethods.PUT);
      return bodies.read(
          request,
          isPut ? maxValueBytes : MAX_BODY_BYTES,
          isPut ? writes.valueLimit() : "a body has at most " + MAX_BODY_BYTES + " bytes",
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
      return reads.get(path.substring(KV.length()), target.query());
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
      case STATUS -> reports.status();
      case WHY -> reports.why();
      case RECORD -> now(reports.record(request));
      case METRICS -> now(reports.metrics());
      case READY -> reports.ready();
      case ALIVE -> reports.alive();
      case LOCAL_ALL, LOCAL -> now(local.all());
      default -> now(local.one(path.substring(LOCAL.length())));
    };
  }

  private CompletionStage<HttpResponse> keyRequest(
      String key, HttpRequest request, IdempotencyKey once) {
    if (request.method().equals(HttpMethods.DELETE)) {
      return writes.delete(key, once);
    }
    return now(Problem.methodNotAllowed("GET, HEAD, PUT, DELETE"));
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
