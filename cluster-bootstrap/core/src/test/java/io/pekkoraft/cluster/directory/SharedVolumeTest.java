package io.pekkoraft.cluster.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
class SharedVolumeTest {
  private static final int GROUP = 2000;

  @TempDir Path temporary;
  private Path volume = Path.of("");

  static boolean canBecomeAnotherUser() throws Exception {
    return run(as(1500, List.of("true"))).equals("");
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
  private static List<String> as(int user, List<String> command) {
    List<String> line =
        new ArrayList<>(
            List.of(
                "setpriv",
                "--reuid=" + user,
                "--regid=" + user,
                "--groups=" + GROUP,
                "--inh-caps=-all,+dac_read_search",
                "--ambient-caps=-all,+dac_read_search",
                "--bounding-set=-all,+dac_read_search"));
    line.addAll(command);
    return line;
  }

  private static String run(List<String> line) throws IOException, InterruptedException {
    Process process;
    try {
      process = new ProcessBuilder(line).redirectErrorStream(true).start();
    } catch (IOException noSuchProgram) {
      return noSuchProgram.toString();
    }
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return process.waitFor() == 0 ? output : "failed: " + output;
  }

  private String open(int user, Path directory) throws IOException, InterruptedException {
    return run(
        as(
            user,
            List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Node.class.getName(),
                directory.toString())));
  }

  private void shell(String command) throws IOException, InterruptedException {
    assertThat(run(List.of("sh", "-c", "cd '" + volume + "' && " + command))).isEmpty();
  }

  @BeforeEach
  void mount() throws IOException, InterruptedException {
    volume = Files.createDirectory(temporary.resolve("volume"));
    run(List.of("chmod", "755", temporary.toString()));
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
