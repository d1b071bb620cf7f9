package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.testkit.compatibility.RecordedRun.Step;
import io.pekkoraft.testkit.compatibility.StoredType.Role;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes and reads a {@link RecordedBuild}; see "Files of the test kit" in {@code
 * docs/internals/format.md}.
 */
final class RecordingText {
  private static final String FORMAT = "format 1";
  private static final String RUN = "version ";
  private static final String UPGRADE = "one group in version ";
  private static final String INDENT = "  ";
  private static final String BYTES = "\\[([A-Za-z0-9+/=]*)]";
  private static final String DIGEST = "( [0-9a-f]{16}|)";
  private static final String TYPE =
      "(command|state|reply) (\\S+?)(?: since version (\\d{1,9}))?: (.+)";

  /** The text is not a recording. */
  static final class DamagedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DamagedException(String message) {
      super(message);
    }
  }

  private final List<String> lines;
  private int next;

  private RecordingText(String text) {
    lines = text.replace("\uFEFF", "").lines().map(String::stripTrailing).toList();
  }

  static String write(RecordedBuild recording) {
    List<String> lines = new ArrayList<>();
    lines.add("# Written by Compatibility.check. Keep it in version control, and do not edit it.");
    lines.add(FORMAT);
    lines.add("group " + recording.group());
    for (StoredType type : recording.types()) {
      String since = type.role() == Role.COMMAND ? " since version " + type.since() : "";
      lines.add("");
      write(lines, "", type.role().word() + " " + type.className() + since, type.shape());
    }
    recording.runs().forEach(run -> write(lines, RUN, "empty", run));
    recording.upgrades().forEach(run -> write(lines, UPGRADE, "from", run));
    return String.join("\n", lines) + "\n\nend\n";
  }

  private static void write(List<String> lines, String header, String start, RecordedRun run) {
    lines.add("");
    lines.add(header + run.version());
    lines.add("  " + start + " " + run.empty().text());
    lines.add("    bytes [%s]".formatted(run.empty().base64()));
    for (Step step : run.steps()) {
      lines.add("  command " + step.command().text());
      lines.add("    reply " + step.reply().text());
      lines.add("    state " + step.state().text());
      lines.add(
          "    bytes [%s] [%s] [%s] %s"
              .formatted(
                  step.command().base64(),
                  step.reply().base64(),
                  step.state().base64(),
                  step.digest())
              .stripTrailing());
    }
  }

  private static void write(List<String> lines, String indent, String name, TypeShape shape) {
    lines.add(indent + name + ": " + shape.kind());
    shape.parts().forEach((part, inner) -> write(lines, indent + INDENT, part, inner));
  }

  /** Accepts any line endings, a byte order mark, blank lines and comments. */
  static RecordedBuild read(String text) {
    return new RecordingText(text).recording();
  }

  private RecordedBuild recording() {
    if (has("format \\d+") && !has(FORMAT)) {
      throw new DamagedException("a newer version of the test kit has written it");
    }
    take(FORMAT);
    String group = take("group (.+)").group(1);
    List<StoredType> types = new ArrayList<>();
    while (has(TYPE)) {
      Matcher type = take(TYPE);
      types.add(
          new StoredType(
              Role.valueOf(type.group(1).toUpperCase(Locale.ROOT)),
              type.group(2),
              type.group(3) == null ? 1 : Integer.parseInt(type.group(3)),
              shape(type.group(4), INDENT)));
    }
    List<RecordedRun> runs = new ArrayList<>();
    do {
      runs.add(run(Integer.parseInt(take(RUN + "([1-9]\\d{0,8})").group(1)), "empty"));
    } while (has(RUN + ".*"));
    List<RecordedRun> upgrades = new ArrayList<>();
    int newest = runs.get(runs.size() - 1).version();
    for (int version = 1; newest > 1 && version <= newest; version++) {
      take(UPGRADE + version);
      upgrades.add(run(version, "from"));
    }
    take("end");
    if (has(".*")) {
      throw damaged();
    }
    return new RecordedBuild(group, types, runs, upgrades);
  }

  private TypeShape shape(String kind, String indent) {
    TypeShape shape = TypeShape.of(kind);
    String line = indent + "(\\S.*): (.+)";
    while (has(line)) {
      Matcher part = take(line);
      shape.parts().put(part.group(1), shape(part.group(2), indent + INDENT));
    }
    return shape;
  }

  private RecordedRun run(int version, String start) {
    String emptyText = take(INDENT + start + "(.*)").group(1);
    RecordedValue empty = value(emptyText, take("    bytes " + BYTES).group(1));
    List<Step> steps = new ArrayList<>();
    while (has("  command.*")) {
      String command = take("  command(.*)").group(1);
      String reply = take("    reply(.*)").group(1);
      String state = take("    state(.*)").group(1);
      Matcher bytes = take("    bytes " + String.join(" ", BYTES, BYTES, BYTES) + DIGEST);
      steps.add(
          new Step(
              value(command, bytes.group(1)),
              value(reply, bytes.group(2)),
              bytes.group(4).strip(),
              value(state, bytes.group(3))));
    }
    return new RecordedRun(version, empty, steps);
  }

  private RecordedValue value(String text, String base64) {
    try {
      return RecordedValue.of(text, Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw new DamagedException("the bytes in line " + next + " are not Base64");
    }
  }

  private boolean has(String pattern) {
    while (next < lines.size() && (lines.get(next).isEmpty() || lines.get(next).startsWith("#"))) {
      next++;
    }
    return next < lines.size() && matcher(pattern).matches();
  }

  private Matcher take(String pattern) {
    if (has(pattern)) {
      Matcher line = matcher(pattern);
      next++;
      if (line.matches()) {
        return line;
      }
    }
    throw damaged();
  }

  private Matcher matcher(String pattern) {
    return Pattern.compile(pattern, Pattern.DOTALL).matcher(lines.get(next));
  }

  private DamagedException damaged() {
    if (next == lines.size()) {
      return new DamagedException("it ends too early");
    }
    String line = RecordedValue.oneLine(lines.get(next));
    return new DamagedException(
        "line " + (next + 1) + " is unexpected: " + line.substring(0, Math.min(60, line.length())));
  }
}
