package io.pekkoraft.api;

import io.pekkoraft.callback.UserCode;
import java.util.Arrays;

/**
 * The encoding of a {@link TypedStateMachine}'s results: a status byte, followed by the answer if
 * there is one. A result must be equal on all members, so it does not include the exception when a
 * codec fails. The encoding must never change, because snapshots hold results, and clients of
 * earlier releases read them.
 */
final class TypedAnswers {
  static final byte[] UNREADABLE = {1};
  static final byte[] UNWRITABLE = {2};
  private static final byte ANSWERED = 0;

  private static final byte WITHHELD = 3;

  private TypedAnswers() {}

  /**
   * Replaces an answer that would arrive changed. Another member may hold an equal answer in
   * classes that survive the serializer, so the result keeps its size, which limits the sessions.
   */
  static byte[] withheld(byte[] answer) {
    byte[] result = new byte[answer.length + 1];
    result[0] = WITHHELD;
    return result;
  }

  static byte[] of(byte[] answer) {
    byte[] marked = new byte[answer.length + 1];
    marked[0] = ANSWERED;
    System.arraycopy(answer, 0, marked, 1, answer.length);
    return marked;
  }

  static <A> TypedOutcome<A> read(Outcome.Committed done, Codec<A> answers) {
    byte[] result = done.result();
    if (result.length > 0 && result[0] == ANSWERED) {
      try {
        return new TypedOutcome.Answered<>(
            done.index(), answers.fromBytes(Arrays.copyOfRange(result, 1, result.length)));
      } catch (Throwable e) {
        UserCode.rethrowIfFatal(e);
        return appliedWithoutAnswer(done.index(), "its answer cannot be read: " + e);
      }
    }
    if (result.length > 0 && result[0] == WITHHELD) {
      return appliedWithoutAnswer(
          done.index(),
          "the serializer would change its answer; the members' logs name the field and the"
              + " remedy");
    }
    if (Arrays.equals(result, UNREADABLE)) {
      return new TypedOutcome.Unanswered<>(
          new Outcome.Indeterminate(
              "the state machine cannot read the command at index "
                  + done.index()
                  + "; the members' logs say why. The command stays in the log, and a member with a"
                  + " newer codec applies it. Upgrade all members before you send such commands"));
    }
    return appliedWithoutAnswer(
        done.index(),
        Arrays.equals(result, UNWRITABLE)
            ? "the state machine cannot write its answer; the members' logs say why"
            : "its answer is not that of a TypedStateMachine");
  }

  private static <A> TypedOutcome<A> appliedWithoutAnswer(long index, String why) {
    return new TypedOutcome.Unanswered<>(
        new Outcome.Indeterminate("the command is done, at index " + index + ", but " + why));
  }
}
