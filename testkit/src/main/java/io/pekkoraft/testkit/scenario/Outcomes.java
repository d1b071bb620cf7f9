package io.pekkoraft.testkit.scenario;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TransferOutcome;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The scenario keywords for the outcomes of requests and transfers. Most are derived from the names
 * of the API's outcome classes. If an application's state machine has answered a request, the
 * outcome is its reply, as a {@link Literal}.
 */
final class Outcomes {
  static final List<String> OF_REQUESTS =
      List.of(
          "waiting",
          "answered",
          "committed",
          "indeterminate",
          "refused",
          "no-leader",
          "not-leader",
          "overloaded",
          "rejected",
          "too-large",
          "member-failed",
          "timed-out");

  static final List<String> OF_TRANSFERS =
      List.of("waiting", "answered", "transferred", "not-leader", "refused", "aborted");

  private Outcomes() {}

  private static String word(Object outcome) {
    return outcome
        .getClass()
        .getSimpleName()
        .replaceAll("(?<=[a-z])(?=[A-Z])", "-")
        .toLowerCase(Locale.ROOT);
  }

  /** Returns whether the keyword matches the outcome. The outcome of a pending request is null. */
  static boolean is(@Nullable Object outcome, String word) {
    return switch (word) {
      case "waiting" -> outcome == null;
      case "answered" -> outcome != null;
      case "committed" -> outcome instanceof Outcome.Committed || outcome instanceof Literal;
      case "refused" ->
          outcome instanceof TransferOutcome.Refused
              || (outcome instanceof Outcome
                  && !(outcome instanceof Outcome.Committed)
                  && !(outcome instanceof Outcome.Indeterminate));
      default -> outcome != null && word(outcome).equals(word);
    };
  }

  static String ofRead(Outcome outcome) {
    return outcome instanceof Outcome.Committed answer
        ? "read up to " + answer.index()
        : text(outcome);
  }

  /** Like {@link #text}, but also shows the reply, or the reason for a rejection. */
  static String explained(@Nullable Object outcome) {
    if (outcome instanceof Literal reply) {
      return "replied " + reply;
    }
    return outcome instanceof Outcome.Rejected rejected
        ? "rejected " + Words.quote(rejected.reason())
        : text(outcome);
  }

  /**
   * Describes an outcome in a clause that begins with the subject, such as "x is still waiting".
   */
  static String clause(String subject, @Nullable Object outcome) {
    if (outcome == null) {
      return subject + " is still waiting";
    }
    return subject + (outcome instanceof Literal ? " " : " has the outcome ") + explained(outcome);
  }

  static String text(@Nullable Object outcome) {
    if (outcome == null) {
      return "waiting";
    }
    String word = word(outcome);
    if (outcome instanceof Outcome.Committed committed) {
      return word + " at " + committed.index();
    } else if (outcome instanceof TransferOutcome.Transferred transferred) {
      return word + " to " + transferred.leader() + " in term " + transferred.term();
    } else if (outcome instanceof Outcome.Indeterminate indeterminate) {
      return word + " (" + indeterminate.reason() + ")";
    } else if (outcome instanceof Outcome.NoLeader noLeader) {
      return word + " (" + noLeader.reason() + ")";
    } else if (outcome instanceof TransferOutcome.Aborted aborted) {
      return word + " (" + aborted.reason() + ")";
    } else if (outcome instanceof TransferOutcome.Refused refused) {
      return word + " (" + refused.reason() + ")";
    }
    return word;
  }
}
