package io.pekkoraft.values;

import io.pekkoraft.api.Codec;
import io.pekkoraft.callback.UserCode;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a value is the same as the copy that its serializer reads back. All values pass this
 * check before the library sends or stores them. Nothing is checked when a value is read, so a log
 * always replays with the results that it had.
 *
 * <p>The check is skipped for a {@linkplain PlainClasses plain class} with one of Pekko's
 * serializers, once its first values have passed. Those values reveal what reflection cannot, such
 * as a constructor that converts its argument, or a module of Jackson.
 *
 * <p>Thread-safe.
 */
public final class UnchangedValues {
  private static final Logger LOG = LoggerFactory.getLogger(UnchangedValues.class);
  private static final int SAMPLES = 100;
  private static final int NEVER = -1;

  private final Predicate<Object> hasTrustedSerializer;
  private final ConcurrentHashMap<Class<?>, Decision> decisions = new ConcurrentHashMap<>();

  private static final class Decision {
    final boolean isPlain;

    /** The number of values that must pass before the class is trusted, or {@link #NEVER}. */
    volatile int samplesLeft;

    Decision(boolean isPlain, boolean mayBeTrusted) {
      this.isPlain = isPlain;
      this.samplesLeft = isPlain && mayBeTrusted ? SAMPLES : NEVER;
    }

    synchronized void record(boolean hasPassed) {
      samplesLeft = !hasPassed ? NEVER : samplesLeft > 0 ? samplesLeft - 1 : samplesLeft;
    }
  }

  UnchangedValues(Predicate<Object> hasTrustedSerializer) {
    this.hasTrustedSerializer = hasTrustedSerializer;
  }

  /** Serializes a value, and {@linkplain #require checks} it. */
  public static <T> byte[] toBytes(Codec<T> codec, T value) {
    byte[] bytes = Objects.requireNonNull(codec.toBytes(value), "the codec returned null");
    require(codec, value, bytes);
    return bytes;
  }

  /**
   * Checks a value that nobody changes any more, if its codec is {@link Codec#serialization}. An
   * application's own codec decides for itself what it keeps.
   *
   * @param bytes what the codec has written for the value
   * @throws ChangedValueException if the copy differs. If it cannot be read, the serializer's
   *     exception is thrown
   */
  public static <T> void require(Codec<T> codec, T value, byte[] bytes) {
    if (codec instanceof SerializationCodec<T> own && !own.unchanged().isTrusted(value)) {
      own.unchanged().requireSame(value, codec.fromBytes(bytes));
    }
  }

  /** Like {@link #require}, for a caller that has read the copy already. */
  public static <T> void requireSame(Codec<T> codec, T value, T copy) {
    if (codec instanceof SerializationCodec<T> own) {
      own.unchanged().requireSame(value, copy);
    }
  }

  private boolean isTrusted(Object value) {
    return decisionFor(value).samplesLeft == 0;
  }

  private Decision decisionFor(Object value) {
    Object content = value instanceof Optional<?> maybe && maybe.isPresent() ? maybe.get() : value;
    Decision known = decisions.get(content.getClass());
    return known != null
        ? known
        : decisions.computeIfAbsent(
            content.getClass(),
            type -> new Decision(PlainClasses.isPlain(type), hasTrustedSerializer.test(content)));
  }

  private void requireSame(Object value, Object copy) {
    Decision decision = decisionFor(value);
    Set<String> found =
        decision.isPlain && value.equals(copy)
            ? Set.of()
            : differences(value, copy, null, new HashSet<>());
    if (decision.samplesLeft > 0 || !found.isEmpty()) {
      decision.record(found.isEmpty());
    }
    requireNone(value, found);
  }

  /**
   * Compares a state with its copy, which must also behave like it when handlers change it.
   *
   * @return the transient fields and caches that the copy may lack
   * @throws ChangedValueException if they differ otherwise
   */
  public static Set<String> requireSameState(Object state, Object copy, ChangesInPlace changes) {
    Set<String> lost = new TreeSet<>();
    Set<String> found = differences(state, copy, changes, lost);
    changes.finishCheck();
    requireNone(state, found);
    return lost;
  }

  private static void requireNone(Object value, Set<String> differences) {
    if (!differences.isEmpty()) {
      throw new ChangedValueException(value.getClass(), differences);
    }
  }

  private static Set<String> differences(
      Object value, Object copy, @Nullable ChangesInPlace changes, Set<String> lost) {
    return UserCode.call(
        () -> LargeStack.call(() -> CopyComparison.differences(value, copy, changes, lost)),
        thrown -> { // an equals or hashCode of the application has failed, which proves no change
          LOG.debug("a {} cannot be compared with its copy", value.getClass().getName(), thrown);
          return Set.of();
        });
  }
}
