package io.pekkoraft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.Tools;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.Roster;
import io.pekkoraft.journal.JournalPlacement;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.admin.ProjectionStatus;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.TimestampOffset;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the current build opens the data directories and restores the backups of journals
 * written by earlier releases. The "partitioned" journal stores every partition on all nodes, and
 * the "placed" journal stores each on three of five nodes. {@code
 * src/test/compatibility/StoredJournals.java} created the data.
 */
@Tag("slow")
class StoredJournalsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String PARTITIONED = "partitioned.zip";
  private static final String PLACED = "placed.zip";
  private static final List<String> FOUNDERS = List.of("a", "b", "c");
  private static final String SETTINGS = Shop.SETTINGS + "pekko-raft.node.cluster = stored\n";

  /**
   * Each kind of stored data, such as a cart or a price, exists under both names. The "early" data
   * was written before node a's snapshots, and the "late" data after them.
   */
  private static final List<String> NAMES = List.of("early", "late");

  private static final List<String> CUSTOMERS = List.of("ann", "bob", "Jürgen", "dora");
  private static final List<String> ITEMS =
      IntStream.rangeClosed(1, 12).mapToObj(i -> "item " + i).toList();

  @TempDir Path temp;

  private int spawned;

  private record Node(ActorSystem<Void> system, ReplicatedRef<Shop.Amounts> stock) {
    Node(ActorSystem<Void> system) {
      this(system, PekkoRaft.get(system).start(new Shop.Stock()));
    }
  }

  static List<Release> releases() {
    return Release.since(Release.V0_3_0);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void a_cluster_with_a_partitioned_journal_gets_new_node_leases_and_accepts_writes(Release release)
      throws IOException {
    release.unpack(PARTITIONED, temp);
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      String cluster =
          """
          include classpath("pekko-raft-cluster.conf")
          pekko.actor.provider = cluster
          pekko.cluster.seed-nodes = [ "pekko://%s@127.0.0.1:%d" ]
          pekko.cluster.jmx.enabled = off
          pekko-raft.downing.stop-after = 10 s
          """
              .formatted(Systems.NAME, systems.port("a"));
      List<Node> nodes =
          FOUNDERS.stream().map(id -> new Node(systems.start(id, SETTINGS + cluster))).toList();
      checkContent(nodes);
      checkThatWorkContinues(nodes.get(1), release);

      for (Node node : nodes) {
        Waiting.await("a node lease").until(() -> get(PekkoRaft.get(node.system).health()).ready());
        Shop.startSharding(node.system);
      }
      assertThat(get(Shop.addToShardedCart(nodes.get(2).system, "bob-late", "", TIMEOUT)).items())
          .isEqualTo(ITEMS);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void the_log_and_the_backup_record_admitted_and_expelled_nodes(Release release)
      throws IOException {
    release.unpack(PARTITIONED, temp);
    restore("backups/coordination.backup");
    checkClusterNodes("r");
    checkClusterNodes("a", "b", "c");
  }

  /**
   * Checks the stored Cluster nodes. The coordination table runs as an ordinary group, so that
   * downing does not change it.
   */
  private void checkClusterNodes(String... ids) throws IOException {
    String settings = "pekko-raft { node.cluster = stored, coordination.group = unused }";
    List<String> stored = stored("cluster-nodes");
    assertThat(stored).hasSize(4);
    try (Systems systems = new Systems(temp, ids)) {
      List<CoordinationTable> tables = new ArrayList<>();
      for (String id : ids) {
        CoordinationTable table = new CoordinationTable();
        PekkoRaft.get(systems.start(id, settings)).start("coordination", table);
        tables.add(table);
      }
      for (CoordinationTable table : tables) {
        Waiting.await("the roster")
            .untilAsserted(() ->
                assertThat(describe(new Roster(table.view())))
                    .containsExactlyInAnyOrderElementsOf(stored));
      }
    }
  }

  private static Stream<String> describe(Roster roster) {
    return Stream.concat(
        roster.admitted().stream().map(node -> describe(node, "admitted")),
        roster.expulsions().stream().map(one -> describe(one.node(), one.cause().name())));
  }

  private static String describe(ClusterNode node, String state) {
    return node.address() + " " + node.uid() + " " + state;
  }

  @ParameterizedTest
  @MethodSource("releases")
  void a_placed_journal_keeps_its_placement_and_accepts_writes(Release release) throws IOException {
    release.unpack(PLACED, temp);
    String[] ids = {"a", "b", "c", "d", "e"};
    try (Systems systems = new Systems(temp, ids)) {
      List<Node> nodes = Stream.of(ids).map(id -> new Node(systems.start(id, placed(id)))).toList();
      checkContent(nodes);
      JournalPlacement placement = get(RaftJournal.get(nodes.get(0).system).placement(TIMEOUT));
      assertThat(placement.nodes()).map(Object::toString).isEqualTo(stored("placement"));
      assertThat(placement.isSettled()).isTrue();
      assertThat(nodes.stream().flatMap(node -> RaftJournal.get(node.system).members().stream()))
          .hasSize(6);
      checkThatWorkContinues(nodes.get(4), release);
    }
  }

  private static String placed(String id) {
    return SETTINGS + "pekko-raft.journal { replicas = 3, zone = zone-%s }".formatted(id);
  }

  /**
   * In each archive, the directory {@code backups} has one backup file per group, and {@code sets}
   * has a backup set that covers several groups.
   */
  static Stream<Arguments> archives() {
    return Stream.concat(backups(Release.V0_3_0, "backups"), backups(Release.V0_4_0, "sets"));
  }

  private static Stream<Arguments> backups(Release first, String directory) {
    return Release.since(first).stream()
        .flatMap(release ->
            Stream.of(PARTITIONED, PLACED).map(zip -> Arguments.of(release, zip, directory)));
  }

  @ParameterizedTest
  @MethodSource("archives")
  void a_node_that_is_restored_from_the_backups_has_everything(
      Release release, String archive, String directory) throws IOException {
    release.unpack(archive, temp);
    restore(directory);
    try (Systems systems = new Systems(temp, "r")) {
      Node node = new Node(systems.start("r", archive.equals(PLACED) ? placed("r") : SETTINGS));
      checkContent(List.of(node));
      checkThatWorkContinues(node, release);
    }
  }

  /** With {@code offsets = timestamp}, 0.6.0 stored these bytes after the last "early" event. */
  @Test
  void a_projection_continues_from_a_stored_timestamp_offset() throws IOException {
    String time = "2027-01-05T14:34:58.628001Z";
    byte[] bytes = String.join(";", time, time, "Cart|dora-early", "12").getBytes(UTF_8);
    Release.V0_6_0.unpack(PARTITIONED, temp);
    restore("backups");
    try (Systems systems = new Systems(temp, "r")) {
      Node node = new Node(systems.start("r", SETTINGS));
      get(RaftJournal.get(node.system).whenReady(TIMEOUT));
      List<String> handled = new CopyOnWriteArrayList<>();
      var projection = Shop.projection("timed", node.system, handled::add);
      Object offset = SerializationExtension.get(node.system).deserialize(bytes, 39, "TSO").get();
      get(projection.updateOffset(node.system, (TimestampOffset) offset));

      addToCart(node, "ann-early", "new");
      node.system.systemActorOf(projection.behavior(), "timed", Props.empty());

      checkThatOnlyLaterEventsAreHandled(handled);
      Waiting.await("a sequence replaces the timestamp")
          .until(() -> get(projection.storedOffset(node.system)).orElseThrow() instanceof Sequence);
    }
  }

  private void restore(String backups) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    String into = temp.resolve("r").toString();
    int code = Tools.restore(said, temp.resolve(backups).toString(), "--into", into, "--id", "r");
    assertThat(code).as(said.toString(UTF_8)).isZero();
  }

  /**
   * Reads the data through every node. This checks every replica, because a node reads from its
   * local members.
   */
  private void checkContent(List<Node> nodes) throws IOException {
    List<String> events = stored("events");
    // The first five events of each cart were deleted, so only its snapshot has those items.
    assertThat(events).hasSize(NAMES.size() * CUSTOMERS.size() * (ITEMS.size() - 5));
    for (Node node : nodes) {
      get(RaftJournal.get(node.system).whenReady(TIMEOUT));
      assertThat(get(Shop.events(node.system))).isEqualTo(events);
      assertThat(get(node.stock.state()).amounts()).isEqualTo(Map.of("early", 42L, "late", 42L));
      for (String name : NAMES) {
        for (String customer : CUSTOMERS) {
          assertThat(addToCart(node, customer + "-" + name, "")).isEqualTo(ITEMS);
          checkPrice(node, customer, name);
        }
      }
    }
    try (Stream<Path> files = Files.walk(temp, 4)) {
      assertThat(files.map(file -> String.valueOf(file.getFileName())))
          .as("no member has given up its files and fetched the data from another one")
          .noneMatch(name -> name.startsWith("set-aside-") || name.startsWith("damaged-"));
    }
  }

  private static void checkPrice(Node node, String customer, String name) {
    GetObjectResult<String> price =
        get(Shop.prices(node.system).getObject("Price|" + customer + "-" + name));
    boolean wasDeleted = customer.equals("bob");
    assertThat(price.value())
        .isEqualTo(wasDeleted ? Optional.empty() : Optional.of("2.60 for " + customer));
    assertThat(price.revision()).isEqualTo(wasDeleted ? 3 : 2);
  }

  private void checkThatWorkContinues(Node node, Release release) throws IOException {
    for (String name : NAMES) {
      assertThat(get(node.stock.askOnce(name, Duration.ofDays(1), new Shop.Deliver(name, 2))))
          .as("the reply that was stored")
          .isEqualTo(42);
      assertThat(get(node.stock.ask(new Shop.Deliver(name, 1)))).isEqualTo(43);
    }
    get(Shop.prices(node.system).upsertObject("Price|ann-early", 3, "2.70", "prices"));

    // When the data was stored, the projection had handled only the "early" events, which are the
    // first half of all events.
    List<String> events = stored("events");
    String lastHandled = events.get(events.size() / 2 - 1);
    List<String> handled = new CopyOnWriteArrayList<>();
    var projection = Shop.projection("shipping", node.system, handled::add);
    assertThat(get(projection.storedOffset(node.system)))
        .contains(Offset.sequence(Long.parseLong(lastHandled.split(" ", -1)[0])));

    assertThat(addToCart(node, "ann-early", "new")).hasSize(13).endsWith("new");
    node.system.systemActorOf(projection.behavior(), "shipping", Props.empty());
    checkThatOnlyLaterEventsAreHandled(handled);
    if (release != Release.V0_3_0) { // 0.3.0 could not pause a projection.
      checkThatThePausedProjectionResumes(node);
    }
  }

  private void checkThatThePausedProjectionResumes(Node node) throws IOException {
    List<String> handled = new CopyOnWriteArrayList<>();
    var projection = Shop.projection("billing", node.system, handled::add);
    node.system.systemActorOf(projection.behavior(), "billing", Props.empty());
    JournalAdmin admin = JournalAdmin.get(node.system);
    assertThat(get(admin.projections()))
        .filteredOn(ProjectionStatus::isPaused)
        .map(ProjectionStatus::name)
        .containsExactly("billing");
    assertThat(handled).isEmpty();

    get(admin.resume("billing", Shop.ALL_SLICES));
    checkThatOnlyLaterEventsAreHandled(handled);
  }

  private void checkThatOnlyLaterEventsAreHandled(List<String> handled) throws IOException {
    List<String> events = stored("events");
    Waiting.await("the new event is handled")
        .until(() -> handled.stream().anyMatch(line -> line.endsWith("Cart|ann-early 13 new")));
    assertThat(handled.subList(0, handled.size() - 1))
        .isEqualTo(events.subList(events.size() / 2, events.size()));
  }

  /** Asks a new instance of the cart, which has to recover first. */
  private List<String> addToCart(Node node, String id, String item) {
    ActorRef<Shop.Add> cart =
        node.system.systemActorOf(new Shop.Cart(id), "cart-" + spawned++, Props.empty());
    CompletionStage<Shop.Items> answer =
        AskPattern.ask(
            cart, replyTo -> new Shop.Add(item, replyTo), TIMEOUT, node.system.scheduler());
    return get(answer).items();
  }

  private List<String> stored(String file) throws IOException {
    return Files.readAllLines(temp.resolve(file));
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
