package io.pekkoraft.testkit.incident;

import io.pekkoraft.observe.FlightRecord;
import io.pekkoraft.testkit.picture.Page;
import io.pekkoraft.testkit.picture.Recording;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/**
 * Implements {@code bin/raft incident}, which draws a diagram of the members' latest messages and
 * decisions. The first argument is the output file, and the others are the members' flight records.
 */
public final class IncidentTool implements ToolProvider {

  /** Called by {@link java.util.ServiceLoader}. */
  public IncidentTool() {}

  @Override
  public String name() {
    return "pekko-raft-incident";
  }

  @Override
  public int run(PrintWriter out, PrintWriter err, String... arguments) {
    try {
      List<FlightRecord> records = new ArrayList<>();
      for (int i = 1; i < arguments.length; i++) {
        records.add(read(Path.of(arguments[i])));
      }
      Path file = Path.of(arguments[0]);
      Recording recording = Incident.draw(records);
      new Page(
              "an incident of " + records.get(0).group().group(),
              recording.invariant(),
              recording.violation(),
              "")
          .write(recording, file);
      out.println(
          recording.invariant().isEmpty()
              ? "no invariant is violated, as far as these records show"
              : "VIOLATED: " + recording.invariant() + ": " + recording.violation());
      out.println("picture: " + file);
      return 0;
    } catch (IOException | IllegalArgumentException wrong) {
      err.println(wrong.getMessage());
      return 1;
    } finally {
      out.flush();
      err.flush();
    }
  }

  private static FlightRecord read(Path file) throws IOException {
    try {
      return FlightRecord.parse(Files.readString(file));
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(file + ": " + malformed.getMessage(), malformed);
    }
  }
}
