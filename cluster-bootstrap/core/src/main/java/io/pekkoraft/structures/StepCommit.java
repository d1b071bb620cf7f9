package io.pekkoraft.structures;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Command.Condition;
import io.pekkoraft.structures.Command.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Commits a step of a map, and compares the values in its conditions as the codec reads them.
 *
 * <p>The group has no codec, so it compares bytes. But one value can have several encodings: a set
 * comes back from JSON in another order, and a class gains a field. If a step fails only for that
 * reason, this class sends it again with the stored bytes in its conditions. The group still makes
 * the deciding comparison, so the step stays atomic.
 */
final class StepCommit<V> {
  private final RaftStructures structures;
  private final Codec<V> codec;
  private final Update step;
  private final long deadlineNanos;

  private StepCommit(RaftStructures structures, Codec<V> codec, Update step, long deadlineNanos) {
    this.structures = structures;
    this.codec = codec;
    this.step = step;
    this.deadlineNanos = deadlineNanos;
  }

  /** Returns whether the conditions held and the changes were made. */
  static <V> CompletionStage<TypedOutcome<Boolean>> of(
      RaftStructures structures, Codec<V> codec, Update step, Duration timeout) {
    return new StepCommit<>(structures, codec, step, structures.deadlineNanos(timeout))
        .send(step.conditions(), timeout);
  }

  private CompletionStage<TypedOutcome<Boolean>> send(List<Condition> sent, Duration timeout) {
    return structures
        .ask(new Update(sent, step.changes()), timeout)
        .thenCompose(result -> {
          TypedOutcome<Boolean> outcome = result.map(answer -> answer.status() == Status.DONE);
          if (!result.isAnswered() || outcome.answer()) {
            return completedFuture(outcome);
          }
          return withStoredBytes(sent, result.answer().items())
              .thenCompose(next ->
                  differ(sent, next)
                      ? send(next, structures.until(deadlineNanos))
                      : completedFuture(outcome));
        });
  }

  /**
   * Returns the conditions with the stored bytes of each expected value. The list is empty if a key
   * has another value or cannot be read.
   */
  private CompletionStage<List<Condition>> withStoredBytes(
      List<Condition> sent, List<Item> tested) {
    CompletionStage<List<Condition>> stage = completedFuture(new ArrayList<>(sent));
    for (int i = 0; i < sent.size(); i++) {
      int at = i;
      if (sent.get(at).test() == Condition.Test.VALUE) {
        stage =
            stage.thenCompose(next ->
                next.isEmpty()
                    ? completedFuture(next)
                    : withValue(tested.get(at)).thenApply(item -> replace(next, at, item)));
      }
    }
    return stage;
  }

  /** Reads the value if the answer has left it out, as it does for several conditions. */
  private CompletionStage<Item> withValue(Item tested) {
    if (tested.value() != null || tested.revision() == 0) {
      return completedFuture(tested);
    }
    return structures
        .ask(new Query(Query.Kind.ENTRY, tested.key(), "", 0), structures.until(deadlineNanos))
        .thenApply(read -> read.isAnswered() ? read.answer().items().get(0) : tested);
  }

  private List<Condition> replace(List<Condition> conditions, int at, Item item) {
    byte[] stored = item.value();
    if (stored == null || !isSameValue(stored, step.conditions().get(at).value())) {
      return List.of();
    }
    conditions.set(at, new Condition(item.key(), Condition.Test.VALUE, 0, stored));
    return conditions;
  }

  private static boolean differ(List<Condition> sent, List<Condition> next) {
    return IntStream.range(0, next.size())
        .anyMatch(at -> !Arrays.equals(sent.get(at).value(), next.get(at).value()));
  }

  /**
   * Compares encodings, because {@code equals} may ignore fields or be missing. It uses {@code
   * equals} only for a codec that writes other bytes each time, such as one that encrypts.
   */
  private boolean isSameValue(byte[] stored, byte[] expected) {
    return Arrays.equals(stored, expected)
        || UserCode.call(
            () -> {
              V value = codec.fromBytes(stored);
              byte[] again = codec.toBytes(value);
              return Arrays.equals(again, expected)
                  || (!Arrays.equals(again, codec.toBytes(value))
                      && Objects.deepEquals(value, codec.fromBytes(expected)));
            },
            unreadable -> false);
  }
}
