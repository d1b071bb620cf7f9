package io.pekkoraft.persistence.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.Figures;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests power loss and full disks on real file systems. It needs root privileges, {@code
 * mkfs.ext4}, {@code mkfs.btrfs} and {@code python3}. Run it with {@code mvn -pl persistence -am
 * verify -Dit.test=PowerLossIT -Dtest=None}.
 */
@Tag("extended")
@Tag("machine")
class PowerLossIT {
  private static final int ROUNDS = Integer.getInteger("raft.powerloss.rounds", 50);

  /** Shuts ext4 down abruptly, without flushing its data or its journal. */
  private static final String SHUTDOWN =
      """
      import fcntl, os, struct, sys
      fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587d, struct.pack('I', 2))
      """;

  @TempDir Path temp;
  private final Random random = new Random(6);

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void confirmed_events_survive_a_power_loss() throws Exception {
    Path image = temp.resolve("image");
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(256L << 20);
    }
    run("mkfs.ext4", "-q", "-F", image.toString());
    Path mount = Files.createDirectory(temp.resolve("mount"));
    ObservedProcess process = new ObservedProcess(mount.resolve("data"));
    int lost = 0;
    for (int round = 0; round <= ROUNDS; round++) {
      run("mount", "-o", "loop", image.toString(), mount.toString());
      try {
        process.start();
        Path control = mount.resolve("not-flushed-" + (round - 1));
        if (round > 0 && (!Files.exists(control) || Files.size(control) < 1 << 20)) {
          lost++;
        }
        if (round < ROUNDS) {
          process.listen(1 + random.nextInt(2000));
          Files.write(mount.resolve("not-flushed-" + round), new byte[1 << 20]);
          run("python3", "-c", SHUTDOWN, mount.toString());
        }
      } finally {
        process.kill();
        run("umount", mount.toString());
      }
    }
    Figures.write(
        "Power losses of a file system",
        Figures.line("power losses", ROUNDS),
        Figures.line("power losses that destroyed a file that was not flushed", lost),
        Figures.line("events confirmed and found", process.events()));
    assertThat(lost)
        .as("rounds in which the power loss destroyed an unflushed file")
        .isGreaterThan(ROUNDS / 2);
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void confirmed_events_survive_a_full_disk() throws Exception {
    Path mount = Files.createDirectory(temp.resolve("mount"));
    run("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", mount.toString());
    ObservedProcess process = new ObservedProcess(mount.resolve("data"));
    try {
      process.start();
      // Another file fills the disk while the log is in use.
      fill(mount.resolve("other"));
      process.listenUntil(line -> line.startsWith("F "));
      process.kill();
      assertThat(process.failures()).isPositive();

      run("mount", "-o", "remount,size=64m", mount.toString());
      process.start();
      process.listen(1000);
    } finally {
      process.kill();
      run("umount", mount.toString());
    }
    Figures.write("Full disk", Figures.line("events confirmed and found", process.events()));
  }

  /** Btrfs is copy-on-write, so even an overwrite needs free space. */
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void writes_fail_on_a_full_btrfs_and_resume_when_space_is_freed() throws Exception {
    Path image = temp.resolve("image");
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(256L << 20);
    }
    run("mkfs.btrfs", "-q", image.toString());
    Path mount = Files.createDirectory(temp.resolve("mount"));
    run("mount", "-o", "loop", image.toString(), mount.toString());
    ObservedProcess process = new ObservedProcess(mount.resolve("data"));
    try {
      process.start();
      process.listen(1000);
      for (int time = 1; time <= 3; time++) {
        fill(mount.resolve("other"));
        process.listenUntil(line -> line.startsWith("F "));
        Files.delete(mount.resolve("other"));
        run("sync");
        // Writes resume without a restart.
        process.listen(10_000);
      }
      process.kill();
      process.start();
    } finally {
      process.kill();
      run("umount", mount.toString());
    }
    Figures.write(
        "Full btrfs",
        Figures.line("writes refused", process.failures()),
        Figures.line("events confirmed and found", process.events()));
  }

  /** Writes until no space is left. */
  private static void fill(Path file) {
    try (RandomAccessFile filling = new RandomAccessFile(file.toFile(), "rw")) {
      byte[] bytes = new byte[4096];
      while (true) {
        filling.write(bytes);
      }
    } catch (IOException full) {
      assertThat(full).hasMessageContaining("No space left");
    }
  }

  private static void run(String... command) {
    Program.of(List.of(command)).output();
  }
}
