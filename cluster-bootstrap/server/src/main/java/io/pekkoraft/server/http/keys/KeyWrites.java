package io.pekkoraft.server.http.keys;

import static io.pekkoraft.server.http.request.Answers.index;
import static io.pekkoraft.server.http.request.Answers.notStarted;
import static io.pekkoraft.server.http.request.Answers.now;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.Bodies;
import io.pekkoraft.server.http.request.CatchUpCheck;
import io.pekkoraft.server.http.request.IdempotencyKey;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.request.WaitingRequests;
import io.pekkoraft.server.http.request.WriteAdmission;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.json.RequestJson;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueCommand.Write;
import io.pekkoraft.server.kv.PrefixDeletion;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.stream.Materializer;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code PUT} and {@code DELETE /kv/KEY}, {@code POST /kv} with one write per line (see
 * {@link WriteLines}), and deletions by prefix. The header {@code Raft-Index} gives the write's log
 * index.
 *
 * <p>The keys under {@code /kv} have no {@code ETag}, because that would require storing a revision
 * for each key, in memory and in snapshots. Only the keys under {@code /map} support conditional
 * writes.
 */
public final class KeyWrites {
  private final ServedNode node;
  private final Materializer materializer;
  private final int maxValueBytes;
  private final Duration timeout;
  private final Bodies bodies;
  private final WaitingRequests waiting;
  private final CatchUpCheck catchUp = new CatchUpCheck();

  public KeyWrites(
      ServedNode node,
      Materializer materializer,
      int maxValueBytes,
      Duration timeout,
      Bodies bodies,
      WaitingRequests waiting) {
    this.node = node;
    this.materializer = materializer;
    this.maxValueBytes = maxValueBytes;
    this.timeout = timeout;
    this.bodies = bodies;
    this.waiting = waiting;
  }

  public CompletionStage<HttpResponse> delete(String key, IdempotencyKey once) {
    return propose(new KeyValueCommand.Delete(key), once, timeout);
  }

  /**
   * @param map the name of a map; null for the keys of {@code /kv}
   */
  public CompletionStage<HttpResponse> deletePrefix(
      @Nullable String map, HttpRequest request, IdempotencyKey once) {
    String prefix;
    try {
      prefix = PrefixDeletes.prefix(request);
    } catch (IllegalArgumentException malformed) {
      return now(Problem.malformed(String.valueOf(malformed.getMessage())));
    }
    if (map != null && map.isEmpty()) {
      return now(Problem.malformed("at /map/MAP, MAP must not be empty"));
    }
    RaftGroup group = node.group();
    if (group == null) {
      return now(notStarted(node));
    }
    if (!WriteAdmission.admitsKey(node.limits(), once, true)) {
      return now(node.limits().refusal(Usage.Resource.IDEMPOTENCY_KEYS));
    }
    PrefixDeletion deletion =
        new PrefixDeletion(map != null, map == null ? prefix : map + "/" + prefix);
    return waiting.await(
        () -> PrefixDeletes.delete(node.limits().state(), group, once, deletion, timeout));
  }

  /** Writes one key. The time spent receiving the body counts towards the request timeout. */
  public CompletionStage<HttpResponse> put(String key, HttpRequest request, IdempotencyKey once) {
    long startNanos = System.nanoTime();
    return bodies.read(
        request,
        maxValueBytes,
        valueLimit(),
        value ->
            propose(
                new KeyValueCommand.Put(key, value),
                once,
                timeout.minusNanos(System.nanoTime() - startNanos)));
  }

