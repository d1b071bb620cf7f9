package io.pekkoraft.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A bug, described as a patch of the production source. The first line of a mutant's file is its
 * title, and {@code key: value} lines follow. Each {@code file:} line is followed by hunks, which
 * are separated by empty lines. As in a diff, removed lines start with a minus, added lines with a
 * plus, and context lines with a space.
 *
 * <p>Mutants are source patches, because mutating bytecode gives many unrealistic bugs, each of
 * which costs a run of the simulator.
 *
 * @param id the first word of the file's name
 * @param title what is wrong, in a sentence
 * @param origin where such a bug is described or was seen
 * @param violates the exact titles of the invariants that the bug violates, separated by commas in
 *     the file. If there are any, only a violation of one of them counts as finding the bug. The
 *     file's {@code breaks:} line has no such effect, and is only a note for the reader
 * @param trial the kind of run that must find the bug
 * @param features for {@link Trial#PRODUCT}: the features, faults and operations of its runs
 * @param tests the tests that must find the bug, each as {@code package.Class#method}
 * @param edits the hunks for each file, keyed by its path relative to {@code src/main/java}
 */
record Mutant(
    String id,
    String title,
    String origin,
    List<String> violates,
    Trial trial,
    String features,
    List<String> tests,
    Map<String, List<Edit>> edits) {

  static final Path DIRECTORY = Path.of("src/test/resources/mutants");

  /**
   * One hunk of the patch.
   *
   * @param before consecutive lines that occur exactly once in the source
   * @param after the replacement
   */
  record Edit(List<String> before, List<String> after) {}

  /** Returns a copy with another trial. */
  Mutant on(Trial other) {
    return new Mutant(id, title, origin, violates, other, features, tests, edits);
  }

  /** Returns the mutants of the module whose tests are running. */
  static List<Mutant> all() throws IOException {
    return readAll(DIRECTORY);
  }

  /** Returns the mutants in and below a directory, in the order of their paths. */
  static List<Mutant> readAll(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      List<Mutant> mutants = new ArrayList<>();
      for (Path file : files.filter(f -> f.toString().endsWith(".mutant")).sorted().toList()) {
        mutants.add(read(String.valueOf(file.getFileName()), Files.readAllLines(file)));
      }
      return mutants;
    }
  }

  static Mutant read(String fileName, List<String> lines) {
    Map<String, String> keys = new LinkedHashMap<>();
    Map<String, List<Edit>> edits = new LinkedHashMap<>();
    List<Edit> ofFile = new ArrayList<>();
    List<String> before = new ArrayList<>();
    List<String> after = new ArrayList<>();
    List<String> all = new ArrayList<>(lines.subList(1, lines.size()));
    all.add("");
    for (String line : all) {
      if (line.isBlank()) {
        if (!before.isEmpty()) {
          ofFile.add(new Edit(List.copyOf(before), List.copyOf(after)));
          before.clear();
          after.clear();
        }
      } else if (line.startsWith("file: ")) {
        ofFile = edits.computeIfAbsent(line.substring(6).strip(), file -> new ArrayList<>());
      } else if (line.startsWith("-") || line.startsWith("+") || line.startsWith(" ")) {
        String code = line.substring(1).strip();
        if (!line.startsWith("+")) {
          before.add(code);
        }
        if (!line.startsWith("-")) {
          after.add(code);
        }
      } else {
        int colon = line.indexOf(": ");
        keys.put(line.substring(0, colon), line.substring(colon + 2).strip());
      }
    }
    String id = fileName.substring(0, fileName.indexOf('-'));
    return new Mutant(
        id,
        lines.get(0).strip(),
        required(id, keys, "origin"),
        list(keys.getOrDefault("violates", "")),
        Trial.named(required(id, keys, "trial")),
        keys.getOrDefault("features", ""),
        list(keys.getOrDefault("tests", "")),
        edits);
  }

  /** Splits a comma-separated value. */
  private static List<String> list(String value) {
    return Arrays.stream(value.split(",", -1))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  private static String required(String id, Map<String, String> keys, String key) {
    String value = keys.get(key);
    if (value == null) {
      throw new IllegalArgumentException(id + " has no line " + key + ":");
    }
    return value;
  }

  /**
   * Returns the patched source of each file.
   *
   * @throws AssertionError if a hunk does not match exactly once, which means that the mutant is
   *     outdated
   */
  Map<String, String> sources() throws IOException {
    Map<String, String> sources = new LinkedHashMap<>();
    for (Map.Entry<String, List<Edit>> entry : edits.entrySet()) {
      List<String> lines = Files.readAllLines(Modules.one("src/main/java/" + entry.getKey()));
      for (Edit edit : entry.getValue()) {
        lines = applied(edit, lines, entry.getKey());
      }
      sources.put(entry.getKey(), String.join("\n", lines) + "\n");
    }
    return sources;
  }

  private List<String> applied(Edit edit, List<String> lines, String file) {
    List<Integer> places = new ArrayList<>();
    for (int at = 0; at + edit.before().size() <= lines.size(); at++) {
      List<String> there = lines.subList(at, at + edit.before().size());
      if (there.stream().map(String::strip).toList().equals(edit.before())) {
        places.add(at);
      }
    }
    if (places.size() != 1) {
      throw new AssertionError(
          "%s has %d places with these lines, not one. Has it been changed? Then change the mutant too.%n%s"
              .formatted(file, places.size(), String.join("\n", edit.before())));
    }
    int place = places.get(0);
    List<String> changed = new ArrayList<>(lines.subList(0, place));
    changed.addAll(edit.after());
    changed.addAll(lines.subList(place + edit.before().size(), lines.size()));
    return changed;
  }

  @Override
  public String toString() {
    return id + " " + title;
  }
}
