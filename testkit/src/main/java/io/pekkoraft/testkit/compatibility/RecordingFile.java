package io.pekkoraft.testkit.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.testkit.compatibility.Incompatibility.Waiver;
import io.pekkoraft.testkit.search.BuildTool;
import io.pekkoraft.testkit.search.KitOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a {@link BuildVerdict} into the result of a test, and writes the file when it may. */
public final class RecordingFile {
  private static final String WRITE = "write";

  /**
   * The files that this JVM has written, so that a build tool's retry of a failed test fails too.
   */
  private static final Set<Path> WRITTEN = ConcurrentHashMap.newKeySet();

  private final Path file;
  private final List<String> option;

  private RecordingFile(Path file) {
    this.file = file.toAbsolutePath().normalize();
    option =
        Stream.of(System.getProperty(KitOptions.COMPATIBILITY, "").split(",", -1))
            .map(String::strip)
            .filter(word -> !word.isEmpty())
            .toList();
  }

  /**
   * @param judge checks the build against the file's text, which is null if there is no file
   */
  public static void check(Path file, Function<@Nullable String, BuildVerdict> judge) {
    KitOptions.check();
    try {
      new RecordingFile(file).check(judge);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use the file " + file.toAbsolutePath(), e);
    }
  }

  private void check(Function<@Nullable String, BuildVerdict> judge) throws IOException {
    String text = Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : null;
    BuildVerdict verdict;
    try {
      verdict = judge.apply(text);
    } catch (RecordingLines.DamagedException e) {
      throw new AssertionError(
          ("%s cannot be read, because %s. Take it from version control again. After a conflict,"
                  + " take the side that was released, and run: %s")
              .formatted(file, e.getMessage(), command(WRITE)),
          e);
    }
    if (!verdict.findings().stream().allMatch(this::isAccepted)) {
      throw new AssertionError(report(verdict.findings(), text != null));
    }
    if (!verdict.additions().isEmpty()) {
      boolean mayWrite = text == null || option.contains(WRITE) || !verdict.findings().isEmpty();
      if (!mayWrite) {
        throw new AssertionError(incomplete(verdict.additions()));
      }
      write(verdict.text());
    } else if (option.contains(WRITE) && text != null && RecordingText.hasFirstFormat(text)) {
      write(verdict.text());
    }
    if (WRITTEN.contains(file)) {
      throw new AssertionError(
          ("%s has been written. Read it, commit it, and run the test again. This run fails so that"
                  + " no build server passes by writing its own file.")
              .formatted(file));
    }
  }

  private String incomplete(List<String> additions) {
    StringBuilder message =
        new StringBuilder(
            "This build is compatible, but %s lacks %s."
                .formatted(file, String.join(" and ", additions)));
    if (additions.equals(List.of(BuildVerdict.OTHER_EXAMPLES))) {
      message.append(" If you have not changed them, they differ from run to run.");
    }
    if (additions.contains(BuildVerdict.NEW_EXAMPLES)
        || additions.contains(BuildVerdict.OTHER_EXAMPLES)) {
      message.append(
          " A new example records the present code, so it cannot show an edit that you have"
              + " already made.");
    }
    return message + " Add what is new with: " + command(WRITE);
  }

  private boolean isAccepted(Incompatibility finding) {
    return finding.waiver() != null && option.contains(finding.waiver().name());
  }

  private void write(String text) throws IOException {
    Path folder = Files.createDirectories(Objects.requireNonNull(file.getParent()));
    Path whole = Files.writeString(folder.resolve(file.getFileName() + ".part"), text);
    Files.move(whole, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    WRITTEN.add(file);
  }

  private String report(List<Incompatibility> findings, boolean hasFile) {
    StringBuilder report =
        new StringBuilder(
            hasFile
                ? "This build is not safe for a group that runs the code recorded in " + file + "."
                : file + " cannot be written yet.");
    List<String> names =
        findings.stream().flatMap(it -> Stream.ofNullable(it.waiver())).map(Waiver::name).toList();
    boolean canAcceptAll = names.size() == findings.size();
    for (Incompatibility finding : findings) {
      report.append("\n\n").append(finding);
      Waiver waiver = finding.waiver();
      if (canAcceptAll && waiver != null) {
        report.append("\n  Or accept %s, if %s.".formatted(waiver.name(), waiver.condition()));
      }
    }
    if (canAcceptAll) {
      report
          .append("\n\nTo accept, run: ")
          .append(command(String.join(",", new LinkedHashSet<>(names))));
    }
    if (hasFile) {
      report.append(
          "\n\nIf the recorded code was never released, take the file of your last release from"
              + " version control. Before the first release, delete the file.");
    }
    return report.toString();
  }

  private static String command(String value) {
    return BuildTool.command(null, null, "-D" + KitOptions.COMPATIBILITY + "=" + value);
  }
}
