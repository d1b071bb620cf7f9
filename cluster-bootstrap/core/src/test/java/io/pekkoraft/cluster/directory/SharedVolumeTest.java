package io.pekkoraft.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a data directory on a volume that belongs to root and to a Unix group. Kubernetes mounts a
 * volume this way for a pod with {@code runAsUser} and {@code fsGroup}. The test switches users, so
 * it runs only as root.
 */
@EnabledIf("canBecomeAnotherUser")
@Tag("extended")
@Tag("machine")
class SharedVolumeTest {
  private static final int GROUP = 2000;

  @TempDir Path temporary;
  private Path volume = Path.of("");

  static boolean canBecomeAnotherUser() {
    try {
      return Program.of("true").under(as(1500)).run().exitCode() == 0;
    } catch (UncheckedIOException noSuchProgram) {
      return false;
    }
  }

  /** A child process that opens a data directory and one of its groups. */
  static final class Node {
    private Node() {}

    public static void main(String[] arguments) throws IOException {
      Path path = Path.of(arguments[0]);
      try (DataDirectory data =
          DataDirectory.open(
              new DirectoryStorageProvider(), path, "demo", NodeId.of("a"), () -> 1)) {
        data.group("shop").markStarted();
        System.out.print("opened");
      } catch (OperatorException refused) {
        System.out.print(refused.getMessage());
      }
    }
  }

  /**
   * Returns the command prefix for running as a user. The prefix gives the process the right to
   * read all files, because the class path might be readable only by root.
   */
  private static List<String> as(int user) {
    return List.of(
        "setpriv",
        "--reuid=" + user,
        "--regid=" + user,
        "--groups=" + GROUP,
        "--inh-caps=-all,+dac_read_search",
        "--ambient-caps=-all,+dac_read_search",
        "--bounding-set=-all,+dac_read_search");
  }

  private String open(int user, Path directory) {
    return Program.java(Node.class, "-XX:TieredStopAtLevel=1")
        .with(directory)
        .under(as(user))
        .output();
  }

  private void shell(String command) {
    assertThat(Program.of("sh", "-c", command).in(volume).output()).isEmpty();
  }

  @BeforeEach
  void mount() throws IOException {
    volume = Files.createDirectory(temporary.resolve("volume"));
    Program.of("chmod", "755", temporary).output();
    shell("chown 0:" + GROUP + " . && chmod 2775 .");
  }

  @Test
  void a_group_writable_volume_is_accepted_even_after_the_user_changes() throws Exception {
    assertThat(open(1500, volume)).isEqualTo("opened");
    // Kubernetes does this at each mount.
    shell("chown -R :" + GROUP + " . && chmod -R g+rwX . && find . -type d -exec chmod g+s {} +");
    assertThat(open(1600, volume)).isEqualTo("opened");
    assertThat(open(1600, volume.resolve("node"))).isEqualTo("opened");
  }

  @Test
  void a_volume_that_others_can_access_is_rejected_with_a_chmod_command() throws Exception {
    shell("chmod o+w .");
    String chmod = "as its owner 'root': chmod -R o-rwx '" + volume + "'.";
    assertThat(open(1500, volume)).contains("can change what is in it").endsWith(chmod);
    shell("chmod -R o-rwx .");
    assertThat(open(1500, volume)).isEqualTo("opened");

    shell("chmod o+rx . IDENTITY");
    assertThat(open(1500, volume)).contains("has access to 'IDENTITY'").endsWith(chmod);
    shell("chmod -R o-rwx .");
    assertThat(open(1500, volume)).isEqualTo("opened");
  }

  @Test
  void a_volume_that_the_node_cannot_write_is_rejected_with_a_chown_command() throws Exception {
    shell("chmod g-w .");
    assertThat(open(1500, volume))
        .contains("belongs to the user 'root'")
        .endsWith("chown -R USER '" + volume + "'.");
    shell("chown -R 1500 .");
    assertThat(open(1500, volume)).isEqualTo("opened");
  }
}
