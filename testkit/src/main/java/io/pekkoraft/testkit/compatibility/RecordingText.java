package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.machine.UsesAgenda;
import io.pekkoraft.testkit.compatibility.RecordingLines.DamagedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Writes and reads a {@link RecordedBuild}; see "Files of the test kit" in {@code
 * docs/internals/format.md}. A file of the first format is also a valid file of the present one.
 */
final class RecordingText {
  private static final String FIRST_FORMAT = "format 1";
  private static final String FORMAT = "format 2";
  private static final String CONTEXT = "handlers take a context since version ";
  private static final String UNCHECKED = "unchecked ";
  private static final String RUN = "version ";
  private static final String UPGRADE = "one group in version ";
  private static final String NUMBER = "([1-9]\\d{0,8})";

  private RecordingText() {}

  static String write(RecordedBuild recording, ValueLines texts) {
    List<String> lines = new ArrayList<>();
    lines.add("# Written by Compatibility.check. Keep it in version control, and do not edit it.");
    lines.add("# The lines with bytes are only for the check. The others say the same for people.");
    lines.add(FORMAT);
    lines.add("group " + recording.group());
    if (recording.contextVersion() != UsesAgenda.NEVER) {
      lines.add(CONTEXT + recording.contextVersion());
    }
    new TreeSet<>(recording.unchecked()).forEach(name -> lines.add(UNCHECKED + name));
    TypesText.write(lines, recording.types());
    for (RecordedRun run : recording.runs()) {
      lines.addAll(List.of("", RUN + run.version()));
      new RunText().write(lines, "empty", run, texts);
    }
    for (RecordedRun run : recording.upgrades()) {
      lines.addAll(List.of("", UPGRADE + run.version()));
      new RunText().write(lines, "from", run, texts);
    }
    return String.join("\n", lines) + "\n\nend\n";
  }

  static boolean hasFirstFormat(String text) {
    return new RecordingLines(text).has(FIRST_FORMAT);
  }

  static RecordedBuild read(String text) {
    RecordingLines lines = new RecordingLines(text);
    Format format = lines.has(FIRST_FORMAT) ? Format.FIRST : Format.PRESENT;
    String known = FIRST_FORMAT + "|" + FORMAT;
    if (lines.has("format \\d+") && !lines.has(known)) {
      throw new DamagedException("a newer version of the test kit has written it");
    }
    lines.take(known);
    String group = lines.take("group (.+)").group(1);
    int contextVersion = lines.has(CONTEXT + NUMBER) ? number(lines, CONTEXT) : UsesAgenda.NEVER;
    Set<String> unchecked = new TreeSet<>();
    while (lines.has(UNCHECKED + ".+")) {
      unchecked.add(lines.take(UNCHECKED + "(.+)").group(1));
    }
    List<StoredType> types = TypesText.read(lines);
    List<RecordedRun> runs = new ArrayList<>();
    do {
      runs.add(new RunText().read(lines, "empty", number(lines, RUN)));
    } while (lines.has(RUN + ".*"));
    List<RecordedRun> upgrades = new ArrayList<>();
    int newest = runs.getLast().version();
    for (int version = 1; newest > 1 && version <= newest; version++) {
      lines.take(UPGRADE + version);
      upgrades.add(new RunText().read(lines, "from", version));
    }
    lines.take("end");
    if (lines.has(".*")) {
      throw lines.unexpected();
    }
    return new RecordedBuild(format, group, contextVersion, unchecked, types, runs, upgrades);
  }

  private static int number(RecordingLines lines, String label) {
    return Integer.parseInt(lines.take(label + NUMBER).group(1));
  }
}
