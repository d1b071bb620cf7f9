package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.directory.DirectoryTree;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's procedures for plain machines on {@code examples/carts}. After each procedure,
 * it kills a node to check that the cluster still tolerates a failure. Several procedures share one
 * cluster, because starting the nodes takes most of the time.
 *
 * <p>Run it with {@code mvn -Papplications -pl :system-tests -am verify -Dtest=None
 * -Dit.test=CartsProceduresIT}.
 */
@Tag("extended")
@Tag("applications")
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class CartsProceduresIT {
  private static final String MEMBERS = "operations/members.md";
  private static final String BACKUP = "operations/backup.md";
  private static final String LOST_MAJORITY = "operations/lost-majority.md";
  private static final Pattern ADDRESS = Pattern.compile("host = carts-(.), port = 2551");

  /**
   * The timeouts are long, so that a slow node on a busy machine is not mistaken for a dead one.
   */
  private static final String SETTINGS =
      """
      include classpath("local.conf")
      pekko-raft { election-timeout = 2 s, downing.stop-after = 8 s }
      """;

  private final CartsMachines machines = new CartsMachines();
  private final CartsClient client = machines.client();
  private final CartsShoppers shoppers = new CartsShoppers();
  private String settings = SETTINGS;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @AfterEach
  void end() {
    machines.killAll();
  }

  @Test
  void the_carts_survive_member_changes_a_lost_disk_and_a_recovery() throws IOException {
    form();

    addD();
    killAndShop("c");

    replaceDiskOfC();
    killAndShop("b");
    restart("b");

    removeD();
    killAndShop("c");

    rebuildFromA(Procedure.of(LOST_MAJORITY, "Recover the group"));
    killAndShop("a");
    restart("a");

    replaceCWithD();
    type("a", commands("Choose who leads"));
    killAndShop("b");
    Waiting.until(
        "b is expelled",
        () -> client.get(0, "/raft?nodes").contains("\"state\":\"down\""),
        machines::logs);
    assertThat(type("a", commands("Ask an application")))
        .contains("coordination: 2 of 3", "journal-3-of-4: 2 of 3");

    restart("b"); // The configuration of b still lists c instead of d.
    awaitVoters("a b d");
  }

  @Test
  void placed_partitions_are_backed_up_repaired_and_restored() throws IOException {
    settings += "pekko-raft.journal.replicas = 3\n";
    form();
    Files.createDirectory(directory.resolve("backups"));
    String backUp = Procedure.of(BACKUP, "Back up an application").block("sh");
    type("a", backUp);

    repairOnePartition();
    killAndShop("b");
    restart("b");

    type("a", backUp);
    shoppers.fillAfterBackup(client, 0);

    rebuildFromA(Procedure.of(BACKUP, "Restore an application"));
    killAndShop("a");
  }

  @Test
  void the_read_model_is_rebuilt_while_its_entities_run() throws IOException {
    form();
    assertThat(client.get(0, "/raft?nodes")).contains("\"name\":\"c\"");

    String rebuild = Procedure.of("operations/journal.md", "Rebuild a read model").block("sh");
    assertThat(type("a", rebuild.replace("|tea", "|product-1")))
        .contains("stopped the running entities Product|product-1");

    // If the product entity had kept its old state in memory, it would have ignored the replayed
    // events, and its total would include only this new cart.
    client.putUntilConfirmed(0, "/carts/late/product-1", 100);
    client.awaitAnswer(
        0, "/products/product-1", "200 {\"inCarts\":" + (CartsShoppers.CARTS + 100) + "}");
  }

  private void form() throws IOException {
    Procedure forming = Procedure.of("operations/first-start.md", "In production");
    settings += "pekko-raft.node.join = true\n"; // as the restore and the recovery ask
    startThree();
    type("a", forming.block(""));
    machines.awaitReady();
    shoppers.fillAndCount(client, 0);
  }

  private void addD() throws IOException {
    start(
        "d",
        Procedure.of(MEMBERS, "Replace a member").block("hocon")
            + "pekko-raft.node.members += { id = c, host = carts-c, port = 2551 }");
    type("a", commands("Add a member"));
    assertThat(voters()).containsOnly("a b c d");
  }

  private void replaceDiskOfC() throws IOException {
    DirectoryTree.deleteLocal(data("c"));
    restart("c");
    awaitVoters("a b c d");
  }

  private void removeD() throws IOException {
    type("a", commands("Remove a member"));
    assertThat(voters()).containsOnly("a b c");
    machines.kill("d");
    DirectoryTree.deleteLocal(data("d"));
  }

  private void replaceCWithD() throws IOException {
    List<Procedure> steps = Procedure.of(MEMBERS, "Replace a member").steps(3);
    start("d", steps.get(0).block("hocon"));
    type("a", steps.get(1).block("sh"));
    machines.kill("c");
  }

  private void repairOnePartition() throws IOException {
    machines.kill("a");
    type("a", Procedure.of(LOST_MAJORITY, "Repair one partition").command("raft restore"));
    assertThat(directory.resolve("a.kept-1")).isDirectory();
    restart("a");
    awaitVoters("a b c");
  }

  /**
   * Follows the restore or the recovery procedure. They differ only in the command of their second
   * step.
   */
  private void rebuildFromA(Procedure procedure) throws IOException {
    List<Procedure> steps = procedure.steps(4);
    machines.killAll();
    type("a", steps.get(1).block("sh"));
    type("b", steps.get(2).block("sh"));
    type("c", steps.get(2).block("sh"));
    startThree();
    machines.awaitReady();
    awaitVoters("a b c");
  }

  private void killAndShop(String id) {
    machines.kill(id);
    shoppers.fillAndCount(client, machines.numbers().get(0));
  }

  private void startThree() throws IOException {
    for (String id : List.of("a", "b", "c")) {
      start(id, "");
    }
    machines.awaitStarted();
  }

  private void restart(String id) throws IOException {
    start(id, "");
    machines.awaitReady();
  }

  private void start(String id, String ownSettings) throws IOException {
    String own =
        ADDRESS
            .matcher(ownSettings)
            .replaceAll(host -> "host = 127.0.0.1, port = " + machines.port(host.group(1)))
            .replace("/var/lib/carts", data(id).toString());
    Path file = Files.writeString(directory.resolve(id + ".conf"), settings + own);
    machines.start(id, data(id), List.of("-Dconfig.file=" + file));
  }

  private Path data(String id) {
    return directory.resolve(id);
  }

  private void awaitVoters(String ids) {
    Waiting.await("the voters " + ids).untilAsserted(() -> assertThat(voters()).containsOnly(ids));
  }

  private List<String> voters() throws IOException {
    return CartsSample.voters(type("a", Procedure.of(MEMBERS).command("raft members")));
  }

  private static String commands(String heading) throws IOException {
    return Procedure.of(MEMBERS, heading).block("sh");
  }

  /**
   * Runs commands from the manual as if on a node's machine. Only the addresses and directories in
   * them are replaced.
   */
  private String type(String id, String commands) {
    String here =
        commands
            .replaceAll("\\S+:2551", "127.0.0.1:" + machines.port("a"))
            .replace("/var/lib/carts", id)
            .replace("/var/backups/carts", "backups");
    return CartsSample.typed(here).in(directory).output();
  }
}
