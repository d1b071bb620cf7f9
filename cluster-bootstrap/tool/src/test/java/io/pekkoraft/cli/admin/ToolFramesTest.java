package io.pekkoraft.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Since Pekko 1.7.1, Artery closes a connection whose frame exceeds the receiver's limit. */
class ToolFramesTest {
  private static final String FRAME = "pekko.remote.artery.advanced.maximum-frame-size";

  @TempDir Path directory;

  private long frameBytes(String application) throws IOException {
    Path file = Files.writeString(directory.resolve("application.conf"), application);
    return ToolSettings.of(file, InetAddress.getLoopbackAddress(), null).getBytes(FRAME);
  }

  @Test
  void the_command_accepts_a_whole_part_of_a_backup_in_one_frame() throws IOException {
    assertThat(frameBytes("pekko.loglevel = INFO")).isBetween(520L << 10, 1L << 20);
  }

  @Test
  void the_command_keeps_an_even_larger_frame_size_of_the_application() throws IOException {
    assertThat(frameBytes(FRAME + " = 20 MiB")).isEqualTo(20 << 20);
  }
}
