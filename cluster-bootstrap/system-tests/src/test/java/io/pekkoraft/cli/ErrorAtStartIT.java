package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.server.demo.ChildNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process exits after a fatal startup error, even if its actor system is already running. {@code
 * RunningNode} terminates the actor system, and {@code Main} exits with an error code. Either of
 * these steps ends the process, so the test fails only if both are missing.
 */
@Tag("slow")
class ErrorAtStartIT {
  private static final int UNEXPECTED = 1;

  /** A provider whose static initialization fails with an {@link Error}. */
  public static final class Broken implements StorageProvider {
    private static final int NUMBER = Integer.parseInt("none");

    @Override
    public Storage open(Path directory) throws IOException {
      throw new IOException("no storage " + NUMBER);
    }
  }

  @Test
  void the_process_prints_a_startup_error_and_exits_with_code_1(@TempDir Path directory)
      throws Exception {
    List<Integer> ports = FreePorts.take(2);
    Path configuration = directory.resolve("node.conf");
    Files.writeString(
        configuration,
        "pekko-raft.node.members = [ "
            + ProcessGroup.entry("a", ports.get(0), ports.get(1))
            + "]\npekko-raft.node.storage-provider = \""
            + Broken.class.getName()
            + "\"\n");
    ConcurrentLinkedQueue<String> output = new ConcurrentLinkedQueue<>();
    ChildNode node =
        ChildNode.start("a", configuration, directory.resolve("a"), "160m", output::add);
    // A process that hangs is killed, which results in a different exit code.
    assertThat(node.awaitEnd(Duration.ofMinutes(2))).as("%s", output).isEqualTo(UNEXPECTED);
    assertThat(String.join("\n", output))
        .contains("ExceptionInInitializerError", "NumberFormatException");
  }
}
