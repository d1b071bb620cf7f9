package io.pekkoraft.cli;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Launcher;
import io.pekkoraft.cli.command.SignalGuard;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cluster.Counter;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;

/**
 * Sends SIGTERM to commands that are halfway through their work. The extended tests need only time,
 * and {@code .ci/extended processes} runs them.
 */
@Tag("slow")
class InterruptedCommandIT {
  private static final int TERMINATED = 143;

  @TempDir Path backups;
  @TempDir Path data;

  @Test
  void a_backup_of_the_server_leaves_no_file() {
    interruptBackupInto("monday.backup");
  }

  @Tag("extended")
  @Test
  void a_backup_of_the_server_leaves_no_set() {
    interruptBackupInto(".");
  }

  private void interruptBackupInto(String target) {
    try (MockNodes nodes = new MockNodes("a")) {
      nodes.on("GET /backup", MockNodes.STALL);
      try (RunningProgram backup =
          Tool.start(
              RaftCommand.class, "backup", backups.resolve(target), "--node", nodes.address("a"))) {
        Waiting.until("a file is being written", this::hasUnfinishedFile, backup::output);
        backup.terminate();
        assertThat(backup.awaitEnd()).isEqualTo(TERMINATED);
        assertThat(backups).as(backup.output()).isEmptyDirectory();
      }
    }
  }

  private boolean hasUnfinishedFile() throws IOException {
    try (Stream<Path> files = Files.walk(backups)) {
      return files.anyMatch(file -> file.toString().endsWith(".part"));
    }
  }

  /** With {@code --stale}, a group that does not answer would keep its previous backup. */
  @Tag("extended")
  @Test
  void a_backup_of_an_application_leaves_no_set() {
    CompletableFuture<Boolean> hasStarted = new CompletableFuture<>();
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> mayGoOn = new CompletableFuture<>();
    Counter slow =
        new Counter() {
          @Override
          public void writeSnapshot(OutputStream out) throws IOException {
            if (hasStarted.isDone()) {
              begun.complete(true);
              mayGoOn.join();
            }
            super.writeSnapshot(out);
          }
        };
    try (Systems systems = new Systems(data, "a")) {
      PekkoRaft raft = PekkoRaft.get(systems.start("a", ""));
      Systems.count(raft.start("fetched-first", new Counter()), "one");
      Systems.count(raft.start("slow", slow), "one");
      hasStarted.complete(true);
      String member = Systems.NAME + "@127.0.0.1:" + systems.port("a");
      try (RunningProgram backup =
          Tool.start(RaftCommand.class, "backup", backups, "--member", member, "--stale")) {
        Waiting.until(
            "the second group writes its snapshot",
            () -> begun.isDone() || !backup.isAlive(),
            backup::output);
        assertThat(begun).as(backup.output()).isDone();
        assertThat(backups).isNotEmptyDirectory();
        backup.terminate();
        assertThat(backup.awaitEnd()).isEqualTo(TERMINATED);
        assertThat(backups).as(backup.output()).isEmptyDirectory();
      } finally {
        mayGoOn.complete(true);
      }
    }
  }

  /** Completes its work in spite of the signal, as a restore does in its last steps. */
  @Command(name = "late")
  public static final class FinishesAnyway extends Subcommand {
    public static void main(String[] arguments) {
      Launcher.exit(FinishesAnyway::new, arguments);
    }

    @Override
    protected int run(Console console) {
      SignalGuard.writing(() -> {
        console.say("writing");
        return catchThrowable(new CountDownLatch(1)::await);
      });
      new CompletableFuture<Boolean>().completeOnTimeout(true, 500, MILLISECONDS).join();
      console.say("the directory is replaced");
      return DONE;
    }
  }

  @Tag("extended")
  @Test
  void a_command_still_says_what_it_has_done() {
    try (RunningProgram command = Tool.start(FinishesAnyway.class)) {
      command.awaitOutput("writing");
      command.terminate();
      assertThat(command.awaitEnd()).isEqualTo(TERMINATED);
      assertThat(command.output()).contains("the directory is replaced");
    }
  }

  @Tag("extended")
  @Test
  void a_server_that_is_still_starting_stops_as_requested() throws IOException {
    stopServerAt("starts on Java", "");
  }

  @Tag("extended")
  @Test
  void a_server_whose_start_hangs_stops_as_requested() throws IOException {
    stopServerAt(
        HangingDisk.HANGS,
        "pekko-raft.node.storage-provider = \"" + HangingDisk.class.getName() + '"');
  }

  /** A disk that never answers. */
  public static final class HangingDisk implements StorageProvider {
    static final String HANGS = "the disk hangs";

    @Override
    public Storage open(Path directory) {
      System.out.println(HANGS);
      return new CompletableFuture<Storage>().join();
    }

    @Override
    public List<String> directories(Path directory) {
      return List.of();
    }
  }

  private void stopServerAt(String output, String more) throws IOException {
    try (Systems ports = new Systems(data, "a", "http")) {
      String settings =
          "pekko-raft.node { id = a, data-dir = \"%s\", http.port = %d }\n%s"
              .formatted(ports.data("a"), ports.port("http"), ports.members("a"));
      Path file = Files.writeString(data.resolve("node.conf"), settings + more);
      try (RunningProgram server = Tool.start(RaftCommand.class, "server", "--config", file)) {
        server.awaitOutput(output);
        server.terminate();
        assertThat(server.awaitEnd()).as(server.output()).isZero();
      }
    }
  }
}
