package io.pekkoraft.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sums Linux's counters over the threads of some processes. A thread that has ended keeps its last
 * values, so the sums never fall. On other systems they stay 0.
 */
final class ThreadCounters {
  private static final Pattern WAITS = Pattern.compile("\nvoluntary_ctxt_switches:\\s+(\\d+)");

  private final Map<Path, Long> waits = new HashMap<>();
  private final Map<Path, Long> jitNanos = new HashMap<>();

  void update(ProcessHandle process) {
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid(), "task"))) {
      threads.forEach(this::updateThread);
    } catch (IOException | UncheckedIOException ended) {
      // The last values remain.
    }
  }

  private void updateThread(Path thread) {
    try {
      String status = Files.readString(thread.resolve("status"));
      Matcher count = WAITS.matcher(status);
      if (status.contains(" CompilerThre")) { // Linux cuts names to 15 characters
        jitNanos.put(thread, OtherWork.threadCpuNanos(thread));
      } else if (!status.contains("emulated-link") && count.find()) {
        waits.put(thread, Long.valueOf(count.group(1)));
      }
    } catch (IOException ended) {
      // The last values remain.
    }
  }

  /**
   * Returns the number of voluntary context switches, in which a thread gives up its core to wait.
   */
  long waits() {
    return sum(waits);
  }

  long jitNanos() {
    return sum(jitNanos);
  }

  private static long sum(Map<Path, Long> byThread) {
    return byThread.values().stream().mapToLong(Long::longValue).sum();
  }
}
