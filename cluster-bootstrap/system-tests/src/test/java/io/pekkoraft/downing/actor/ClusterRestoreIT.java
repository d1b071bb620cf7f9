package io.pekkoraft.downing.actor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cli.Tools;
import io.pekkoraft.cluster.MembershipReport;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.NodeAgent.State;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a restore and a recovery after a Pekko Cluster has lost its disks. The Cluster uses downing
 * and the replicated journal. The steps are those of {@code docs/operations/backup.md} and {@code
 * docs/operations/lost-majority.md}.
 */
@Tag("extended")
@Tag("downing")
class ClusterRestoreIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final EntityTypeKey<String> KEY = EntityTypeKey.create(String.class, "notebook");
  private static final List<String> IDS = List.of("0", "1", "2", "3", "4", "5", "6", "7");
  private static final int WITHOUT_MEMBER = 3;
  private static final String JOIN = "pekko-raft.node.join = true\n";

  /** Disables failure detection, so that a busy machine is not mistaken for a network partition. */
  private static final String SETTINGS =
      GatedSystems.INCLUDE
          + """
          include classpath("pekko-raft-journal.conf")
          pekko.cluster.failure-detector.acceptable-heartbeat-pause = 1h
          """;

  @TempDir Path temp;
  @TempDir Path backups;
  @TempDir Path lostDisks;

  private final Map<String, String> answers = new ConcurrentHashMap<>();

  @Test
  void sharded_entities_continue_in_a_new_cluster_after_a_restore_and_after_a_recovery()
      throws IOException {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      startAndWrite(nodes, "saved");
      backUp(nodes, "coordination");
      backUp(nodes, "journal");
      assertThat(write(nodes, 0, "lost")).containsOnly("saved lost");
      loseWithDisks(nodes, 0, 1, 2);

      restore(nodes, 0);
      start(nodes, 0, 0, "");
      addOthers(nodes);
      start(nodes, WITHOUT_MEMBER, 0, "");
      untilReady(nodes, 0, 1, 2, WITHOUT_MEMBER);
      nodes.untilUp(0, 4);
      assertThat(write(nodes, WITHOUT_MEMBER, "restored")).containsOnly("saved restored");

      untilJournalIsOnDisk(nodes, 1);
      nodes.kill(0, 1, 2);
      loseWithDisks(nodes, 0, 2);

      recover(nodes, 1);
      start(nodes, 1, 1, JOIN);
      nodes.untilEnded(WITHOUT_MEMBER);
      start(nodes, WITHOUT_MEMBER, 1, "");
      untilReady(nodes, 1, WITHOUT_MEMBER);
      assertThat(write(nodes, WITHOUT_MEMBER, "recovered"))
          .containsOnly("saved restored recovered");
    }
  }

  @Test
  void a_backup_of_the_journal_is_enough_if_the_restored_node_lists_only_itself()
      throws IOException {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      startAndWrite(nodes, "saved");
      backUp(nodes, "journal");
      loseWithDisks(nodes, 0, 1, 2);

      restore(nodes, 0);
      start(nodes, 0, 0, nodes.members(0));
      addOthers(nodes);

      untilReady(nodes, 0, 1, 2);
      assertThat(write(nodes, 2, "restored")).containsOnly("saved restored");
    }
  }

  // --- the operator

  private void backUp(GatedSystems nodes, String group) {
    Path file = backups.resolve(group + ".backup");
    member(nodes, 0, group).incrementalBackup(file, LIMIT).toCompletableFuture().join();
  }

  private void restore(GatedSystems nodes, int node) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    String into = nodes.data(node).toString();
    int exit = Tools.restore(out, backups.toString(), "--into", into, "--id", "n" + node);
    assertThat(exit).as(out.toString(UTF_8)).isZero();
  }

  private static void recover(GatedSystems nodes, int node) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    String survivor = nodes.data(node).toString();
    int exit = Tools.recover(InputStream.nullInputStream(), out, survivor, "--yes");
    assertThat(exit).as(out.toString(UTF_8)).isZero();
  }

  private void addOthers(GatedSystems nodes) {
    for (int node = 1; node <= 2; node++) {
      start(nodes, node, 0, JOIN);
      MembershipReport report =
          PekkoRaft.get(nodes.get(0)).promoteMember("n" + node, LIMIT).toCompletableFuture().join();
      assertThat(report.isDone()).as("%s", report).isTrue();
    }
  }

  private static void untilReady(GatedSystems nodes, int... ready) {
    nodes.untilIs(State.RUNNING, ready);
    for (int node : ready) {
      PekkoRaft raft = PekkoRaft.get(nodes.get(node));
      nodes.until(node + " is ready", () -> raft.health().toCompletableFuture().join().ready());
    }
  }

  // --- the losses

  private void loseWithDisks(GatedSystems nodes, int... lost) throws IOException {
    nodes.kill(lost);
    Path away = Files.createTempDirectory(lostDisks, "loss");
    for (int node : lost) {
      Files.move(nodes.data(node), away.resolve("n" + node));
    }
  }

  /**
   * Waits for the survivor to catch up, because a recovery keeps only the writes that the survivor
   * has stored.
   */
  private static void untilJournalIsOnDisk(GatedSystems nodes, int survivor) {
    long committed =
        IntStream.range(0, 3).mapToLong(i -> journal(nodes, i).commitIndex()).max().orElseThrow();
    nodes.until(
        "the survivor has stored all confirmed writes",
        () -> {
          RaftStatus status = journal(nodes, survivor);
          return status.commitIndex() >= committed && status.durableIndex() >= committed;
        });
  }

  private static RaftStatus journal(GatedSystems nodes, int node) {
    return member(nodes, node, "journal").status().toCompletableFuture().join();
  }

  private static RaftGroup member(GatedSystems nodes, int node, String group) {
    return PekkoRaft.get(nodes.get(node)).group(group).orElseThrow();
  }

  // --- the application

  private void startAndWrite(GatedSystems nodes, String word) {
    IntStream.range(0, 3).forEach(node -> start(nodes, node, 0, ""));
    untilReady(nodes, 0, 1, 2);
    assertThat(write(nodes, 0, word)).containsOnly(word);
  }

  private void start(GatedSystems nodes, int node, int seed, String more) {
    nodes.start(node, seed, SETTINGS + more);
    var unused =
        ClusterSharding.get(nodes.get(node))
            .init(Entity.of(KEY, entity -> new Notebook(entity.getEntityId())));
  }

  /** Sends the word until every entity has stored it, and returns their states. */
  private List<String> write(GatedSystems nodes, int asking, String word) {
    ClusterSharding sharding = ClusterSharding.get(nodes.get(asking));
    nodes.until(
        "all entities have stored '" + word + "'",
        () -> {
          List<String> waiting =
              IDS.stream().filter(id -> !answers.getOrDefault(id, "").endsWith(word)).toList();
          waiting.forEach(id -> sharding.entityRefFor(KEY, id).tell(word));
          return waiting.isEmpty();
        });
    return IDS.stream().map(answers::get).toList();
  }

  /** Appends each word once, however often it is sent, and answers with its whole text. */
  private final class Notebook extends EventSourcedBehavior<String, String, String> {
    private final String id;

    Notebook(String id) {
      super(PersistenceId.of(KEY.name(), id));
      this.id = id;
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<String, String, String> commandHandler() {
      return (text, word) ->
          (text.contains(word) ? Effect().none() : Effect().persist(word))
              .thenRun((String now) -> answers.put(id, now));
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return (text, word) -> (text + " " + word).strip();
    }
  }
}
