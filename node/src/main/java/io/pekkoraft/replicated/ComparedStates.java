package io.pekkoraft.replicated;

import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.replicated.SerializedValues.UnserializableException;
import io.pekkoraft.values.ValueDigest;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A setup that the actor systems of one simulation share. It checks that the same command turns the
 * same replicated state into equal states on all members. Not thread-safe.
 *
 * <p>A step is identified by its state, its command and its time, and not by a log index. So the
 * check also holds if several groups run one definition, or if indexes repeat after a restore.
 */
@InternalApi
public final class ComparedStates extends Setup {
  private static final int KEPT = 64;
  private static final int SHOWN_CHARS = 200;

  private record Step(String name, int version, long state, long command, List<?> time) {}

  /** The serialized state after each recent step, from the first member that took the step. */
  private final Map<Step, byte[]> firsts = new LinkedHashMap<>();

  /** The newest step, until a second member has taken it. */
  private @Nullable Step uncompared;

  /** Returns whether only one member has applied the newest command. */
  public boolean awaitsComparison() {
    return uncompared != null;
  }

  /**
   * Notes the state before a command, and returns the check of the state after it.
   *
   * @param command the serialized value
   */
  Consumer<Object> before(
      String name,
      int version,
      byte[] command,
      @Nullable HandlerContext context,
      Object state,
      SerializedValues values) {
    byte[] before = write(state, values);
    if (before == null) {
      return after -> {};
    }
    List<?> time = context == null ? List.of() : List.of(context.now(), context.token());
    Step step = new Step(name, version, hash(before), hash(command), time);
    return after -> compare(step, command, after, values);
  }

  private void compare(Step step, byte[] command, Object state, SerializedValues values) {
    byte[] bytes = write(state, values);
    byte[] first = bytes == null ? null : firsts.putIfAbsent(step, bytes);
    if (bytes == null || first == null) {
      uncompared = bytes == null ? null : step;
      if (firsts.size() > KEPT) {
        firsts.remove(firsts.keySet().iterator().next());
      }
      return;
    }
    uncompared = step.equals(uncompared) ? null : uncompared;
    if (!areEqual(first, bytes, values)) {
      ApplicationErrors.report(
          "a handler of '%s' is not deterministic".formatted(step.name()),
          new IllegalStateException(
              "%s has led to different states:\n%s\n%s"
                  .formatted(shown(command, values), shown(first, values), shown(bytes, values))));
    }
  }

  /** Compares the values, because a serializer may write equal states with different bytes. */
  private static boolean areEqual(byte[] one, byte[] other, SerializedValues values) {
    if (Arrays.equals(one, other)) {
      return true;
    }
    try {
      return ValueDigest.of(values.read("the state", one))
          == ValueDigest.of(values.read("the state", other));
    } catch (UnserializableException reportedByRoundTripCheck) {
      return true;
    }
  }

  private static byte @Nullable [] write(Object state, SerializedValues values) {
    try {
      return values.write("the state", state);
    } catch (UnserializableException reportedByRoundTripCheck) {
      return null;
    }
  }

  private static String shown(byte[] value, SerializedValues values) {
    String text = values.read("the value", value).toString();
    return text.length() > SHOWN_CHARS ? text.substring(0, SHOWN_CHARS) + "..." : text;
  }

  private static long hash(byte[] bytes) {
    return ChainHash.xxh64(bytes, 0, bytes.length, 0);
  }
}
