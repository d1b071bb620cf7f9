package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.machine.AgendaChange;
import io.pekkoraft.machine.AgendaChange.CancelTimer;
import io.pekkoraft.machine.AgendaChange.RequestEffect;
import io.pekkoraft.machine.AgendaChange.StartTimer;
import io.pekkoraft.machine.AgendaChange.StartTimerAt;
import java.util.function.Function;

/**
 * An effect that a handler has requested, or an event of a timer.
 *
 * @param line says what has happened, with the timer's name and time. It is compared as it is
 * @param value the effect or the timer's command, or {@link RecordedValue#NONE}
 */
record Request(String line, RecordedValue value) {
  private static final String EFFECT = "effect";
  private static final String EARLIER = "earlier: ";

  /** Matches every {@link #line}. */
  static final String LINE = "(?:" + EARLIER + ")?(?:" + EFFECT + "|timer \".*)";

  static Request of(AgendaChange change, Function<byte[], RecordedValue> value) {
    return switch (change) {
      case StartTimer start ->
          ofTimer(start.name(), "is due after " + start.after(), value.apply(start.command()));
      case StartTimerAt start ->
          ofTimer(start.name(), "is due at " + start.time(), value.apply(start.command()));
      case CancelTimer cancel -> ofTimer(cancel.name(), "is cancelled", RecordedValue.NONE);
      case RequestEffect request -> new Request(EFFECT, value.apply(request.effect()));
    };
  }

  static Request firing(String timer) {
    return ofTimer(timer, "fires", RecordedValue.NONE);
  }

  private static Request ofTimer(String name, String event, RecordedValue command) {
    String escaped = ValueLines.oneLine(name.replace("\\", "\\\\"));
    return new Request("timer \"%s\" %s".formatted(escaped, event), command);
  }

  /** Marks this as the work of a timer that has fired between the last example and this one. */
  Request earlier() {
    return new Request(EARLIER + line, value);
  }

  boolean isEffect() {
    return line.equals(EFFECT) || line.equals(EARLIER + EFFECT);
  }

  boolean hasValue() {
    return !value.equals(RecordedValue.NONE);
  }
}
