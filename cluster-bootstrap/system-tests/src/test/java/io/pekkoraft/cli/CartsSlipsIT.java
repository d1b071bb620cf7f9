package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.directory.DirectoryTree;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs operating procedures on {@code examples/carts} under load, and makes an operator's mistakes
 * (slips): a step is left out, done twice, done on the wrong node, or interrupted. No confirmed
 * write may be lost, and each refusal has to say what to do. {@code SlipsTest} covers the mistakes
 * that can be tested in the simulator.
 *
 * <p>Run it with {@code mvn -Papplications -pl :system-tests -am verify -Dtest=None
 * -Dit.test=CartsSlipsIT}, and append {@code #METHOD} for one case.
 */
@Tag("extended")
@Tag("applications")
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
class CartsSlipsIT {
  /**
   * The timeouts are long, so that a slow node on a busy machine is not mistaken for a dead one.
   */
  private static final List<String> OPTIONS =
      List.of(
          "-Dconfig.resource=local.conf",
          "-Dpekko-raft.node.join=true",
          "-Dpekko-raft.election-timeout=2s",
          "-Dpekko-raft.downing.stop-after=8s");

  private final CartsMachines machines = new CartsMachines();
  private final String ask = " --member carts@127.0.0.1:" + machines.port("a");
  private final CartsLoad load = new CartsLoad(machines.client(), 0);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @BeforeEach
  void form() {
    List.of("a", "b", "c").forEach(this::start);
    machines.awaitStarted();
    done("init" + ask);
    machines.awaitReady();
    load.requireConfirmedWrites();
  }

  @AfterEach
  void end() {
    machines.killAll();
    load.close();
  }

  @Test
  void restoring_one_node_from_a_backup_while_the_others_serve_loses_no_write() throws IOException {
    Files.createDirectory(directory.resolve("backups"));
    done("backup backups" + ask);
    load.requireConfirmedWrites();
    loseDisk("c");
    assertThat(refused("restore backups --into b --id b --replace")).contains("stop that process");
    assertThat(done("restore backups --into c --id c")).contains("Stop all other nodes");

    start("c");
    machines.process("c").awaitOutput("is still running on the node");
    load.requireConfirmedWrites();

    machines.kill("c");
    start("c");
    assertThat(machines.process("c").awaitEnd()).isNotZero();
    assertThat(machines.process("c").output()).contains("join with an empty data directory");
    loseDisk("c");
    start("c");
    machines.awaitReady();
    load.requireConfirmedWrites();
  }

  @Test
  void a_needless_recovery_loses_no_write_when_it_is_interrupted_repeated_and_undone()
      throws IOException {
    machines.kill("c");
    try (RunningProgram recovery = raft("recover c").start()) {
      Waiting.await("the recovery writes")
          .until(() -> Files.exists(directory.resolve("c.anew/UNFINISHED")) || !recovery.isAlive());
    }
    if (Files.notExists(directory.resolve("c.kept-1"))) {
      done("recover c");
    }
    assertThat(refused("recover c")).contains("no majority is lost");

    start("c");
    machines.process("c").awaitOutput("is still running on the node");
    load.requireConfirmedWrites();

    loseDisk("c");
    Files.move(directory.resolve("c.kept-1"), directory.resolve("c"));
    start("c");
    machines.awaitReady();
    load.requireConfirmedWrites();
  }

  @Test
  void premature_mistaken_or_repeated_member_changes_lose_no_write() {
    done("init" + ask);
    assertThat(refused("replace c d --wait 3" + ask)).contains("d has not asked to join");
    machines.kill("c");
    assertThat(refused("remove b --wait 3" + ask)).contains("answer");
    load.requireConfirmedWrites();

    assertThat(done("replace c b" + ask)).contains("2 voters remain", "raft add");
    assertThat(refused("replace c b" + ask)).contains("c is no member");
    load.requireConfirmedWrites();
  }

  private void start(String id) {
    machines.start(id, directory.resolve(id), OPTIONS);
  }

  private void loseDisk(String id) throws IOException {
    machines.kill(id);
    DirectoryTree.deleteLocal(directory.resolve(id));
  }

  private Program raft(String command) {
    return CartsSample.typed("raft " + command).in(directory);
  }

  private String done(String command) {
    return raft(command).output();
  }

  private String refused(String command) {
    Program.Ended ended = raft(command).run();
    assertThat(ended.exitCode()).as(ended.output()).isEqualTo(1);
    return ended.output();
  }
}
