package io.pekkoraft.testkit.fullstack.recording;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the most recent events of a simulation for failure reports. It also computes a hash of the
 * run, which is equal for two runs with the same seed.
 */
public final class WorldTrace {
  private static final int LINES = 400;

  private record Line(long nanos, String who, Object what) {}

  private final @Nullable Line[] ring = new Line[LINES];
  private long count;
  private long hash;

  /**
   * @param what the event, which is formatted only when the trace is read
   */
  public void add(long nanos, String who, Object what) {
    ring[(int) (count++ % LINES)] = new Line(nanos, who, what);
  }

  public void mix(long value) {
    hash = Long.rotateLeft(hash ^ (value * 0x9E3779B97F4A7C15L), 29) * 0xBF58476D1CE4E5B9L;
  }

  public void mix(byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes);
    mix(checksum.getValue());
  }

  public void mix(String text) {
    mix(text.getBytes(StandardCharsets.UTF_8));
  }

  public long hash() {
    return hash;
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (long i = Math.max(0, count - LINES); i < count; i++) {
      Line line = ring[(int) (i % LINES)];
      if (line != null) {
        lines.add(
            String.format(
                Locale.ROOT, "%12.6f ms  %s  %s", line.nanos() / 1e6, line.who(), line.what()));
      }
    }
    return lines;
  }
}
