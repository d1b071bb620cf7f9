package io.pekkoraft.persistence.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What a series of processes on one directory has promised, and whether the next one keeps it. */
final class ObservedProcess {
  private final Path directory;
  private final Map<String, Long> confirmed = new TreeMap<>();
  private long events;
  private int failures;

  /** One that runs. */
  private @Nullable RunningProgram process;

  ObservedProcess(Path directory) {
    this.directory = directory;
  }

  /** Starts a process; all that was confirmed before must be there. */
  void start() throws IOException {
    Path errors = Files.createTempFile("load", ".log");
    errors.toFile().deleteOnExit();
    RunningProgram started =
        Program.java(LoadProcess.class, "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .with(directory)
            .errorsTo(errors)
            .start();
    process = started;
    List<String> recovered = new ArrayList<>();
    while (recovered.size() < LoadProcess.ACTORS) {
      String line = started.nextLine().orElse(null);
      if (line == null) {
        throw new AssertionError("the process has ended: " + Files.readString(errors));
      }
      hear(line);
      if (line.startsWith("R ")) {
        recovered.add(line);
      }
    }
  }

  private void hear(String line) {
    String[] words = line.split(" ", 3);
    switch (words[0]) {
      case "R" -> {
        long recovered = Long.parseLong(words[2]);
        assertThat(recovered)
            .as("recovered of %s", words[1])
            .isGreaterThanOrEqualTo(confirmed.getOrDefault(words[1], 0L));
        confirmed.put(words[1], recovered);
      }
      case "A" -> {
        confirmed.put(words[1], Long.parseLong(words[2]));
        events++;
      }
      case "F" -> failures++;
      default -> throw new AssertionError(line);
    }
  }

  /** Listens until a line is heard that is meant. */
  void listenUntil(Predicate<String> meant) {
    String line;
    do {
      line =
          Objects.requireNonNull(process)
              .nextLine()
              .orElseThrow(() -> new AssertionError("the process has ended"));
      hear(line);
    } while (!meant.test(line));
  }

  /** Listens to so many confirmations. */
  void listen(int confirmations) {
    long until = events + confirmations;
    listenUntil(line -> events >= until);
  }

  /** Kills it, and hears the last of what it said. */
  void kill() {
    RunningProgram running = process;
    if (running == null) {
      return;
    }
    running.close();
    process = null;
    for (Optional<String> line = running.nextLine(); line.isPresent(); line = running.nextLine()) {
      line.filter(text -> text.startsWith("A ") && text.split(" ", 3).length == 3)
          .ifPresent(this::hear);
    }
  }

  /** How many events were confirmed. */
  long events() {
    return events;
  }

  /** How many times an actor was told that the store has failed. */
  int failures() {
    return failures;
  }
}
