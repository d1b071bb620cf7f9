package io.pekkoraft.journal.processes;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * An ext4 file system in an image file. It is mounted only in the mount namespace of the process
 * that uses it, so the mount ends with that process.
 */
record ImageDisk(Path image, Path mountPoint) {
  private static final String CONTROL_FILE = "not-flushed";
  private static final int CONTROL_BYTES = 1 << 16;

  /**
   * A script that takes three arguments per disk: a process id, a directory and an image. It
   * suspends all these processes, so that none sees an I/O error, and then shuts ext4 down without
   * a flush. It rejects a directory that is not on the given image.
   */
  private static final String POWER_OFF =
      """
      import fcntl, os, signal, struct, sys
      for pid in sys.argv[1::3]:
          os.kill(int(pid), signal.SIGSTOP)
      for directory, image in zip(sys.argv[2::3], sys.argv[3::3]):
          opened = os.open(directory, os.O_RDONLY)
          device = os.fstat(opened).st_dev
          with open(f'/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file') as name:
              if not os.path.samefile(name.read().strip(), image):
                  sys.exit(f'{directory} is not on {image}')
          fcntl.ioctl(opened, 0x8004587d, struct.pack('I', 2))
      """;

  /** Replaces the image with an empty file system. */
  void format() throws IOException {
    Files.createDirectories(mountPoint);
    Files.deleteIfExists(image);
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(2L << 30);
    }
    Program.of("mkfs.ext4", "-q", "-F", "-E", "lazy_journal_init=1", image).output();
  }

  /** Returns a command prefix that runs a program with this disk mounted. */
  List<String> around() {
    String script = "mount -o loop \"$0\" \"$1\" && shift && exec \"$@\"";
    return List.of(
        "unshare", "--mount", "sh", "-c", script, image.toString(), mountPoint.toString());
  }

  /**
   * Discards the data that the processes have not flushed. The caller then has to kill the
   * processes.
   */
  static void powerOff(Map<Long, ImageDisk> disksByPid) throws IOException {
    List<String> command = new ArrayList<>(List.of("python3", "-c", POWER_OFF));
    for (Map.Entry<Long, ImageDisk> entry : disksByPid.entrySet()) {
      ImageDisk disk = entry.getValue();
      Path directory = disk.seenBy(entry.getKey());
      Files.write(directory.resolve(CONTROL_FILE), new byte[CONTROL_BYTES]);
      command.addAll(
          List.of(entry.getKey().toString(), directory.toString(), disk.image.toString()));
    }
    Program.of(command).output();
  }

  /**
   * Deletes the control file, which {@link #powerOff} wrote without flushing it, and returns
   * whether its data was lost.
   */
  boolean removeControlFile(long pid) throws IOException {
    Path control = seenBy(pid).resolve(CONTROL_FILE);
    boolean lost = !Files.exists(control) || Files.size(control) < CONTROL_BYTES;
    Files.deleteIfExists(control);
    return lost;
  }

  private Path seenBy(long pid) {
    return Path.of("/proc/" + pid + "/root" + mountPoint);
  }
}
