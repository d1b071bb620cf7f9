package io.pekkoraft.server.http;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.server.json.Json;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueCommand.Put;
import io.pekkoraft.server.kv.KeyValueCommand.Puts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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

  private final List<String> notWritten = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();
  private int written;
  private long lastIndex;
  private @Nullable Outcome firstFailure;

  private record Together(int number, List<Put> puts) {}

  private record Ended(List<Put> puts, Outcome outcome) {}

  private ManyWrites() {}

  /**
   * @param maxValueBytes a command that has such a value is small enough; so are several writes
   * @param timeout after {@code startNanos} none is begun any more, and each has ended
   */
  static CompletionStage<HttpResponse> propose(
      RaftGroup group,
      IdempotencyKey once,
      List<Put> puts,
      int maxValueBytes,
      Duration timeout,
      long startNanos,
      Materializer materializer) {
    return Source.from(commands(puts, maxValueBytes))
        .mapAsyncUnordered(
            IN_FLIGHT,
            together -> {
              Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
              CompletionStage<Outcome> outcome =
                  left.isNegative() || left.isZero()
                      ? CompletableFuture.completedFuture(new Outcome.TimedOut(timeout))
                      : once.propose(
                          group, together.number(), command(together.puts()).toBytes(), left);
              return outcome.thenApply(how -> new Ended(together.puts(), how));
            })
        .runFold(new ManyWrites(), ManyWrites::add, materializer)
        .thenApplyAsync(ManyWrites::answer, Runnable::run);
  }

  private static List<Together> commands(List<Put> puts, int maxValueBytes) {
    List<Together> commands = new ArrayList<>();
    int room = 0;
    for (Put put : puts) {
      // A letter of Java has at most 3 bytes in UTF-8.
      int bytes = BYTES_BESIDE + 3 * put.key().length() + put.value().length;
      if (bytes > room) {
        commands.add(new Together(commands.size(), new ArrayList<>()));
        room = Math.min(maxValueBytes, MOST_TOGETHER_BYTES);
      }
      room -= bytes;
      commands.get(commands.size() - 1).puts().add(put);
    }
    return commands;
  }

  private static KeyValueCommand command(List<Put> puts) {
    return puts.size() == 1 ? puts.get(0) : new Puts(puts);
  }

  private ManyWrites add(Ended command) {
    if (command.outcome instanceof Outcome.Committed committed) {
      written += command.puts.size();
      lastIndex = Math.max(lastIndex, committed.index());
      return this;
    }
    List<String> keys = command.outcome instanceof Outcome.Indeterminate ? unknown : notWritten;
    command.puts.forEach(put -> keys.add(put.key()));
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
