package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.spi.ToolProvider;

/** What members have recorded of an incident, in a directory of its own, beside the picture. */
final class IncidentFiles {
  private static final String DRAWS = "pekko-raft-incident";

  private IncidentFiles() {}

  /**
   * Asks all at once: what they remember is soon replaced by newer things.
   *
   * @return the files, by member
   */
  static Map<String, Path> gather(Map<String, ? extends GroupNode> nodes, Path directory)
      throws IOException {
    Map<String, CompletableFuture<Optional<String>>> asked = new TreeMap<>();
    nodes.forEach(
        (id, node) ->
            asked.put(
                id,
                CompletableFuture.supplyAsync(
                    node::record, task -> new Thread(task, "record of " + id).start())));
    Map<String, Path> files = new TreeMap<>();
    for (Map.Entry<String, CompletableFuture<Optional<String>>> one : asked.entrySet()) {
      Optional<String> record = one.getValue().join();
      if (record.isPresent()) {
        Files.createDirectories(directory);
        files.put(
            one.getKey(),
            Files.writeString(directory.resolve(one.getKey() + ".record"), record.get(), UTF_8));
      }
    }
    return files;
  }

  /** A new directory's name. */
  static Path directory() {
    return Path.of(
        "incident-"
            + DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss")
                .format(LocalDateTime.now(ZoneId.systemDefault())));
  }

  /**
   * Draws what was recorded; the test kit does that, which production code does not need.
   *
   * @return true if it is drawn
   */
  static boolean draw(Console console, Path picture, List<Path> records) {
    Optional<ToolProvider> tool = ToolProvider.findFirst(DRAWS);
    if (tool.isEmpty()) {
      console.say("pekko-raft-testkit is not on the class path, which draws the picture");
      return false;
    }
    List<String> arguments = new ArrayList<>(List.of(picture.toString()));
    records.forEach(record -> arguments.add(record.toString()));
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(said, true, UTF_8);
    int code = tool.get().run(out, out, arguments.toArray(String[]::new));
    console.say(said.toString(UTF_8).strip());
    return code == 0;
  }
}
