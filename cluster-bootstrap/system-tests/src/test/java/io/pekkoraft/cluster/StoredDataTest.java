package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.directory.LostMajorityTest;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.tool.LogAction;
import io.pekkoraft.persistence.tool.LogTool;
import io.pekkoraft.server.kv.KeyValueStore;
import io.pekkoraft.server.kv.ServerState;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotOffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that the current build opens data directories written by earlier releases. For each
 * release, the test data holds the directories of three crashed nodes. {@code
 * src/test/compatibility/StoredData.java} created them and shows what they contain.
 */
@Tag("slow")
class StoredDataTest {
  private static final List<String> IDS = List.of("a", "b", "c");

  @TempDir Path temp;

  /**
   * The current log tool must print the same terms, votes, members and log hashes as the log tool
   * of the release that wrote the data.
   */
  @ParameterizedTest
  @EnumSource
  void events_and_snapshots_match_the_dump_of_the_release(Release release) throws IOException {
    release.unpack("nodes.zip", temp);
    for (String id : IDS) {
      ByteArrayOutputStream said = new ByteArrayOutputStream();
      LogTool.run(LogAction.DUMP, temp.resolve(id), new PrintStream(said, true, UTF_8), System.err);
      List<Map<String, Object>> now = lines(said.toString(UTF_8));
      List<Map<String, Object>> before = lines(Files.readString(temp.resolve(id + ".dump")));
      assertThat(before).hasSizeGreaterThan(50);
      for (Map<String, Object> line : before) {
        assertThat(now)
            .as("%s", line)
            .anyMatch(found -> found.entrySet().containsAll(line.entrySet()));
      }
    }
  }

  private static List<Map<String, Object>> lines(String dump) {
    return dump.lines().map(line -> ConfigFactory.parseString(line).root().unwrapped()).toList();
  }

  @ParameterizedTest
  @EnumSource
  void an_upgraded_application_resumes_with_its_stored_state(Release release) throws Exception {
    release.unpack("nodes.zip", temp);
    Map<String, KeyValueStore> keys = new TreeMap<>();
    Map<String, KeyValueStore> stock = new TreeMap<>();
    AtomicLong token = new AtomicLong();
    CompletableFuture<String> notes = new CompletableFuture<>();
    try (Systems systems = new Systems(temp, IDS.toArray(String[]::new))) {
      for (String id : IDS) {
        ActorSystem<Void> system = systems.start(id, "pekko-raft.node.cluster = stored");
        ServerState served = new ServerState(); // the server's state machine
        PekkoRaft.get(system).start("kv", served);
        keys.put(id, served.store());
        start(system, "stock", stock.computeIfAbsent(id, any -> new KeyValueStore()));
        RaftSingleton.get(system)
            .init(
                RaftSingletonActor.<String>of(
                        given -> {
                          token.accumulateAndGet(given.value(), Math::max);
                          return Behaviors.ignore();
                        },
                        "invoice-numbers")
                    .withStopMessage("stop"));
        if (id.equals("a")) {
          ((ExtendedActorSystem) Adapter.toClassic(system))
              .systemActorOf(Props.create(Notes.class, () -> new Notes(notes)), "notes");
        }
      }
      for (KeyValueStore store : keys.values()) {
        awaitAll("kv", store);
      }
      for (KeyValueStore store : stock.values()) {
        awaitAll("stock", store);
      }
      assertThat(notes.get(20, TimeUnit.SECONDS))
          .isEqualTo(
              "note 1; note 2; note 3; note 4; note 5; note 6; note 7; note 8; note 9; note 10; ");
      Systems.await("the singleton acts again", () -> token.get() > 0);
      assertThat(token.get())
          .isGreaterThan(Long.parseLong(Files.readString(temp.resolve("token"))));
    }
  }

