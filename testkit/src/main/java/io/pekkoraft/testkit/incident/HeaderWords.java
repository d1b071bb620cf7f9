package io.pekkoraft.testkit.incident;

import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.observe.FlightRecord.Message;
import io.pekkoraft.testkit.picture.MessageWords;
import io.pekkoraft.testkit.picture.Recording.Kind;
import org.jspecify.annotations.Nullable;

/** A recorded header in the words that pictures have for the whole message. */
final class HeaderWords {
  private HeaderWords() {}

  /**
   * The place of its kind in {@link MessageWords#KINDS}.
   *
   * @throws IllegalArgumentException if there is none
   */
  static int kind(Message message) {
    for (int i = 0; i < MessageWords.KINDS.size(); i++) {
      if (MessageWords.KINDS.get(i).name().equals(message.kind())) {
        return i;
      }
    }
    throw new IllegalArgumentException("no message is called " + message.kind());
  }

  /** One for each field of the kind; null for what the record does not have. */
  static @Nullable Object[] values(Kind kind, Message message) {
    return kind.fields().stream().map(field -> value(field, message)).toArray();
  }

  private static @Nullable Object value(String field, Message message) {
    boolean done = message.detail() == 1;
    return switch (field) {
      case "term" -> message.term();
      case "round", "sent by its clock, ns", "of the one sent at, ns", "request" ->
          message.number();
      case "end of log", "commit", "match", "index", "snapshot", "promised", "committed" ->
          message.kind().equals("AppendEntries") ? null : (Long) message.index();
      case "verdict" -> VoteVerdict.of((byte) message.detail()).name();
      case "success" -> done ? "has" : "lacks";
      case "done" -> done ? "yes" : "no";
      case "entries" -> entries(message);
      default -> null;
    };
  }

  private static String entries(Message append) {
    long last = append.index();
    return switch (append.detail()) {
      case 0 -> "nothing";
      case 1 -> Long.toString(last);
      default -> (last - append.detail() + 1) + "-" + last;
    };
  }
}
