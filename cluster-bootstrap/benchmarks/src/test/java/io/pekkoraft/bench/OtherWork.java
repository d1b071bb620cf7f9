package io.pekkoraft.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * What share of the machine's processor time others take: all of it, less that of this process and
 * its children. Known on Linux, from {@code /proc}. Interrupts are left out: most serve the
 * members' own connections and disks.
 */
public final class OtherWork {
  private static final Path PROC = Path.of("/proc");
  private static final long NANOS_PER_TICK = 10_000_000;

  private final long[] start = read();

  /** Since this object was made, from 0 to 1; NaN where it is not known. */
  public double share() {
    long[] now = read();
    double all = now[0] - start[0];
    return all <= 0 ? Double.NaN : Math.max(0, (now[1] - start[1]) / all);
  }

  /** All ticks of all processors, and those that were others' work. */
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

  /** With those of its children that have ended. */
  private static long ticksOf(long pid) {
    try {
      String stat = Files.readString(PROC.resolve(pid + "/stat"));
      // Fields 14 to 17: utime, stime, cutime, cstime; the name, the second, may have spaces.
      return Arrays.stream(numbers(stat.substring(stat.lastIndexOf(')') + 4), 10, 14)).sum();
    } catch (IOException endedMeanwhile) {
      return 0;
    }
  }

  private static long[] numbers(String line, int from, int to) {
    return Arrays.stream(line.split(" ", -1), from, to).mapToLong(Long::parseLong).toArray();
  }
}