  /** Writes a batch. Nothing is written if any line is malformed. */
  public CompletionStage<HttpResponse> putMany(HttpRequest request, IdempotencyKey once) {
    long startNanos = System.nanoTime();
    return bodies.readLarge(
        request,
        Bodies.MAX_BYTES,
        "a body may have at most " + Bodies.MAX_BYTES + " bytes: send it in parts",
        body -> {
          RaftGroup group = node.group();
          if (group == null) {
            return now(notStarted(node));
          }
          HttpResponse noRoom =
              RequestMemory.of(request)
                  .reserve((long) Bodies.COPIES * body.size() + WriteLines.overheadBytes(body));
          if (noRoom != null) {
            return now(noRoom);
          }
          List<Write> writes;
          try {
            writes = WriteLines.parse(body);
          } catch (RequestJson.TooLongException tooLong) {
            return now(Problem.tooLarge(valueLimit()));
          } catch (IllegalArgumentException malformed) {
            return now(Problem.malformed(String.valueOf(malformed.getMessage())));
          }
          HttpResponse refusal = refusal(writes);
          return refusal != null
              ? now(refusal)
              : ifThereIsRoom(
                  group,
                  writes,
                  body.size(),
                  once,
                  timeout.minusNanos(System.nanoTime() - startNanos),
                  left ->
                      ManyWrites.propose(
                          group, once, writes, maxValueBytes, timeout, startNanos, materializer));
        });
  }

  /** Returns an error response, or null if all writes are valid. */
  private @Nullable HttpResponse refusal(List<Write> writes) {
    for (Write write : writes) {
      if (write instanceof KeyValueCommand.Put put && put.value().length > maxValueBytes) {
        return Problem.tooLarge(valueLimit() + "; the value of " + put.key() + " is larger");
      }
      if (write instanceof KeyValueCommand.Delete && !node.limits().state().deletesMany()) {
        return PrefixDeletes.needsUpgrade();
      }
    }
    return null;
  }

  private CompletionStage<HttpResponse> ifThereIsRoom(
      RaftGroup group,
      List<Write> writes,
      long bytes,
      IdempotencyKey once,
      Duration remaining,
      Function<Duration, CompletionStage<HttpResponse>> proposal) {
    if (remaining.isNegative() || remaining.isZero()) {
      return now(Problem.bodyTimedOut());
    }
    Function<Duration, CompletionStage<HttpResponse>> admission =
        left -> {
          HttpResponse refusal = noRoom(writes, once);
          return refusal != null ? now(refusal) : proposal.apply(left);
        };
    return waiting.await(() ->
        WriteAdmission.onlyFrees(writes)
            ? admission.apply(remaining)
            : catchUp.whenRecent(group, bytes, writes.size(), remaining, admission, Problem::of));
  }

  /**
   * Returns an error response, or null if there is room for the writes. A retried request needs no
   * room if all of its writes have already been applied.
   */
  private @Nullable HttpResponse noRoom(List<Write> writes, IdempotencyKey once) {
    NodeLimits limits = node.limits();
    if (!WriteAdmission.admitsKey(limits, once, WriteAdmission.onlyFrees(writes))) {
      return limits.refusal(Usage.Resource.IDEMPOTENCY_KEYS);
    }
    return WriteAdmission.admits(limits, writes)
            || once.isAnswered(limits.state(), ManyWrites.parts(writes, maxValueBytes))
        ? null
        : limits.refusal(Usage.Resource.STORE);
  }

  public String valueLimit() {
    String limit = "a value may have at most " + maxValueBytes + " bytes";
    return maxValueBytes == KeyValueCommand.MAX_VALUE_BYTES
        ? limit
        : limit
            + " here; raise pekko-raft.node.max-value-bytes and pekko-raft.max-command-bytes on"
            + " all members to allow up to "
            + KeyValueCommand.MAX_VALUE_BYTES;
  }

  private CompletionStage<HttpResponse> propose(
      Write command, IdempotencyKey once, Duration remaining) {
    RaftGroup group = node.group();
    if (group == null) {
      return now(notStarted(node));
    }
    byte[] bytes;
    try {
      bytes = command.toBytes();
    } catch (IllegalArgumentException malformed) {
      return now(Problem.malformed(String.valueOf(malformed.getMessage())));
    }
    return ifThereIsRoom(
        group,
        List.of(command),
        bytes.length,
        once,
        remaining,
        left ->
            once.propose(group, 0, bytes, left)
                .thenApply(outcome ->
                    outcome instanceof Outcome.Committed committed
                        ? done(committed)
                        : Problem.of(outcome)));
  }

  private static HttpResponse done(Outcome.Committed committed) {
    return HttpResponse.create()
        .withStatus(StatusCodes.NO_CONTENT)
        .addHeader(index(Answers.RAFT_INDEX, committed.index()));
  }
}
