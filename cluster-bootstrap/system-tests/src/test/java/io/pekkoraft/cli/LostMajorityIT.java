package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.RunningProgram;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's recovery commands after two of a group's four members have lost their disks.
 */
@Tag("extended")
class LostMajorityIT {
  private static final String RECOVERY = "The server";

  @TempDir Path home;

  @Test
  void the_commands_of_the_manual_recover_the_group() throws Exception {
    try (Manual manual = new Manual("docs/operations/lost-majority.md", home)) {
      try (RunningProgram cluster = manual.begin("bin/run-cluster --nodes 4")) {
        cluster.awaitOutput("==> leader: ");
        manual.write("greeting");
        cluster.terminate();
        cluster.awaitEnd();
      }
      manual.type("rm -r data/b data/d");
      manual.substitute("bin/raft recover", "echo yes | bin/raft recover");

      assertThat(manual.type(RECOVERY, "bin/raft recover data/a data/c"))
          .contains(
              "group 'kv', members: a, b, c, d",
              "a has entries",
              "c has entries",
              "done: start 'a'");
      manual.type(RECOVERY, "mv data/c data/c.kept");
      manual.begin(RECOVERY, "bin/run-node a").awaitOutput("HTTP at");

      manual.begin(RECOVERY, "bin/run-node c --join").awaitOutput("HTTP at");
      assertThat(manual.type("bin/raft add c")).endsWith("c votes");
      assertThat(manual.type("curl -s --retry 20 http://127.0.0.1:8083/kv/greeting"))
          .endsWith("greeting");

      assertThat(manual.remainingCommands()).as("untested commands").isEmpty();
    }
  }
}