  /** The recovery also preserves the events of the application's own persistent actor. */
  @Test
  void the_groups_of_an_old_release_are_recovered_from_a_single_surviving_member()
      throws Exception {
    Release.V0_1_0.unpack("nodes.zip", temp);
    try (LostMajority lost = LostMajorityTest.inspectSurvivors(temp.resolve("a"))) {
      lost.recoverInPlace(new Random(1)::nextLong);
    }
    KeyValueStore keys = new KeyValueStore();
    KeyValueStore stock = new KeyValueStore();
    CompletableFuture<String> notes = new CompletableFuture<>();
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      ActorSystem<Void> system = systems.start("a", "pekko-raft.node.cluster = stored");
      start(system, "kv", keys);
      start(system, "stock", stock);
      ((ExtendedActorSystem) Adapter.toClassic(system))
          .systemActorOf(Props.create(Notes.class, () -> new Notes(notes)), "notes");
      awaitAll("kv", keys);
      awaitAll("stock", stock);
      assertThat(notes.get(20, TimeUnit.SECONDS)).startsWith("note 1; ").endsWith("note 10; ");
    }
  }

  @Test
  void a_group_from_an_old_release_can_change_its_members() throws Exception {
    Release.V0_1_0.unpack("nodes.zip", temp);
    String settings = "pekko-raft.node.cluster = stored\n";
    try (Systems systems = new Systems(temp, "a", "b", "c", "d")) {
      List<RaftGroup> groups = new ArrayList<>();
      for (String id : IDS) {
        groups.add(start(systems.start(id, settings), "kv", new KeyValueStore()));
      }
      KeyValueStore store = new KeyValueStore();
      groups.add(start(systems.start("d", settings + "pekko-raft.node.join = true"), "kv", store));
      awaitAll("kv", store);
      Systems.awaitVoter(groups.get(0), "d");

      RaftGroup d = groups.get(3);
      Systems.await("a is removed", () -> remove(d, "a"));
      // Nodes b and c are a majority, so node d may get the reply to its request before it gets the
      // entry that removes node a.
      Systems.await(
          "d knows that a is removed", () -> configuration(d).member(NodeId.of("a")) == null);
      assertThat(configuration(d).members())
          .extracting(member -> member.id().value())
          .containsExactly("b", "c", "d");
    }
  }

  private static Configuration configuration(RaftGroup group) {
    return group.status().toCompletableFuture().join().configuration();
  }

  private static boolean remove(RaftGroup group, String id) {
    Configuration present = configuration(group);
    return present.member(NodeId.of(id)) == null
        || group
                .changeMembers(present, present.without(NodeId.of(id)), Duration.ofSeconds(20))
                .toCompletableFuture()
                .join()
            instanceof MembershipOutcome.Changed;
  }

  private static RaftGroup start(ActorSystem<Void> system, String group, KeyValueStore store) {
    return PekkoRaft.get(system).start(group, store);
  }

  /** Waits until the store holds all keys and values that the release committed. */
  private void awaitAll(String group, KeyValueStore store) throws IOException {
    Map<String, String> expected =
        Files.readAllLines(temp.resolve(group)).stream()
            .map(line -> line.split("\t", -1))
            .collect(
                Collectors.toMap(
                    line -> URLDecoder.decode(line[0], UTF_8),
                    line -> new String(Base64.getDecoder().decode(line[1]), UTF_8)));
    assertThat(expected).hasSizeGreaterThanOrEqualTo(40);
    Systems.await("all keys of " + group, () -> text(store).equals(expected));
  }

  private static Map<String, String> text(KeyValueStore store) {
    Map<String, String> text = new TreeMap<>();
    store.view().entries().forEach((key, value) -> text.put(key, new String(value, UTF_8)));
    return text;
  }

  /**
   * An application's own persistent actor, which only replays its stored events and writes none.
   */
  private static final class Notes extends AbstractPersistentActor {
    private final CompletableFuture<String> recovered;
    private String notes = "";

    Notes(CompletableFuture<String> recovered) {
      this.recovered = recovered;
    }

    @Override
    public String persistenceId() {
      return "notes";
    }

    @Override
    public String journalPluginId() {
      return "pekko-raft.persistence.journal";
    }

    @Override
    public String snapshotPluginId() {
      return "pekko-raft.persistence.snapshot-store";
    }

    @Override
    public Receive createReceive() {
      return emptyBehavior();
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(SnapshotOffer.class, offer -> notes = (String) offer.snapshot())
          .match(String.class, note -> notes += note)
          .match(RecoveryCompleted.class, done -> recovered.complete(notes))
          .build();
    }
  }
}
