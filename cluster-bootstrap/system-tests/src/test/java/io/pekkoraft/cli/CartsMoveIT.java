package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.directory.DirectoryTree;
import io.pekkoraft.testing.Postgresql;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Migrates {@code examples/carts} from {@link Postgresql} to the replicated journal in simulated
 * Kubernetes pods, and then runs the manual's operating procedures. After each procedure, it kills
 * a pod to check that the cluster still tolerates a failure.
 *
 * <p>Run it with {@code mvn -Papplications -pl :system-tests -am verify -Dtest=None
 * -Dit.test=CartsMoveIT}.
 */
@Tag("extended")
@Tag("applications")
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class CartsMoveIT {
  private static final String KUBERNETES = "operations/kubernetes.md";
  private static final String JOURNAL = "operations/journal.md";
  private static final List<Integer> MEMBERS = List.of(0, 1, 2);
  private static final int EVENTS_FOR_A_SNAPSHOT = 100;

  private final CartsShoppers shoppers = new CartsShoppers();
  private CartsPods pods;
  private CartsClient client;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @BeforeEach
  void createService() throws IOException {
    pods = new CartsPods(directory);
    client = pods.client();
  }

  @AfterEach
  void end() {
    pods.close();
  }

  @Test
  void the_carts_are_imported_inspected_restored_and_recovered() throws IOException {
    try (CartsDatabase database = new CartsDatabase(directory)) {
      shopOn(database);
      importFrom(database);
    }
    pods.startReady(MEMBERS);
    pods.process(0).awaitOutput(Procedure.of("move.md").command("In force: journal"));
    client.awaitAnswer(0, "/carts/ann", "200 {\"items\":{\"milk\":" + EVENTS_FOR_A_SNAPSHOT + "}}");

    lookAtCart();
    skipFailingEvent();
    assertMetricsOfAlerts();
    eraseCart();
    replayProjection();
    killAndShop(0);
    client.awaitAnswer(1, "/carts/42", "200 {\"items\":{}}");

    pods.runBackupJob(); // The job tries pod 0 first, which is down.
    shoppers.fillAfterBackup(client, 1);
    rebuildFromFirstPod("Back up and restore");
    killAndShop(0);

    DirectoryTree.deleteLocal(pods.data(0));
    pods.startReady(List.of(0));
    pods.assertThreeVoters();
    killAndShop(1);

    rebuildFromFirstPod("Recover after the loss of a majority");
    killAndShop(0);
  }

  private void shopOn(CartsDatabase database) throws IOException {
    database.createTables();
    int port = FreePorts.take();
    CartsClient old = new CartsClient(port);
    try (RunningProgram node = database.startCarts(port)) {
      node.awaitOutput("Serving carts");
      shoppers.fill(old, 0);
      old.putUntilConfirmed(0, "/carts/42/tea", 2);
      old.putUntilConfirmed(0, "/carts/42/X", 1);
      for (int quantity = 1; quantity <= EVENTS_FOR_A_SNAPSHOT; quantity++) {
        old.putUntilConfirmed(0, "/carts/ann/milk", quantity);
      }
      Waiting.until("a snapshot", () -> database.count("snapshot") == 1, node::output);
    }
    database.removeNameOfX("Cart|42");
    database.addState("Customer|ann"); // The manual's erase command also names this id.
  }

  private void importFrom(CartsDatabase database) throws IOException {
    pods.addToImage(CartsDatabase.JARS, database.settings());
    startMigration(1, "serve");
    startMigration(2, "serve");
    startMigration(0, "import");
    pods.process(1).awaitOutput("This member is running");
    pods.process(2).awaitOutput("This member is running");
    RunningProgram importing = pods.process(0);
    importing.awaitOutput("Waiting for");
    follow("move.md", "java io.pekkoraft.cli.RaftCommand init").output();

    assertThat(importing.awaitEnd()).as(importing.output()).isZero();
    assertThat(importing.output())
        .contains(
            "Copied and compared " + database.count("event_journal") + " events",
            " 1 snapshots and 1 durable states");
    pods.stop(List.of(1, 2));
  }

  /** Starts the command from move.md, and checks that the Kubernetes page shows the same one. */
  private void startMigration(int pod, String action) throws IOException {
    String command =
        Procedure.of("move.md").command("java io.pekkoraft.cli.MigrateJournal " + action);
    assertThat(Procedure.of(KUBERNETES).command("kubectl exec -it carts-" + pod + " -- java"))
        .endsWith(command.replaceFirst("java", "-Dconfig.resource=kubernetes.conf"));
    pods.start(pod, command);
  }

  private void lookAtCart() throws IOException {
    assertThat(journal("ids").output().lines()).contains("Cart|42", "Cart|ann");
    assertThat(journal("events").output()).containsIgnoringWhitespaces("\"product\":\"tea\"");
  }

  private void skipFailingEvent() throws IOException {
    Program.Ended stuck =
        Waiting.await("a stuck projection")
            .until(
                journal("projections")::run,
                it -> it.output().contains("is stuck at number 2 of Cart|42"));
    assertThat(stuck.exitCode()).isOne();
    client.awaitAnswer(0, "/products/milk", "200 {\"inCarts\":0}");

    journal("skip").output();
    client.awaitAnswer(0, "/products/milk", "200 {\"inCarts\":" + EVENTS_FOR_A_SNAPSHOT + "}");
  }

  private void assertMetricsOfAlerts() {
    for (int pod : MEMBERS) {
      assertThat(pods.scrape(pod))
          .containsPattern("pekko_raft_has_leader\\{.*group=\"journal\"")
          .containsPattern("pekko_raft_has_leader\\{.*group=\"coordination\"")
          .contains(
              "pekko_raft_downing_state{",
              "pekko_raft_disk_free_bytes{",
              "pekko_raft_journal_failed_total{");
    }
    assertThat(MEMBERS)
        .map(pods::scrape)
        .anyMatch(metrics -> metrics.contains("pekko_raft_journal_projection_lag_seconds{"));
  }

  /**
   * An entity must be stopped before it is erased. This cart is not running, because it has had no
   * request since the migration.
   */
  private void eraseCart() throws IOException {
    assertThat(journal("erase 'Cart|42'").output())
        .contains("erased from the stores and logs of carts-0, carts-1, carts-2");
  }

  /**
   * Pauses, resets and resumes the projection. The three commands are derived from the manual's
   * {@code raft journal skip} command, because the manual shows arguments only for that one.
   */
  private void replayProjection() throws IOException {
    String skip = Procedure.of(JOURNAL).command("raft journal skip");
    pods.exec(0, skip.replace("skip", "pause")).output();
    pods.exec(0, skip.replace("skip", "reset")).output();
    assertThat(journal("projections").output()).contains("paused", "none");
    pods.exec(0, skip.replace("skip", "resume")).output();
  }

  /**
   * Follows the restore or the recovery procedure. The two differ only in the command that they run
   * in a temporary pod.
   */
  private void rebuildFromFirstPod(String heading) throws IOException {
    Procedure procedure = Procedure.of(KUBERNETES, heading);
    List<Procedure> steps = procedure.steps(4);
    MEMBERS.forEach(pods::kill);
    pods.runJob(procedure.command("command: [").replaceAll("command: \\[|[,\\]]", ""));
    for (String claim : steps.get(2).page().find("data-carts-(\\d)")) {
      DirectoryTree.deleteLocal(pods.data(Integer.parseInt(claim)));
    }
    pods.startReady(MEMBERS);
    pods.assertThreeVoters();
  }

  private void killAndShop(int pod) {
    pods.kill(pod);
    shoppers.fillAndCount(client, 2);
  }

  private Program journal(String beginning) throws IOException {
    return follow(JOURNAL, "raft journal " + beginning);
  }

  /**
   * Returns a command from a page of the manual, ready to run in the first pod. The command is
   * adapted to the address and the configuration of that pod.
   */
  private Program follow(String page, String beginning) throws IOException {
    return pods.exec(
        0,
        Procedure.of(page)
            .command(beginning)
            .replaceAll("\\S+:2551", pods.remoting(0))
            .replaceFirst("^java", "java -Dconfig.resource=kubernetes.conf"));
  }
}
