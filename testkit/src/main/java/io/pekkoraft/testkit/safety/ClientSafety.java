package io.pekkoraft.testkit.safety;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares the outcomes that clients received with what the group really committed and applied
 * (invariants I17, I19, I20 and I22). The caller identifies each command by a key. Several
 * proposals may share a key, because this class counts the proposals and commits of each key.
 */
public final class ClientSafety<K> {
  private static final String NO_EFFECT = "I19 what certainly failed has no effect";

  /** The outcomes of all commands with one key. */
  private static final class Tally {
    int proposed;
    int failed;
    final List<Long> committedAt = new ArrayList<>(1);

    boolean exceedsPossible() {
      return committedAt.size() > proposed - failed;
    }
  }

  private final Violations<K> violations;
  private final Map<K, Tally> tallies = new HashMap<>();

  /** The index at which each command of a session took effect. */
  private final Map<K, Long> effects = new HashMap<>();

  public ClientSafety(Violations<K> violations) {
    this.violations = violations;
  }

  private Tally tally(K command) {
    return tallies.computeIfAbsent(command, absent -> new Tally());
  }

  public void proposed(K command) {
    tally(command).proposed++;
  }

  /** Checks a committed command. Call this once per entry. */
  public void committed(K command, long index) {
    Tally tally = tally(command);
    tally.committedAt.add(index);
    if (tally.proposed == 0) {
      violations.report(command, "I19 every command was proposed", "is committed at " + index);
    } else if (tally.committedAt.size() > tally.proposed) {
      violations.report(
          command,
          "I19 a command proposed once is committed once",
          "is committed at " + tally.committedAt);
    } else if (tally.exceedsPossible()) {
      violations.report(command, NO_EFFECT, "has failed, and is committed at " + index);
    }
  }

  /** Records that a client was told that its command has failed and will never take effect. */
  public void failed(K command) {
    Tally tally = tally(command);
    tally.failed++;
    if (tally.exceedsPossible()) {
      violations.report(command, NO_EFFECT, "fails, and is committed at " + tally.committedAt);
    }
  }

  /**
   * Checks an answer that tells a client that its command is committed at an index.
   *
   * @param isResult whether the answer is what the state machine returned at that index
   */
  public void acknowledged(K command, long index, BooleanSupplier isResult) {
    List<Long> committedAt = tally(command).committedAt;
    if (!committedAt.contains(index)) {
      violations.report(
          command,
          "I17 what is acknowledged is committed",
          "is acknowledged at " + index + ", and committed at " + committedAt);
    } else if (!isResult.getAsBoolean()) {
      violations.report(
          command,
          "I17 the answer is the result",
          "is answered with a result that differs from the result at " + index);
    }
  }

  /** Checks that all members apply a session's command at one and the same index. */
  public void tookEffect(K command, long index) {
    Long first = effects.putIfAbsent(command, index);
    if (first != null && first != index) {
      violations.report(
          command,
          "I20 a command of a session takes effect once",
          "takes effect at " + first + " and at " + index);
    }
  }

  /** The index at which a command of a session {@link #tookEffect}; null if it has not. */
  public @Nullable Long effectOf(K command) {
    return effects.get(command);
  }

  /**
   * Checks that a read, answered from the state at {@code index}, includes the entry at the index
   * {@code mustSee}.
   */
  public void readAnswered(K read, long index, long mustSee) {
    if (index < mustSee) {
      violations.report(
          read, "I22 a read sees all that it must", "sees " + index + ", and must see " + mustSee);
    }
  }
}
