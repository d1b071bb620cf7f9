package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.TypedOutcome;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/**
 * A single value that all processes share. Get one from {@link RaftStructures#reference}. This
 * class is thread-safe.
 *
 * <pre>{@code
 * RaftReference<String> banner = shared.reference("banner", Codec.text());
 * banner.set("Closed on Monday").thenCompose(written -> banner.get());
 * }</pre>
 *
 * @param <V> the type of the value
 */
@StableApi
@DoNotInherit
public final class RaftReference<V> {
  private final RaftMap<V> map;
  private final String name;

  RaftReference(RaftMap<V> map, String name) {
    this.map = map;
    this.name = name;
  }

  /**
   * Returns a view of this reference with a different default timeout. This object is not changed.
   */
  public RaftReference<V> withTimeout(Duration timeout) {
    return new RaftReference<>(map.withTimeout(timeout), name);
  }

  /**
   * Reads the value. The answer includes every change that was confirmed before this call.
   *
   * @return the entry, whose value is null if none is set
   */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> get() {
    return map.get(name);
  }

  /** Like {@link #get()}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> get(Duration timeout) {
    return map.get(name, timeout);
  }

  /**
   * Sets the value.
   *
   * @return the new entry
   */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> set(V value) {
    return map.put(name, value);
  }

  /**
   * Sets the value if the current one equals {@code expected}. Values are compared by their encoded
   * bytes. The current value also counts as equal if decoding and encoding it gives the bytes of
   * {@code expected}, so the value that {@link #get()} has returned is accepted. If the codec
   * writes other bytes each time, the values are compared with {@code equals}.
   *
   * @param expected the required current value, or null to require that no value is set
   * @return whether the value was set
   */
  public CompletionStage<TypedOutcome<Boolean>> compareAndSet(@Nullable V expected, V value) {
    return compareAndSet(expected, value, map.defaultTimeout());
  }

  /** Like {@link #compareAndSet(Object, Object)}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<Boolean>> compareAndSet(
      @Nullable V expected, V value, Duration timeout) {
    RaftMap.Step<V> step = map.step().put(name, value);
    return (expected == null ? step.ifAbsent(name) : step.ifValue(name, expected)).commit(timeout);
  }

  /**
   * Atomically replaces the value with the result of applying a function to it, as {@link
   * RaftMap#update(String, Function)} does for a key.
   */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> update(
      Function<@Nullable V, @Nullable V> change) {
    return map.update(name, change);
  }

  /** Like {@link #update(Function)}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> update(
      Function<@Nullable V, @Nullable V> change, Duration timeout) {
    return map.update(name, change, timeout);
  }
}
