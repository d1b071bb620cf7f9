package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks on {@code examples/carts} that one node cannot block the others for good. That node is
 * misconfigured, has outlived a restart of all members, or is down.
 *
 * <p>Run it with {@code mvn -Papplications -pl :system-tests -am verify -Dtest=None
 * -Dit.test=CartsClusterIT}.
 */
@Tag("extended")
@Tag("applications")
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
class CartsClusterIT {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final int DOWNED = 255;

  private final CartsMachines machines = new CartsMachines();
  private final CartsClient client = machines.client();
  private final CartsShoppers shoppers = new CartsShoppers();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @BeforeEach
  void startMembers() {
    MEMBERS.forEach(this::start);
  }

  @AfterEach
  void end() {
    machines.killAll();
  }

  @Test
  void a_client_with_a_wrong_list_of_members_is_expelled_and_all_carts_answer_again() {
    machines.awaitReady();
    shoppers.fill(client, 0);

    int wrong = FreePorts.takeConsecutive(3);
    start("d", "-DPORT_A=" + wrong, "-DPORT_B=" + (wrong + 1), "-DPORT_C=" + (wrong + 2));

    awaitExpulsionOfD("it joined the Cluster but asked for no lease");
    shoppers.fillAndCount(client, 0);
  }

  @Test
  void restarted_members_take_over_from_a_surviving_client() {
    start("d");
    machines.awaitReady();
    shoppers.fill(client, 3);

    MEMBERS.forEach(id -> machines.process(id).kill());
    MEMBERS.forEach(machines::kill);
    MEMBERS.forEach(this::start);

    awaitExpulsionOfD("it is not a member of the Cluster that the log serves");
    shoppers.fillAndCount(
        client, 2); // Asks node c: node a exits if it has handed its singletons to node d.
  }

  @Test
  void two_members_form_a_cluster_while_the_one_with_the_lowest_address_is_down() {
    machines.awaitReady();
    shoppers.fill(client, 0);

    machines.killAll();
    start("b");
    start("c");

    machines.awaitReady();
    shoppers.fillAndCount(client, 1);
  }

  private void awaitExpulsionOfD(String reason) {
    RunningProgram d = machines.process("d");
    Waiting.until("the end of d", () -> !d.isAlive(), machines::logs);
    assertThat(d.awaitEnd()).as(d.output()).isEqualTo(DOWNED);
    assertThat(machines.logs())
        .containsPattern(machines.port("d") + "#\\S+ was expelled because " + reason);
  }

  private void start(String id, String... own) {
    List<String> options = new ArrayList<>(List.of(own));
    options.add("-Dconfig.resource=local.conf");
    // On a busy machine, a surviving client would otherwise end before the members are back.
    options.add("-Dpekko-raft.downing.stop-after=3m");
    options.add("-Dpekko-raft.election-timeout=2s");
    machines.start(id, directory.resolve(id), options);
  }
}
