package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server and {@code raft} as real processes, which get the secret from their environment. */
@Tag("slow")
class SecretIT {
  private final String member = "127.0.0.1:" + FreePorts.take();

  @TempDir Path temp;

  private static Program raft(Object... arguments) {
    return Program.java(RaftCommand.class, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
        .with(arguments);
  }

  private Program members() {
    return raft("members", "--member", member, "--timeout", 30);
  }

  private Program server() {
    return raft("server")
        .variables(
            Map.of(
                "PEKKO_RAFT_NODE_ID",
                "a",
                "PEKKO_RAFT_DATA_DIR",
                temp.resolve("data").toString(),
                "PEKKO_RAFT_MEMBERS",
                "a@" + member + "/" + FreePorts.take()));
  }

  @Test
  void the_variable_alone_secures_a_server_and_raft_names_a_wrong_or_missing_secret()
      throws Exception {
    String secret = raft("secret").output().strip();
    assertThat(secret).matches("[0-9a-f]{64}");
    Path file = Files.writeString(temp.resolve("secret"), secret + "\r\n");
    try (RunningProgram server = server().variable("PEKKO_RAFT_SECRET", secret).start()) {
      server.awaitOutput("HTTP at");
      assertThat(members().variable("PEKKO_RAFT_SECRET_FILE", file).output()).contains(member);
      assertFails(members().variable("PEKKO_RAFT_SECRET", secret + "0"), 1, "has another secret");
      assertFails(members(), 1, "needs the group's secret");
      assertFails(members().variable("PEKKO_RAFT_SECRET", "hunter2"), 2, "at least 32");
      assertThat(server.output()).doesNotContain(secret, "is ignored", "ERROR");
    }
  }

  @Test
  void a_server_that_other_machines_could_reach_refuses_to_start_without_a_secret() {
    assertFails(
        server().variable("PEKKO_RAFT_BIND_HOST", "0.0.0.0"),
        OperatorException.CONFIGURATION,
        "PEKKO_RAFT_SECRET",
        "pekko-raft.trust-network = on");
    assertThat(temp.resolve("data")).doesNotExist();
  }

  private static void assertFails(Program program, int exitCode, String... texts) {
    Program.Ended ended = program.run();
    assertThat(ended.output()).contains(texts).doesNotContain("\tat ");
    assertThat(ended.exitCode()).isEqualTo(exitCode);
  }
}
