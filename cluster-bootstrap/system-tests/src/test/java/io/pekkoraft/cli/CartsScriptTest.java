package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the {@code raft} script of {@code examples/carts} while the application is not running. */
@Tag("slow")
class CartsScriptTest {
  private final int port = FreePorts.take();

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {"restore absent --into data --id a", "recover absent", "log verify absent"})
  void the_script_does_not_add_the_member_option_to_an_offline_command(String command) {
    assertThat(raft(command)).contains("absent").doesNotContain("--member");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--json health", "journal status"})
  void an_online_command_contacts_the_local_pod_by_default(String command) {
    assertThat(raft(command)).contains("127.0.0.1:" + port).doesNotContain("unknown option");
  }

  @Test
  void the_user_can_name_another_member() {
    String other = "127.0.0.1:" + FreePorts.take();
    assertThat(raft("health --member " + other)).contains(other);
  }

  private String raft(String command) {
    return Program.of("sh", Checkout.file("examples/carts/raft"))
        .with(List.of(command.split(" ", -1)))
        .in(directory)
        .variable(
            "PATH", Path.of(System.getProperty("java.home"), "bin") + ":" + System.getenv("PATH"))
        .variable("CLASSPATH", Program.CLASS_PATH)
        .variable("POD_IP", "127.0.0.1")
        .variable("PORT", port)
        .run()
        .output();
  }
}
