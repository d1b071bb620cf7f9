package io.pekkoraft.server.http.keys;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.IdempotencyKey;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueCommand.Delete;
import io.pekkoraft.server.kv.KeyValueCommand.Put;
import io.pekkoraft.server.kv.KeyValueCommand.Puts;
import io.pekkoraft.server.kv.KeyValueCommand.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the writes of one {@code POST /kv}. They are packed into batch commands, which takes
 * half the CPU time of one command per write. The response reports the outcome of each write.
 */
final class ManyWrites {
  /**
   * The maximum number of pending commands per request. The limit leaves room for other requests.
   */
  private static final int IN_FLIGHT = 8;

  /**
   * The size limit of a batch. Larger batches are no cheaper per write, and delay other requests.
   */
  private static final int MAX_BATCH_BYTES = 60 << 10;

  /** The combined size of the two length fields, for the key and the value, in {@link Puts}. */
  private static final int LENGTH_FIELD_BYTES = 6;

  /**
   * The part number of the digest command. (Part numbers tell the commands of one request apart.)
   * The digest command writes nothing. It binds the idempotency key to a digest of the whole
   * request.
   */
  private static final int DIGEST_PART = -1;

  private final List<String> notWritten = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();
  private int written;
  private long lastIndex;
  private @Nullable Outcome firstFailure;

  private record Batch(int number, List<Write> writes) {}

  private record BatchResult(List<Write> writes, Outcome outcome) {}

  private ManyWrites() {}

  /**
   * @param maxValueBytes the largest allowed value, which also limits the size of a batch
   * @param timeout the time for all commands together, measured from {@code startNanos}
   */
  static CompletionStage<HttpResponse> propose(
      RaftGroup group,
      IdempotencyKey once,
      List<Write> writes,
      int maxValueBytes,
      Duration timeout,
      long startNanos,
      Materializer materializer) {
    BiFunction<Integer, KeyValueCommand, CompletionStage<Outcome>> propose =
        (part, command) -> {
          Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
          return left.isNegative() || left.isZero()
              ? CompletableFuture.completedFuture(new Outcome.TimedOut(timeout))
              : once.propose(group, part, command.toBytes(), left);
        };
    Function<Batch, CompletionStage<BatchResult>> write =
        batch ->
            propose
                .apply(batch.number(), command(batch.writes()))
                .thenApply(how -> new BatchResult(batch.writes(), how));
    List<Batch> commands = commands(writes, maxValueBytes);
    if (!once.isGiven() || commands.size() < 2) {
      return new ManyWrites().run(commands, write, materializer);
    }
    // Each batch gets its own idempotency key, derived from the client's key. The digest command
    // and the first batch are proposed before the other batches, to check that the client has not
    // used its key for a different request. If an earlier request with this key had several
    // batches, its digest differs, so the digest command is rejected. If it had only one command,
    // that command had the same key as the first batch, so the first batch is rejected.
    String digest =
        IdempotencyKey.digest(commands.stream().map(part -> command(part.writes()).toBytes()));
    return propose
        .apply(DIGEST_PART, new KeyValueCommand.Get(digest))
        .thenCompose(outcome ->
            outcome instanceof Outcome.Committed
                ? write.apply(commands.get(0))
                : CompletableFuture.completedFuture(new BatchResult(List.of(), outcome)))
        .thenCompose(first ->
            first.outcome() instanceof Outcome.Committed
                ? new ManyWrites()
                    .add(first)
                    .run(commands.subList(1, commands.size()), write, materializer)
                : Answers.now(Problem.of(first.outcome())));
  }

  private CompletionStage<HttpResponse> run(
      List<Batch> commands,
      Function<Batch, CompletionStage<BatchResult>> write,
      Materializer materializer) {
    return Source.from(commands)
        .mapAsyncUnordered(IN_FLIGHT, write::apply)
        .runFold(this, ManyWrites::add, materializer)
        .thenApplyAsync(ManyWrites::answer, Runnable::run);
  }

  /** Returns the number of commands that carry these writes. */
  static int parts(List<Write> writes, int maxValueBytes) {
    return commands(writes, maxValueBytes).size();
  }

  /**
   * Splits the writes into batches. Deletions come first, because they make room. Reordering is
   * safe, since no key occurs twice.
   */
  private static List<Batch> commands(List<Write> writes, int maxValueBytes) {
    List<Batch> commands = new ArrayList<>();
    for (Class<? extends Write> kind : List.of(Delete.class, Put.class)) {
      int room = 0;
      for (Write write : writes) {
        if (!kind.isInstance(write)) {
          continue;
        }
        // A Java char takes at most 3 bytes in UTF-8.
        int bytes =
            LENGTH_FIELD_BYTES
                + 3 * write.key().length()
                + (write instanceof Put put ? put.value().length : 0);
        if (bytes > room) {
          commands.add(new Batch(commands.size(), new ArrayList<>()));
          room = Math.min(maxValueBytes, MAX_BATCH_BYTES);
        }
        room -= bytes;
        commands.get(commands.size() - 1).writes().add(write);
      }
    }
    return commands;
  }

  /**
   * @param writes either only puts or only deletes
   */
  private static KeyValueCommand command(List<Write> writes) {
    if (writes.size() == 1) {
      return writes.get(0);
    }
    return writes.get(0) instanceof Put
        ? new Puts(writes.stream().map(Put.class::cast).toList())
        : new KeyValueCommand.Deletes(writes.stream().map(Write::key).toList());
  }

  private ManyWrites add(BatchResult command) {
    if (command.outcome instanceof Outcome.Committed committed) {
      written += command.writes.size();
      lastIndex = Math.max(lastIndex, committed.index());
      return this;
    }
    List<String> keys = command.outcome instanceof Outcome.Indeterminate ? unknown : notWritten;
    command.writes.forEach(write -> keys.add(write.key()));
    if (firstFailure == null) {
      firstFailure = command.outcome;
    }
    return this;
  }

  private HttpResponse answer() {
    HttpResponse answer;
    if (firstFailure == null) {
      answer = Answers.json(Json.render(Map.of("written", written)));
    } else if (written == 0 && unknown.isEmpty()) {
      return Problem.of(firstFailure);
    } else {
      answer = Problem.ofMany(firstFailure, written, notWritten, unknown);
    }
    return answer.addHeader(Answers.index(Answers.RAFT_INDEX, lastIndex));
  }
}
