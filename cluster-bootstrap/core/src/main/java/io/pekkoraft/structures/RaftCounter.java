package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Update;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * A 64-bit number that all processes share. It starts at 0. Get one from {@link
 * RaftStructures#counter}. This class is thread-safe.
 *
 * <pre>{@code
 * shared.counter("invoices").add(1).thenAccept(number -> System.out.println(number.answer()));
 * }</pre>
 */
@StableApi
@DoNotInherit
public final class RaftCounter {
  static final Codec<Long> DECIMAL =
      Codec.of(
          number -> Codec.text().toBytes(number.toString()),
          bytes -> Long.valueOf(Codec.text().fromBytes(bytes)));

  private final RaftStructures structures;
  private final RaftMap<Long> map;
  private final String name;

  RaftCounter(RaftStructures structures, RaftMap<Long> map, String name) {
    this.structures = structures;
    this.map = map;
    this.name = name;
  }

  /**
   * Returns a view of this counter with a different default timeout. This object is not changed.
   */
  public RaftCounter withTimeout(Duration timeout) {
    return new RaftCounter(structures, map.withTimeout(timeout), name);
  }

  /** Reads the number. The answer includes every change that was confirmed before this call. */
  public CompletionStage<TypedOutcome<Long>> get() {
    return get(map.defaultTimeout());
  }

  /** Like {@link #get()}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<Long>> get(Duration timeout) {
    return map.get(name, timeout)
        .thenApply(result -> result.map(entry -> Objects.requireNonNullElse(entry.value(), 0L)));
  }

  /**
   * Adds to the number atomically. A sum that would overflow is {@code Rejected}.
   *
   * @param delta may be negative
   * @return the new number
   */
  public CompletionStage<TypedOutcome<Long>> add(long delta) {
    return add(delta, map.defaultTimeout());
  }

  /** Like {@link #add(long)}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<Long>> add(long delta, Duration timeout) {
    Change add = new Change(Change.Kind.ADD, map.keyOf(name), new byte[0], delta, 0, false);
    return structures
        .ask(new Update(List.of(), List.of(add)), timeout)
        .thenApply(result -> RaftStructures.map(result, answer -> answer.numbers().get(0)));
  }

  /**
   * Sets the number to {@code value} if it is {@code expected}.
   *
   * @return whether the number was set
   */
  public CompletionStage<TypedOutcome<Boolean>> compareAndSet(long expected, long value) {
    return compareAndSet(expected, value, map.defaultTimeout());
  }

  /** Like {@link #compareAndSet(long, long)}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<Boolean>> compareAndSet(
      long expected, long value, Duration timeout) {
    if (expected != 0) {
      return replace(expected, value, timeout);
    }
    // An absent key also means 0, so try "if absent" and then "if 0". This order is safe because
    // other counter operations can create the key between the two steps, but never remove it.
    long deadlineNanos = structures.deadlineNanos(timeout);
    return map.step()
        .ifAbsent(name)
        .put(name, value)
        .commit(timeout)
        .thenCompose(result ->
            result instanceof TypedOutcome.Answered<Boolean> done && !done.answer()
                ? replace(0, value, structures.until(deadlineNanos))
                : CompletableFuture.completedFuture(result));
  }

  private CompletionStage<TypedOutcome<Boolean>> replace(
      long expected, long value, Duration timeout) {
    return map.step().ifValue(name, expected).put(name, value).commit(timeout);
  }
}
