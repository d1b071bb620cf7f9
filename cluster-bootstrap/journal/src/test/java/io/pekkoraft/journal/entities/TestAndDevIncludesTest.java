package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.actor.RaftDowningProvider;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code pekko-raft-test.conf} and {@code pekko-raft-dev.conf} on top of a production
 * configuration. Their use with Pekko's test kits for persistence is covered by the example project
 * {@code carts}.
 */
class TestAndDevIncludesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final EntityTypeKey<Cart.Add> CARTS = EntityTypeKey.create(Cart.Add.class, "Cart");
  private static final String TEST = "include classpath(\"pekko-raft-test.conf\")\n";
  private static final String DEV = "include classpath(\"pekko-raft-dev.conf\")\n";
  private static final String SECRET =
      """
      include classpath("pekko-raft-secret.conf")
      pekko-raft.secret.file = "/only/in/production"
      """;
  private static final String INCLUDES =
      """
      include classpath("pekko-raft-journal.conf")
      include classpath("pekko-raft-cluster.conf")
      pekko.actor.provider = cluster
      pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
      pekko.cluster.jmx.enabled = off
      """;

  @TempDir Path directory;
  private final List<ActorTestKit> kits = new ArrayList<>();

  @AfterEach
  void shutDown() {
    kits.forEach(ActorTestKit::shutdownTestKit);
    kits.clear();
    assertThat(directory.resolve("real")).doesNotExist();
  }

  private String production() {
    return INCLUDES
        + """
        pekko-raft.node {
          id = a
          data-dir = "%s"
          join = true
          members = [
            { id = a, host = 127.0.0.1, port = %d }
            { id = b, host = 127.0.0.1, port = %d }
            { id = c, host = 127.0.0.1, port = %d }
          ]
        }
        """
            .formatted(
                directory.resolve("real"), FreePorts.take(), FreePorts.take(), FreePorts.take());
  }

  private String dev() {
    return DEV + "pekko-raft.node.data-dir = \"%s\"\n".formatted(directory.resolve("dev"));
  }

  private static ActorTestKit create(String application) {
    return ActorTestKit.create("shop", ConfigFactory.load(ConfigFactory.parseString(application)));
  }

  private ActorTestKit start(String application) {
    ActorTestKit kit = create(application);
    kits.add(kit);
    return kit;
  }

  private static RecipientRef<Cart.Add> sharded(ActorTestKit kit) {
    ClusterSharding sharding = ClusterSharding.get(kit.system());
    sharding.init(Entity.of(CARTS, entity -> new Cart(entity.getEntityId())));
    return sharding.entityRefFor(CARTS, "ann");
  }

  private static List<String> add(ActorTestKit kit, RecipientRef<Cart.Add> cart, String item) {
    TestProbe<List<String>> items = kit.createTestProbe();
    cart.tell(new Cart.Add(item, items.ref()));
    return items.receiveMessage(PATIENCE);
  }

  private void assertEntityRunsWithoutRaft(String application) {
    ActorTestKit kit = start(application);
    assertThat(add(kit, kit.spawn(new Cart("ann")), "tea")).containsExactly("tea");
    assertThat(kit.system().hasExtension(PekkoRaft.Id.getInstance())).isFalse();
  }

  @Test
  void a_test_needs_no_list_of_members() {
    assertEntityRunsWithoutRaft(INCLUDES + TEST);
  }

  @Test
  void a_test_can_use_the_local_provider() {
    assertEntityRunsWithoutRaft(production() + TEST + "pekko.actor.provider = local");
  }

  @Test
  void the_test_config_ignores_the_production_port_secret_and_data_directory() {
    assertEntityRunsWithoutRaft(production() + SECRET + TEST);
  }

  @Test
  void sharding_and_singletons_run_in_a_test_without_an_id() {
    ActorTestKit kit =
        start(production() + "pekko-raft.node { id = \"\", data-dir = \"\" }\n" + TEST);
    Cluster cluster = Cluster.get(kit.system());
    cluster.join(cluster.selfAddress());
    ActorRef<Cart.Add> singleton =
        ClusterSingleton.get(kit.system()).init(SingletonActor.of(new Cart("one"), "one"));

    assertThat(add(kit, sharded(kit), "tea")).containsExactly("tea");
    assertThat(add(kit, singleton, "milk")).containsExactly("milk");
  }

  @Test
  void the_test_config_resolves_without_reference_conf_and_environment_variables() {
    String application =
        INCLUDES
            + "pekko-raft.node { id = ${NO_SUCH_ID}, data-dir = ${NO_SUCH_DIRECTORY} }\n"
            + "jdbc-read-journal = ${pekko-raft.journal.query}\n";
    assertThat(
            ConfigFactory.parseString(application + TEST)
                .resolve()
                .getString("jdbc-read-journal.class"))
        .isEqualTo(ConfigFactory.defaultReference().getString("pekko-raft.journal.query.class"));
  }

  @Test
  void the_test_config_overrides_every_pekko_setting_that_refers_to_raft_downing_or_the_journal() {
    assertThat(ConfigFactory.parseString(INCLUDES + TEST).getConfig("pekko").entrySet())
        .noneMatch(entry ->
            entry.getValue().unwrapped().toString().matches(".*raft\\.(downing|journal).*"));
  }

  @Test
  void turning_only_downing_off_gives_an_error_that_names_the_test_config() {
    ActorTestKit kit =
        start(
            INCLUDES
                + "pekko-raft { journal.enabled = off, downing.mode = off }, pekko.actor.provider ="
                + " local");
    assertThatThrownBy(() -> new RaftDowningProvider(kit.system().classicSystem()))
        .hasMessageContaining("include pekko-raft-test.conf");
  }

  @Test
  void using_the_real_journal_in_a_test_gives_an_error_that_names_the_dev_config() {
    ActorTestKit kit = start(production() + TEST);
    assertThatThrownBy(() -> RaftJournal.get(kit.system()))
        .hasMessageContaining("pekko-raft-dev.conf");
  }

  @Test
  void the_include_that_the_error_recommends_is_enough_for_a_replicated_state() {
    var counter = Replicated.of("counter", 0L, Long.class, Long::sum);
    ActorTestKit bare = start("");
    assertThatThrownBy(() -> PekkoRaft.get(bare.system()).start(counter))
        .hasMessageContaining(DEV.strip());

    assertThat(PekkoRaft.get(start(dev()).system()).start(counter).ask(1L))
        .succeedsWithin(PATIENCE)
        .isEqualTo(1L);
  }

  @Test
  void one_node_runs_alone_and_has_its_events_after_a_restart_on_another_port() {
    String application =
        production()
            + """
            pekko.cluster.min-nr-of-members = 3
            pekko-raft.journal { partitions = 2, replicas = 3 }
            pekko-raft.autopilot.preferred-leaders = [a]
            pekko-raft.backup { every = 1 hour, directory = ${NO_SUCH_DIRECTORY} }
            """
            + SECRET
            + dev();
    ActorTestKit first = start(application);
    assertThat(add(first, sharded(first), "tea")).containsExactly("tea");
    shutDown();

    ActorTestKit second = start(application);
    assertThat(add(second, sharded(second), "milk")).containsExactly("tea", "milk");
    PekkoRaft raft = PekkoRaft.get(second.system());
    Waiting.await("readiness")
        .until(() -> raft.health().toCompletableFuture().join(), RaftHealth::ready);
  }

  @Test
  @Tag("slow")
  void several_nodes_share_the_journal_with_the_settings_that_the_manual_shows()
      throws IOException {
    String page = Files.readString(Checkout.file("docs/develop.md"));
    String shown = page.substring(page.indexOf("## Run several nodes")).split("```", 3)[1];
    String application =
        production()
            + """
            pekko-raft.lane.port = %d
            pekko-raft.backup { every = 1 hour, directory = ${NO_SUCH_DIRECTORY} }
            """
                .formatted(FreePorts.take())
            + shown;
    for (String id : List.of("a", "b", "c")) {
      String own =
          "pekko-raft.node { id = %s, data-dir = \"%s\" }".formatted(id, directory.resolve(id));
      Cluster node = Cluster.get(start(application + own).system());
      node.join(kits.get(0).system().address());
    }
    for (ActorTestKit kit : kits) {
      PekkoRaft raft = PekkoRaft.get(kit.system());
      Waiting.await("readiness")
          .until(() -> raft.health().toCompletableFuture().join(), RaftHealth::ready);
    }

    ActorTestKit first = kits.get(0);
    ActorTestKit last = kits.get(2);
    assertThat(add(first, first.spawn(new Cart("ann")), "tea")).containsExactly("tea");
    assertThat(add(last, last.spawn(new Cart("ann")), "milk")).containsExactly("tea", "milk");
  }

  @Test
  void the_dev_config_is_refused_with_several_members() {
    assertThatThrownBy(() -> start(dev() + production()))
        .hasStackTraceContaining("Include pekko-raft-dev.conf after your own settings");
  }

  @Test
  @Tag("slow")
  void with_the_dev_config_a_long_process_pause_stops_no_entity() throws Exception {
    String hasty = "pekko-raft { downing.stop-after = 500 ms, request-timeout = 3 s }\n";
    try (RunningProgram node =
        Program.java(Writer.class, "-XX:TieredStopAtLevel=1")
            .with(production() + hasty + dev())
            .start()) {
      node.awaitOutput("stored 20.");
      var frozen = node.freeze();
      try (frozen) {
        Waiting.letPass(Duration.ofSeconds(5));
      }
      long stored = node.output().lines().filter(line -> line.startsWith("stored")).count();
      node.awaitOutput("stored " + (stored + 200) + ".");
      assertThat(node.output()).doesNotContain("lease lost", "Failed to persist");
    }
  }

  /** Writes without a break, and ends at the first write that gets no answer. */
  static final class Writer {
    private Writer() {}

    public static void main(String[] arguments) {
      ActorTestKit kit = create(arguments[0]);
      try {
        RecipientRef<Cart.Add> cart = sharded(kit);
        while (true) {
          System.out.println("stored " + add(kit, cart, "tea").size() + ".");
        }
      } finally {
        kit.shutdownTestKit();
      }
    }
  }
}
