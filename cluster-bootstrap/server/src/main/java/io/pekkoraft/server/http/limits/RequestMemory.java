package io.pekkoraft.server.http.limits;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.server.http.limits.Usage.Resource;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.kv.BoundedQuery;
import io.pekkoraft.structures.HeapSize;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One request's share of the {@link MemoryBudget}, from its first byte until the client has
 * received the response. It is stored in an attribute of the request.
 */
public final class RequestMemory {
  /** The attribute with the action that closes the request's connection. */
  public static final AttributeKey<Runnable> DROP_CONNECTION =
      AttributeKey.create("pekko-raft-drop-connection", Runnable.class);

  /**
   * The attribute with the connection's memory reservation for input that the HTTP parser still
   * buffers. See {@code UnparsedInput}.
   */
  public static final AttributeKey<MemoryBudget.Lease> INPUT_LEASE =
      AttributeKey.create("pekko-raft-input-lease", MemoryBudget.Lease.class);

  private static final AttributeKey<RequestMemory> KEY =
      AttributeKey.create("pekko-raft-memory", RequestMemory.class);

  /** An answer of the state machine is in memory twice: encoded and decoded. */
  private static final int ANSWER_COPIES = 2;

  /**
   * Only a response above this size is replaced by an error when the budget has no room for it.
   * Status, metrics and error responses are smaller.
   */
  private static final int REFUSABLE_BYTES = 256 << 10;

  private static final Outcome NO_ROOM = new Outcome.Overloaded(Duration.ofSeconds(1));

  private final NodeLimits limits;
  private final MemoryBudget.Lease lease;
  private final Runnable dropConnection;
  private volatile @Nullable HttpResponse refusal;

  private RequestMemory(NodeLimits limits, Runnable dropConnection) {
    this.dropConnection = dropConnection;
    this.limits = limits;
    this.lease = limits.budget().lease();
  }

  /**
   * Runs a route, and charges the request and its response to the budget.
   *
   * @param route must return a stage that never fails
   */
  public static CompletionStage<HttpResponse> serve(
      NodeLimits limits,
      HttpRequest request,
      Function<HttpRequest, CompletionStage<HttpResponse>> route) {
    RequestMemory memory =
        new RequestMemory(limits, request.getAttribute(DROP_CONNECTION).orElse(() -> {}));
    request.getAttribute(INPUT_LEASE).ifPresent(input -> input.serve(memory.lease));
    boolean isRead = request.method().equals(HttpMethods.GET);
    return route
        .apply(request.addAttribute(KEY, memory))
        .thenApplyAsync(response -> memory.send(response, isRead), Runnable::run);
  }

  /** Returns the memory of a request that has passed through {@link #serve}. */
  public static RequestMemory of(HttpRequest request) {
    return request.getAttribute(KEY).orElseThrow();
  }

  public NodeLimits limits() {
    return limits;
  }

  /**
   * Sets the size of the request's reservation. Returns null on success, and otherwise an error
   * response.
   */
  public @Nullable HttpResponse reserve(long bytes) {
    if (lease.resize(bytes)) {
      return null;
    }
    return bytes > limits.budget().maxLeaseBytes()
        ? Problem.tooLarge(
            "this request needs more memory than this node allows for a single request: send it"
                + " in parts, or give the node a larger heap (-Xmx)")
        : limits.refusal(Resource.BUFFERS);
  }

  /**
   * Lets the budget drop the client if it sends the body slowly. This applies until {@link
   * #bodyArrived} is called.
   */
  public void awaitBody() {
    lease.dropWhenSlow(dropConnection);
  }

  public void received(int bytes) {
    lease.transferred(bytes);
  }

  public void bodyArrived() {
    lease.keep();
  }

  /** Releases the reservation. */
  public void release() {
    lease.resize(0);
  }

