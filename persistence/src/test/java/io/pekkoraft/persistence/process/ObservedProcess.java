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

/**
 * Starts and kills a {@link LoadProcess}, and checks that each run recovers all acknowledged
 * events.
 */
final class ObservedProcess {
  private final Path directory;
  private final Map<String, Long> confirmed = new TreeMap<>();
  private long events;
  private int failures;

  private @Nullable RunningProgram process;

  ObservedProcess(Path directory) {
    this.directory = directory;
  }

  /** Starts the process, and checks that it recovers all previously acknowledged events. */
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
      onLine(line);
      if (line.startsWith("R ")) {
        recovered.add(line);
      }
    }
  }

  private void onLine(String line) {
    String[] words = line.split(" ", 3);
    switch (words[0]) {
      case "R" -> {
        long recovered = Long.parseLong(words[2]);
        assertThat(recovered)
            .as("last event that %s recovered", words[1])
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

  /** Reads the output until a line matches. */
  void listenUntil(Predicate<String> condition) {
    String line;
    do {
      line =
          Objects.requireNonNull(process)
              .nextLine()
              .orElseThrow(() -> new AssertionError("the process has ended"));
      onLine(line);
    } while (!condition.test(line));
  }

  /** Reads the output until this many more events are acknowledged. */
  void listen(int confirmations) {
    long until = events + confirmations;
    listenUntil(line -> events >= until);
  }

  /** Kills the process, and reads its remaining output. */
  void kill() {
    RunningProgram running = process;
    if (running == null) {
      return;
    }
    running.close();
    process = null;
    for (Optional<String> line = running.nextLine(); line.isPresent(); line = running.nextLine()) {
      line.filter(text -> text.startsWith("A ") && text.split(" ", 3).length == 3)
          .ifPresent(this::onLine);
    }
  }

  /** Returns the number of acknowledged events. */
  long events() {
    return events;
  }

  /** Returns the number of failed writes. */
  int failures() {
    return failures;
  }
}
