package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.testkit.compatibility.RecordedRun.Step;
import io.pekkoraft.testkit.compatibility.RecordingLines.DamagedException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes or reads one run of a recording. Only the lines of {@link Request}s and the bytes are read
 * again. The other lines are for people.
 */
final class RunText {
  private static final int WIDTH = 100;
  private static final String CONTINUED = "      ";
  private static final String BYTES = "    bytes ";
  private static final String REQUEST = "    (" + Request.LINE + ")";
  private static final Pattern VALUE = Pattern.compile("\\[([^]]*)]");

  private final ByteDelta commands = new ByteDelta();
  private final ByteDelta replies = new ByteDelta();
  private final ByteDelta states = new ByteDelta();
  private final ByteDelta requested = new ByteDelta();

  /**
   * @param start the word for the state before the first command
   */
  void write(List<String> lines, String start, RecordedRun run, ValueLines texts) {
    wrap(lines, "  " + start + " ", texts.text(run.empty()));
    wrap(lines, BYTES, "[" + states.write(run.empty()) + "]");
    RecordedValue state = run.empty();
    for (Step step : run.steps()) {
      wrap(lines, "  command ", texts.text(step.command()));
      StringBuilder bytes =
          new StringBuilder(
              "[%s] [%s] [%s]"
                  .formatted(
                      commands.write(step.command()),
                      replies.write(step.reply()),
                      states.write(step.state())));
      for (Request request : step.requests()) {
        lines.add("    " + request.line());
        if (request.hasValue()) {
          wrap(lines, CONTINUED, texts.text(request.value()));
        }
        bytes.append(request.hasValue() ? " [" + requested.write(request.value()) + "]" : " []");
      }
      wrap(lines, "    reply ", texts.text(step.reply()));
      texts.changes(state, step.state()).forEach(change -> wrap(lines, "    state ", change));
      wrap(lines, BYTES, bytes + " " + step.digest());
      state = step.state();
    }
  }

  /** Breaks a long text, if possible after a comma or at a space. */
  private static void wrap(List<String> lines, String label, String text) {
    String whole = ValueLines.oneLine(text).strip();
    String start = label;
    int from = 0;
    while (start.length() + whole.length() - from > WIDTH) {
      String room = whole.substring(from, from + WIDTH - start.length());
      int cut = Math.max(room.lastIndexOf(','), room.lastIndexOf(' ')) + 1;
      if (cut < room.length() / 2) {
        cut = room.length() - (Character.isHighSurrogate(room.charAt(room.length() - 1)) ? 1 : 0);
      }
      lines.add((start + room.substring(0, cut)).stripTrailing());
      from += cut;
      start = CONTINUED;
    }
    lines.add((start + whole.substring(from)).stripTrailing());
  }

  RecordedRun read(RecordingLines lines, String start, int version) {
    var unused = continued(lines, "  " + start);
    RecordedValue empty = value(lines, states, VALUE.matcher(continued(lines, BYTES)));
    List<Step> steps = new ArrayList<>();
    while (lines.has("  command.*")) {
      steps.add(step(lines));
    }
    return new RecordedRun(version, empty, steps);
  }

  private Step step(RecordingLines lines) {
    List<String> requestLines = new ArrayList<>();
    lines.take("  command.*");
    while (!lines.has(BYTES + ".*")) {
      if (lines.has(REQUEST)) {
        requestLines.add(lines.take(REQUEST).group(1));
      } else {
        lines.take("    (reply|state|  ).*");
      }
    }
    String bytes = continued(lines, BYTES);
    Matcher values = VALUE.matcher(bytes);
    RecordedValue command = value(lines, commands, values);
    RecordedValue reply = value(lines, replies, values);
    RecordedValue state = value(lines, states, values);
    List<Request> requests = new ArrayList<>();
    for (String line : requestLines) {
      String piece = next(lines, values);
      requests.add(
          new Request(line, piece.isEmpty() ? RecordedValue.NONE : value(lines, requested, piece)));
    }
    String digest = bytes.substring(values.end()).strip();
    if (!digest.matches("([0-9a-f]{16})?")) {
      throw damagedBytes(lines);
    }
    return new Step(command, reply, digest, state, requests);
  }

  /** Returns the rest of a line, joined with the lines that continue it. */
  private static String continued(RecordingLines lines, String label) {
    StringBuilder text = new StringBuilder(lines.take(label + "(.*)").group(1));
    while (lines.has(CONTINUED + ".*")) {
      text.append(lines.take(CONTINUED + "(.*)").group(1));
    }
    return text.toString();
  }

  private static String next(RecordingLines lines, Matcher values) {
    if (!values.find()) {
      throw damagedBytes(lines);
    }
    return values.group(1);
  }

  private static RecordedValue value(RecordingLines lines, ByteDelta delta, Matcher values) {
    return value(lines, delta, next(lines, values));
  }

  private static RecordedValue value(RecordingLines lines, ByteDelta delta, String text) {
    try {
      return delta.read(text);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw damagedBytes(lines);
    }
  }

  private static DamagedException damagedBytes(RecordingLines lines) {
    return new DamagedException(
        "the bytes that end before line " + (lines.number() + 1) + " are damaged");
  }
}
