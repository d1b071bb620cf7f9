package io.pekkoraft.server.http.request;

import io.pekkoraft.server.http.limits.MemoryBudget;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.response.ConnectionDroppedException;
import io.pekkoraft.server.http.response.Problem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Reads the bodies of requests into memory, as far as the {@link MemoryBudget} allows. */
public final class Bodies {
  /** The size limit of a body, unless its route has a lower one. */
  public static final int MAX_BYTES = 8 << 20;

  /**
   * A same-thread executor. Without an explicit executor, Pekko's Scala-backed stages run their
   * callbacks in the common pool, and on a machine with only two processors that means a new thread
   * for each callback.
   */
  private static final Executor SAME_THREAD = Runnable::run;

  /**
   * The approximate number of copies of a body in memory: raw, parsed, and encoded as a command.
   */
  public static final int COPIES = 3;

  private final Materializer materializer;
  private final Duration timeout;

  /**
   * @param timeout how long to wait for a body
   */
  public Bodies(Materializer materializer, Duration timeout) {
    this.materializer = materializer;
    this.timeout = timeout;
  }

  /**
   * Like {@link #readLarge}, but passes the body as one array. Use it only for bodies that are no
   * larger than the maximum size of a stored value.
   */
  public CompletionStage<HttpResponse> read(
      HttpRequest request,
      int maxBytes,
      String tooLarge,
      Function<byte[], CompletionStage<HttpResponse>> then) {
    return readLarge(request, maxBytes, tooLarge, body -> then.apply(body.toArrayUnsafe()));
  }

  /**
   * Reads the body, and passes it to {@code then}. Returns an error response instead if the body is
   * too large, times out, or does not fit the memory budget.
   *
   * @param tooLarge the error message for a body of more than {@code maxBytes}
   */
  public CompletionStage<HttpResponse> readLarge(
      HttpRequest request,
      int maxBytes,
      String tooLarge,
      Function<ByteString, CompletionStage<HttpResponse>> then) {
    long bytes = request.entity().getContentLengthOption().orElse(maxBytes);
    if (bytes > maxBytes) {
      return refused(request, Problem.tooLarge(tooLarge));
    }
    RequestMemory memory = RequestMemory.of(request);
    Body body = new Body(memory, (int) bytes);
    if (request.entity() instanceof HttpEntity.Strict arrived) {
      return body.add(arrived.getData()).handTo(then);
    }
    memory.awaitBody();
    return request
        .entity()
        .withSizeLimit(maxBytes)
        .getDataBytes()
        .completionTimeout(timeout)
        .runFold(body, Body::add, materializer)
        .handleAsync(
            (arrived, failure) ->
                failure == null
                    ? arrived.handTo(then)
                    : CompletableFuture.completedFuture(notRead(failure, tooLarge)),
            SAME_THREAD)
        .thenComposeAsync(answer -> answer, SAME_THREAD);
  }

  /**
   * Collects a body. Memory is reserved as the bytes arrive, so a client cannot claim memory just
   * by announcing a length. After a refusal, the rest of the body is discarded.
   *
   * <p>The bytes are kept in blocks. The G1 collector does not move large arrays, so large stored
   * values fragment the heap. A single array for a body of 8 MiB might then not fit, even if a
   * quarter of the heap is free.
   */
  private static final class Body {
    private static final int BLOCK_BYTES = 64 << 10;

    private final RequestMemory memory;
    private final int maxBytes;
    private ByteString blocks = ByteString.emptyByteString();
    private byte[] last = {};
    private int used;
    private @Nullable HttpResponse refusal;

    Body(RequestMemory memory, int maxBytes) {
      this.memory = memory;
      this.maxBytes = maxBytes;
    }

    Body add(ByteString more) {
      memory.received(more.size());
      ByteString rest = more;
      while (refusal == null && rest.nonEmpty()) {
        if (used == last.length) {
          addBlock(rest.size());
        } else {
          int copied = rest.copyToBuffer(ByteBuffer.wrap(last, used, last.length - used));
          used += copied;
          rest = rest.drop(copied);
        }
      }
      return this;
    }

    /**
     * Adds a block. Blocks get larger as more of the body arrives, but a block is never larger than
     * the rest of the body.
     */
    private void addBlock(int waitingBytes) {
      ByteString full = take();
      int size =
          Math.min(
              BLOCK_BYTES, Math.max(waitingBytes, Math.min(full.size(), maxBytes - full.size())));
      refusal = memory.reserve((long) COPIES * (full.size() + size));
      if (refusal == null) {
        blocks = full;
        last = new byte[size];
      } else {
        memory.release();
      }
    }

    /** Returns the received bytes, and clears the buffer. */
    private ByteString take() {
      ByteString all = blocks.concat(ByteString.fromArrayUnsafe(last, 0, used));
      blocks = ByteString.emptyByteString();
      last = new byte[0];
      used = 0;
      return all;
    }

    CompletionStage<HttpResponse> handTo(Function<ByteString, CompletionStage<HttpResponse>> then) {
      memory.bodyArrived();
      return refusal != null ? CompletableFuture.completedFuture(refusal) : then.apply(take());
    }
  }

  /**
   * Discards the whole body before sending the refusal. Many clients read the response only after
   * sending the body, and would otherwise see a closed connection. A client that sent {@code
   * Expect} gets the refusal at once.
   */
  CompletionStage<HttpResponse> refused(HttpRequest request, HttpResponse refusal) {
    if (request.getHeader("Expect").isPresent()) {
      return CompletableFuture.completedFuture(refusal);
    }
    return request
        .entity()
        .withoutSizeLimit()
        .getDataBytes()
        .takeWithin(timeout)
        .runWith(Sink.ignore(), materializer)
        .handleAsync((done, gone) -> refusal, SAME_THREAD);
  }

  private static HttpResponse notRead(Throwable failure, String tooLarge) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof EntityStreamSizeException) {
      return Problem.tooLarge(tooLarge);
    }
    if (cause instanceof TimeoutException) {
      return Problem.bodyTimedOut();
    }
    if (cause instanceof EntityStreamException
        || cause instanceof ConnectionDroppedException
        || cause instanceof StreamTcpException
        || cause instanceof IOException) {
      return Problem.malformed("the request ended before its body did"); // the client disconnected
    }
    throw new CompletionException(cause);
  }
}
