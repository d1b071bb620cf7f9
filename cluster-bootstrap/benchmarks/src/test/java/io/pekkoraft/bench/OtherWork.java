package io.pekkoraft.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * Measures the share of the machine's CPU time that is used outside this process and its children.
 * It needs Linux's {@code /proc}. Interrupts are excluded, because most of them serve the members'
 * own connections and disks.
 */
public final class OtherWork {
  private static final Path PROC = Path.of("/proc");
  private static final long NANOS_PER_TICK = 10_000_000;

  private final long[] start = read();

  /** Returns the share since this object was created, from 0 to 1, or NaN if it is unknown. */
  public double share() {
    long[] now = read();
    double all = now[0] - start[0];
    return all <= 0 ? Double.NaN : Math.max(0, (now[1] - start[1]) / all);
  }

  /** Returns the total CPU ticks, and the ticks used by other processes. */
  private static long[] read() {
    if (!Files.exists(PROC.resolve("stat"))) {
      return new long[2];
    }
    long ours =
        Stream.concat(Stream.of(ProcessHandle.current()), ProcessHandle.current().children())
            .mapToLong(process -> ticksOf(process.pid()))
            .sum();
    try (Stream<String> lines = Files.lines(PROC.resolve("stat"))) {
      // user, nice, system, idle, iowait, irq, softirq, steal
      long[] ticks = numbers(lines.findFirst().orElseThrow().replaceFirst("cpu +", ""), 0, 8);
      return new long[] {
        Arrays.stream(ticks).sum(), ticks[0] + ticks[1] + ticks[2] + ticks[7] - ours
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The processor time of a process. On Linux, it includes its children that have ended. */
  static long cpuNanos(ProcessHandle process) {
    return Files.exists(PROC.resolve("stat"))
        ? ticksOf(process.pid()) * NANOS_PER_TICK
        : process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  /** Returns the processor time of a thread, given its directory in {@code /proc}. */
  static long threadCpuNanos(Path thread) throws IOException {
    return ticksIn(thread, 2) * NANOS_PER_TICK;
  }

  /**
   * Sums {@code count} fields of a {@code stat} file, starting at field 14. Fields 14 to 17 are
   * utime, stime, cutime and cstime.
   */
  private static long ticksIn(Path directory, int count) throws IOException {
    String stat = Files.readString(directory.resolve("stat"));
    // Field 2, the name, may contain spaces.
    return Arrays.stream(numbers(stat.substring(stat.lastIndexOf(')') + 4), 10, 10 + count)).sum();
  }

  /** Returns the CPU ticks of a process, including its terminated children. */
  private static long ticksOf(long pid) {
    try {
      return ticksIn(PROC.resolve(Long.toString(pid)), 4);
    } catch (IOException endedMeanwhile) {
      return 0;
    }
  }

  private static long[] numbers(String line, int from, int to) {
    return Arrays.stream(line.split(" ", -1), from, to).mapToLong(Long::parseLong).toArray();
  }
}
