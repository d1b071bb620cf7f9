package io.pekkoraft.testkit.workload;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.machine.VaryingResults;
import io.pekkoraft.replicated.ReplicatedInternals;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The serialized state or reply of one member of a replicated state, together with that member's
 * serializers. Members with different builds may write the same value differently, for example if
 * one of them knows a further field.
 */
public final class ReplicatedBytes {
  private static final int LONGEST = 400;
  private static final int BEFORE = 40;

  private final Codec<Object> codec;
  private final long hash;
  private byte @Nullable [] bytes;

  private ReplicatedBytes(Codec<Object> codec, byte[] bytes) {
    this.codec = codec;
    this.hash = hash(bytes);
    this.bytes = bytes;
  }

  /** Returns the present state, or null if it is no replicated state. */
  public static @Nullable ReplicatedBytes ofState(SimulatedState state) {
    return state instanceof ApplicationState application ? ofState(application.machine()) : null;
  }

  /** Like {@link #agreesWith}, for states. Returns false if the test compares them by a view. */
  public static boolean agree(@Nullable ReplicatedBytes one, SimulatedState other) {
    ReplicatedBytes value = other.hasView() ? null : ofState(other);
    return one != null && value != null && one.agreesWith(value);
  }

  private static @Nullable ReplicatedBytes ofState(StateMachine machine) {
    Codec<Object> codec = ReplicatedInternals.codecOf(machine);
    return codec == null
        ? null
        : new ReplicatedBytes(codec, ReplicatedInternals.serializedState(machine));
  }

  /** Returns the reply in a result, or null if the result has none, as after a refusal. */
  public static @Nullable ReplicatedBytes ofReply(Codec<Object> codec, byte[] result) {
    byte[] reply = ReplicatedInternals.replyIn(result);
    return reply == null ? null : new ReplicatedBytes(codec, reply);
  }

  /** Returns whether the members of a real group would take these results to be equal. */
  public static boolean haveSameDigest(StateMachine machine, byte[] one, byte[] other) {
    return machine instanceof VaryingResults results
        && results.digestOf(one) == results.digestOf(other);
  }

  /** Describes a result by its reply, or by the reason why it has none. */
  public static String resultInWords(Codec<Object> codec, byte[] result) {
    ReplicatedBytes reply = ofReply(codec, result);
    if (reply != null) {
      return part(reply.inWords(), 0);
    }
    return result.length == 0 ? "no result" : ReplicatedInternals.whyNoReplyIn(result);
  }

  /** Frees the bytes, and keeps their hash. */
  public void forget() {
    bytes = null;
  }

  /**
   * Returns whether each of the two members would get its own value if it read that of the other,
   * as it does when it restores the other's snapshot. A forgotten value is not read.
   */
  public boolean agreesWith(ReplicatedBytes other) {
    return readsAsOwn(other.bytes) && other.readsAsOwn(bytes);
  }

  private boolean readsAsOwn(byte @Nullable [] foreign) {
    try {
      return foreign == null || hash(codec.toBytes(codec.fromBytes(foreign))) == hash;
    } catch (Exception unreadable) { // Pekko throws checked exceptions without declaring them
      return false;
    }
  }

  /**
   * Formats two values by their {@code toString} on labelled lines. Long values are shown from
   * shortly before their first difference. If that text does not tell them apart, their bytes are
   * shown too.
   */
  public String difference(String label, String otherLabel, ReplicatedBytes other) {
    String one = inWords();
    String two = other.inWords();
    int at = Arrays.mismatch(one.toCharArray(), two.toCharArray());
    int from = Math.max(one.length(), two.length()) <= LONGEST ? 0 : Math.max(0, at - BEFORE);
    String lines =
        "\n    %s%s\n    %s%s".formatted(label, part(one, from), otherLabel, part(two, from));
    return at >= 0 || bytes == null || other.bytes == null
        ? lines
        : lines + BytesText.difference(label, bytes, otherLabel, other.bytes);
  }

  private String inWords() {
    if (bytes == null) {
      return "hash " + Long.toHexString(hash);
    }
    try {
      Object value = codec.fromBytes(bytes);
      boolean hasText = value.getClass().getMethod("toString").getDeclaringClass() != Object.class;
      return hasText ? Objects.toString(value) : "a " + value.getClass().getName();
    } catch (Exception unreadable) {
      return BytesText.of(bytes);
    }
  }

  private static String part(String text, int from) {
    int end = Math.min(text.length(), from + LONGEST);
    return (from > 0 ? "..." : "") + text.substring(from, end) + (end < text.length() ? "..." : "");
  }

  private static long hash(byte[] bytes) {
    return ChainHash.xxh64(bytes, 0, bytes.length, 0);
  }
}