  /**
   * Records that a resource is full, and returns the outcome for the refused call. The response
   * will name the resource.
   */
  public Outcome refuse(Resource resource) {
    refusal = limits.refusal(resource);
    return NO_ROOM;
  }

  /**
   * Reads from the state machine, and reserves memory for the answer before it is built. Most
   * answers are small and need one read. For a large answer, the first read returns only the size.
   * Reserving the maximum for every read would allow only a few concurrent reads.
   */
  public CompletionStage<ReadOutcome> read(
      RaftClient client, byte[] query, ReadConsistency consistency, Duration timeout) {
    release();
    return read(
        client,
        new BoundedQuery(query, MemoryBudget.FREE_BYTES / ANSWER_COPIES),
        consistency,
        timeout);
  }

  private CompletionStage<ReadOutcome> read(
      RaftClient client, BoundedQuery query, ReadConsistency consistency, Duration timeout) {
    long startNanos = System.nanoTime();
    return client
        .read(query.toBytes(), consistency, timeout)
        .thenCompose(outcome -> {
          if (!(outcome instanceof ReadOutcome.Answered answered)) {
            return CompletableFuture.completedFuture(outcome);
          }
          OptionalInt bytes = BoundedQuery.reportedBytes(answered.answer());
          if (bytes.isEmpty()) {
            return CompletableFuture.completedFuture(outcome);
          }
          Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
          if (left.isNegative() || left.isZero()) {
            return refused(new Outcome.TimedOut(timeout));
          }
          int allowed = bytes.getAsInt() + bytes.getAsInt() / 8; // the answer may grow meanwhile
          if (!lease.resize((long) ANSWER_COPIES * allowed)) {
            return refused(refuse(Resource.BUFFERS));
          }
          // notBefore() is enough for the second read: it sees a state at least as new as
          // the first read did, so the requested consistency still holds.
          return read(
              client,
              new BoundedQuery(query.query(), allowed),
              ReadConsistency.notBefore(answered.index()),
              left);
        });
  }

  private static CompletionStage<ReadOutcome> refused(Outcome why) {
    return CompletableFuture.completedFuture(new ReadOutcome.Refused(why));
  }

  /**
   * Keeps the reservation until the response has been sent, and lets the budget drop a slow client.
   */
  private HttpResponse send(HttpResponse answer, boolean isRead) {
    HttpResponse refused = refusal;
    HttpResponse response =
        refused != null && answer.status().equals(StatusCodes.SERVICE_UNAVAILABLE)
            ? refused
            : answer;
    ContentType type = response.entity().getContentType();
    if (!(response.entity() instanceof HttpEntity.Strict whole)) {
      return response.withEntity(
          HttpEntities.create(type, watched(response.entity().getDataBytes())));
    }
    ByteString data = whole.getData();
    if (data.size() <= MemoryBudget.FREE_BYTES) {
      lease.close();
      return response;
    }
    long bytes = HeapSize.ofBytes(data.size());
    if (isRead && data.size() > REFUSABLE_BYTES && !lease.resize(bytes)) {
      lease.close();
      return limits.refusal(Resource.BUFFERS);
    }
    lease.force(bytes);
    // Each slice is copied. Otherwise it would keep the whole array in memory while a slow client
    // reads the slice.
    Source<ByteString, ?> pieces =
        Source.range(0, data.size() - 1, MemoryBudget.FREE_BYTES)
            .map(from -> data.slice(from, from + MemoryBudget.FREE_BYTES).compact());
    return response.withEntity(HttpEntities.create(type, data.size(), watched(pieces)));
  }

  private Source<ByteString, ?> watched(Source<ByteString, ?> pieces) {
    lease.dropWhenSlow(dropConnection);
    return pieces
        .map(piece -> {
          lease.transferred(piece.size());
          return piece;
        })
        .watchTermination((nothing, end) ->
            end.whenCompleteAsync((done, failure) -> lease.close(), Runnable::run));
  }
}
