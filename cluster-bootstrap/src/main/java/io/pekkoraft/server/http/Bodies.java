package io.pekkoraft.server.http;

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
import org.apache.pekko.stream.javadsl.Sink;

/** Reads what comes with requests into memory. */
final class Bodies {
  /**
   * Pekko's stages are Scala's: unless told where to go on they do so in the common pool, which on
   * a machine with two processors starts a thread for each step.
   */
  private static final Executor AT_ONCE = Runnable::run;

  private final Materializer materializer;
  private final Duration timeout;
  private final HeapRoom room;

  /**
   * @param timeout a body has arrived by then, or is not waited for
   */
  Bodies(Materializer materializer, Duration timeout, HeapRoom room) {
    this.materializer = materializer;
    this.timeout = timeout;
    this.room = room;
  }

  /**
   * Hands a body on when it is there; answers the request itself if it does not come, or there is
   * no room for it until the request is answered.
   *
   * @param tooLarge what is said of one that has more than {@code maxBytes}
   */
  CompletionStage<HttpResponse> read(
      HttpRequest request,
      int maxBytes,
      String tooLarge,
      Function<byte[], CompletionStage<HttpResponse>> then) {
    long bytes = request.entity().getContentLengthOption().orElse(maxBytes);
    if (bytes > maxBytes) {
      return refused(request, Problem.tooLarge(tooLarge));
    }
    HeapRoom.Held held = room.isFull() ? null : room.hold(bytes);
    if (held == null) {
      return refused(request, Problem.overloaded());
    }
    return read(request.entity().withSizeLimit(maxBytes), tooLarge, then)
        .whenComplete((answer, failure) -> held.giveBack());
  }

  private CompletionStage<HttpResponse> read(
      HttpEntity entity, String tooLarge, Function<byte[], CompletionStage<HttpResponse>> then) {
    if (entity instanceof HttpEntity.Strict arrived) {
      return then.apply(arrived.getData().toArray());
    }
    return entity
        .toStrict(timeout.toMillis(), Long.MAX_VALUE, materializer)
        .handleAsync(
            (arrived, failure) ->
                failure == null
                    ? then.apply(arrived.getData().toArray())
                    : CompletableFuture.completedFuture(notRead(failure, tooLarge)),
            AT_ONCE)
        .thenComposeAsync(answer -> answer, AT_ONCE);
  }

  /**
   * Answers when all of the body has come, though nobody wants it: many clients look for an answer
   * only then, and would find their connection closed. Who asks before sending it is told at once.
   */
  private CompletionStage<HttpResponse> refused(HttpRequest request, HttpResponse refusal) {
    if (request.getHeader("Expect").isPresent()) {
      return CompletableFuture.completedFuture(refusal);
    }
    return request
        .entity()
        .withoutSizeLimit()
        .getDataBytes()
        .takeWithin(timeout)
        .runWith(Sink.ignore(), materializer)
        .handleAsync((done, gone) -> refusal, AT_ONCE);
  }

  private static HttpResponse notRead(Throwable failure, String tooLarge) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof EntityStreamSizeException) {
      return Problem.tooLarge(tooLarge);
    }
    if (cause instanceof TimeoutException) {
      return Problem.bodyTimedOut();
    }
    if (cause instanceof EntityStreamException) {
      return Problem.malformed("the request ended before its body did"); // its client has gone
    }
    throw new CompletionException(cause);
  }
}
