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
 * A data directory on a volume that belongs to root and to a group, as Kubernetes mounts it for a
 * pod with {@code runAsUser} and {@code fsGroup}. Only root can become the users that this needs.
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

  /** Opens a data directory and one of its groups, as the user that this process belongs to. */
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

  /** May read all files, as the class path may be where only root can, but not write them. */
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
  void it_serves_a_node_whose_group_may_write_also_after_a_change_of_its_user() throws Exception {
    assertThat(open(1500, volume)).isEqualTo("opened");
    // What Kubernetes does at each mount.
    shell("chown -R :" + GROUP + " . && chmod -R g+rwX . && find . -type d -exec chmod g+s {} +");
    assertThat(open(1600, volume)).isEqualTo("opened");
    assertThat(open(1600, volume.resolve("node"))).isEqualTo("opened");
  }

  @Test
  void it_is_refused_with_what_helps_if_others_can_read_or_write_it() throws Exception {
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
  void it_is_refused_with_what_helps_if_the_node_cannot_write_it() throws Exception {
    shell("chmod g-w .");
    assertThat(open(1500, volume))
        .contains("belongs to the user 'root'")
        .endsWith("chown -R USER '" + volume + "'.");
    shell("chown -R 1500 .");
    assertThat(open(1500, volume)).isEqualTo("opened");
  }
}
