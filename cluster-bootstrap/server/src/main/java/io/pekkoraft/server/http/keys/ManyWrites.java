package io.pekkoraft.server.http.keys;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.IdempotencyKey;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.json.Json;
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
 * The writes of one request. As many as fit travel as one command, which takes half the processor
 * time of a command for each; the answer says how each write ended.
 */
final class ManyWrites {
  /** So many commands wait for a majority at a time: those of other requests need room too. */
  private static final int IN_FLIGHT = 8;

  /** Larger commands cost no less for each write, and let others wait. */
  private static final int MOST_TOGETHER_BYTES = 60 << 10;

  /** Lengths of a key and a value, as {@link Puts} has them. */
  private static final int BYTES_BESIDE = 6;

  /** The part that writes nothing, and ties an idempotency key to all the others. */
  private static final int DIGEST_PART = -1;

  private final List<String> notWritten = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();
  private int written;
  private long lastIndex;
  private @Nullable Outcome firstFailure;

  private record Together(int number, List<Write> writes) {}

  private record Ended(List<Write> writes, Outcome outcome) {}

  private ManyWrites() {}

  /**
   * @param maxValueBytes a command that has such a value is small enough; so are several writes
   * @param timeout after {@code startNanos} none is begun any more, and each has ended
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
    Function<Together, CompletionStage<Ended>> write =
        together ->
            propose
                .apply(together.number(), command(together.writes()))
                .thenApply(how -> new Ended(together.writes(), how));
    List<Together> commands = commands(writes, maxValueBytes);
    if (!once.isGiven() || commands.size() < 2) {
      return new ManyWrites().run(commands, write, materializer);
    }
    // Each part has a key of its own, so a reused key has to be noticed before most are written: by
    // a digest of all parts if it was used for a batch, and by the first part otherwise.
    String digest =
        IdempotencyKey.digest(commands.stream().map(part -> command(part.writes()).toBytes()));
    return propose
        .apply(DIGEST_PART, new KeyValueCommand.Get(digest))
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.Committed
                    ? write.apply(commands.get(0))
                    : CompletableFuture.completedFuture(new Ended(List.of(), outcome)))
        .thenCompose(
            first ->
                first.outcome() instanceof Outcome.Committed
                    ? new ManyWrites()
                        .add(first)
                        .run(commands.subList(1, commands.size()), write, materializer)
                    : Answers.now(Problem.of(first.outcome())));
  }

  private CompletionStage<HttpResponse> run(
      List<Together> commands,
      Function<Together, CompletionStage<Ended>> write,
      Materializer materializer) {
    return Source.from(commands)
        .mapAsyncUnordered(IN_FLIGHT, write::apply)
        .runFold(this, ManyWrites::add, materializer)
        .thenApplyAsync(ManyWrites::answer, Runnable::run);
  }

  /** The number of commands that carry these writes. */
  static int parts(List<Write> writes, int maxValueBytes) {
    return commands(writes, maxValueBytes).size();
  }

  /** Deletions come first, because they make room. No key occurs twice, so the order is free. */
  private static List<Together> commands(List<Write> writes, int maxValueBytes) {
    List<Together> commands = new ArrayList<>();
    for (Class<? extends Write> kind : List.of(Delete.class, Put.class)) {
      int room = 0;
      for (Write write : writes) {
        if (!kind.isInstance(write)) {
          continue;
        }
        // A letter of Java has at most 3 bytes in UTF-8.
        int bytes =
            BYTES_BESIDE
                + 3 * write.key().length()
                + (write instanceof Put put ? put.value().length : 0);
        if (bytes > room) {
          commands.add(new Together(commands.size(), new ArrayList<>()));
          room = Math.min(maxValueBytes, MOST_TOGETHER_BYTES);
        }
        room -= bytes;
        commands.get(commands.size() - 1).writes().add(write);
      }
    }
    return commands;
  }

  /**
   * @param writes all of one kind
   */
  private static KeyValueCommand command(List<Write> writes) {
    if (writes.size() == 1) {
      return writes.get(0);
    }
    return writes.get(0) instanceof Put
        ? new Puts(writes.stream().map(Put.class::cast).toList())
        : new KeyValueCommand.Deletes(writes.stream().map(Write::key).toList());
  }

  private ManyWrites add(Ended command) {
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
