package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** After a loss of disks, the nodes must not silently form a new, empty journal. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class JournalFormingTest {
  private static final String JOIN = "pekko-raft.node.join = true\n";

  @TempDir Path backups;

  private static List<String> form(SimulatedEntities entities) {
    return entities.await(entities.cluster().on("b", system -> PekkoRaft.get(system).form(LIMIT)));
  }

  private static List<String> warningsOfForming(SimulatedEntities entities) {
    Logger logger = (Logger) LoggerFactory.getLogger("io.pekkoraft.cluster.GroupForming");
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(logged);
    try {
      assertThat(form(entities)).isNotEmpty();
    } finally {
      logger.detachAppender(logged);
      logger.setLevel(null);
    }
    return logged.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private static void wipeAll(ApplicationCluster cluster) {
    cluster.names().forEach(cluster::crash);
    cluster.names().forEach(id -> cluster.machine(id).disk().wipe());
    cluster.names().forEach(cluster::start);
  }

  /**
   * Asserts that a write does not complete and that no node is ready. Returns the reason that the
   * first node gives.
   */
  private static String assertThatNobodyServes(SimulatedEntities entities) {
    CompletableFuture<String> write = entities.diary("a", "diary").append("lost");
    entities.cluster().elapse(Duration.ofSeconds(8));
    assertThat(write).isNotDone();
    List<RaftHealth> health =
        entities.cluster().names().stream()
            .map(id ->
                entities.await(entities.cluster().on(id, system -> PekkoRaft.get(system).health())))
            .toList();
    assertThat(health).allMatch(one -> one.alive() && !one.ready());
    return health.get(0).reason();
  }

  private static String layout(String replicas, int partitions) {
    return "pekko-raft.journal { replicas = %s, partitions = %d }\n"
        .formatted(replicas, partitions);
  }

  @ParameterizedTest
  @CsvSource({
    "all, 1, journal",
    "all, 2, journal-0-of-2 journal-1-of-2",
    "3, 2, journal-placement"
  })
  void with_join_enabled_the_journal_forms_only_on_request(
      String replicas, int partitions, String groups) {
    try (SimulatedEntities entities =
        SimulatedEntities.start(KIT.config(JOIN + layout(replicas, partitions)))) {
      entities.cluster().elapse(Duration.ofSeconds(3));
      assertThat(form(entities)).containsExactly(groups.split(" ", -1));
      // With replicas = 3, form() forms only the placement group. The partitions form later,
      // without a second call of form().
      entities.cluster().crash("c");
      entities.cluster().start("c");
      entities.awaitReady("a");
      assertThat(entities.await(entities.diary("a", "diary").append("1"))).isEqualTo("1");

      wipeAll(entities.cluster());
      assertThat(assertThatNobodyServes(entities)).contains("raft init");
    }
  }

  @ParameterizedTest
  @CsvSource({"all, 1, 1", "3, 2, 2", "all, 1, 2"})
  void without_join_no_journal_forms_while_backups_of_an_earlier_one_exist(
      String replicas, int partitions, int partitionsAfterwards) {
    String schedule = "pekko-raft.backup { every = 2 s, directory = \"%s\" }\n".formatted(backups);
    try (SimulatedEntities entities =
        SimulatedEntities.start(KIT.config(schedule + layout(replicas, partitions)))) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("a");
      entities.await(entities.diary("a", "diary").append("1"));
      cluster.elapse(Duration.ofSeconds(3));

      cluster.crash("a");
      cluster.machine("a").disk().wipe();
      cluster.start("a");
      entities.awaitReady("a");
      assertThat(entities.await(entities.diary("a", "diary").append("2"))).isEqualTo("12");

      cluster.names().forEach(id -> cluster.configure(id, layout(replicas, partitionsAfterwards)));
      wipeAll(cluster);
      assertThat(assertThatNobodyServes(entities))
          .contains("there is a backup of an earlier one", backups.toString(), "raft init");

      assertThat(warningsOfForming(entities)).anyMatch(line -> line.contains(backups.toString()));
      entities.awaitReady("a");
      assertThat(entities.await(entities.diary("b", "other").append("new"))).isEqualTo("new");
    }
  }

  /**
   * The other group is the coordination group. It forms by itself at the first start, so the data
   * directories are not empty when the processes restart.
   */
  @Test
  void an_unreadable_backup_prevents_forming_even_on_nodes_that_have_other_groups()
      throws IOException {
    Files.writeString(backups.resolve("journal.backup"), "damaged");
    String settings =
        "pekko-raft { coordination.start = at-once, backup { every = 1 h, directory = \"%s\" } }"
            .formatted(backups);
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.config(settings))) {
      ApplicationCluster cluster = entities.cluster();
      cluster.elapse(Duration.ofSeconds(5));
      cluster.names().forEach(cluster::crash);
      cluster.names().forEach(cluster::start);

      assertThat(assertThatNobodyServes(entities)).contains("possibly in " + backups, "raft init");
    }
  }

  @Test
  void turning_on_placement_forms_only_the_placement_group() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.config(JOIN))) {
      ApplicationCluster cluster = entities.cluster();
      form(entities);
      entities.await(entities.diary("a", "diary").append("1"));
      for (String id : cluster.names()) {
        cluster.crash(id);
        cluster.configure(id, layout("3", 1));
        cluster.start(id);
        entities.awaitReady(id);
      }

      assertThat(form(entities)).containsExactly("journal-placement");
      cluster.elapse(Duration.ofSeconds(5));
      assertThat(entities.await(entities.diary("c", "diary").append("2"))).isEqualTo("12");
    }
  }

  /**
   * The founders a, b and c lose their disks. The nodes d, e and f still form a majority, both in
   * the partition and in the placement group.
   */
  @Test
  void founders_that_lose_their_disks_together_rejoin_the_existing_journal() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append("a", "old");
      journal.add("def");
      journal.retire("ab");
      journal.settle();
      for (String id : each("ab")) {
        RaftMember table = journal.member("d", "journal-placement");
        Configuration present = journal.ask("d", any -> table.status()).configuration();
        Configuration fewer =
            present.withLearner(Objects.requireNonNull(present.member(NodeId.of(id))));
        journal.ask("d", any -> table.changeMembers(present, fewer, LIMIT));
      }

      each("abc").forEach(journal::wipe);
      each("abc").forEach(journal.cluster::start);

      assertThat(journal.append("a", "+a")).containsOnly("old+a");
      journal.settle();
      assertThat(journal.append("d", "+d")).containsOnly("old+a+d");
    }
  }
}
