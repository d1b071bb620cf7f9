package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a {@code raft lock} process handles SIGTERM. */
@Tag("slow")
class LockSignalIT {
  /**
   * A script that starts a child process, which ignores SIGTERM and runs until the file {@code $0}
   * is deleted. The script's own shell exits on SIGTERM.
   */
  private static final String WORKER =
      "(trap '' TERM; echo runs; while [ -e \"$0\" ]; do sleep 0.1; done) & wait";

  @Test
  void the_lock_is_kept_until_the_children_of_the_command_have_ended(@TempDir Path directory)
      throws Exception {
    Path work = Files.createFile(directory.resolve("work"));
    try (MockNodes nodes = new MockNodes("a")) {
      nodes.on("POST /locks/l", "200 {'token':7}");
      nodes.on("DELETE /locks/l", "204 ");
      String node = "--node=" + nodes.address("a");
      try (RunningProgram holder =
          Tool.start(RaftCommand.class, "lock", "l", node, "--", "sh", "-c", WORKER, work)) {
        holder.awaitOutput("runs");
        holder.terminate();
        int before = nodes.requests("POST").size();
        Waiting.until(
            "the lock is renewed twice, or released",
            () -> nodes.requests("POST").size() > before + 1 || !nodes.requests("DELETE").isEmpty(),
            holder::output);
        assertThat(nodes.requests("DELETE")).as(holder.output()).isEmpty();

        Files.delete(work);
        assertThat(holder.awaitEnd()).isEqualTo(143);
        assertThat(nodes.requests("DELETE")).hasSize(1);
      }
    }
  }
}
