package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.MembershipReport;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The processes a to f are the pods of a StatefulSet. Their settings differ only in the id, and the
 * tests follow the procedures of {@code docs/operations/kubernetes.md}.
 */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // each test starts the pods with its own settings
class SharedConfigurationTest {
  private static final String UNPLACED = "pekko-raft.journal.partitions = 2";
  private static final String PLACED = "pekko-raft.journal { partitions = 2, replicas = 3 }";
  private static final Duration PAUSE = Duration.ofMillis(200);

  private SimulatedEntities entities;
  private ApplicationCluster cluster;

  @AfterEach
  void stop() {
    entities.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {UNPLACED, PLACED})
  void scaling_the_pods_up_or_down_does_not_change_the_members_of_any_group(String settings) {
    startThree(settings);
    Configuration before = members("coordination");
    SteadyDiaries writer = write("a");

    each("def").forEach(cluster::start);
    for (String id : each("def")) {
      awaitReady(id);
      assertThat(raft(id).isMember()).isFalse();
      assertThat(entities.await(entities.diary(id, "shared").append(id))).endsWith(id);
      assertThat(cluster.machine(id).disk().directories("/data")).isEmpty();
    }
    each("def").forEach(cluster::crash);
    assertWritesSucceed(writer);

    // Scaling to fewer pods than pekko-raft.node.members lists causes only a temporary outage.
    each("bc").forEach(cluster::terminate);
    cluster.elapse(Duration.ofSeconds(30));
    each("bc").forEach(cluster::start);
    each("abc").forEach(this::awaitReady);
    assertThat(entities.await(entities.diary("b", "shared").read())).isEqualTo("def");
    assertThat(members("coordination")).isEqualTo(before);
    for (RaftMember partition : RaftJournal.get(cluster.system("a")).members()) {
      assertThat(members(partition.identity().group()).describe()).isEqualTo("a, b, c");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {UNPLACED, PLACED})
  void a_rolling_update_extends_the_member_list_to_five(String settings) {
    startThree(settings);
    each("def").forEach(cluster::start);
    each("def").forEach(this::awaitReady);
    entities.await(entities.diary("e", "shared").append("as a client"));
    SteadyDiaries oldList = write("a");

    configure("abcde");
    roll("f");
    SteadyDiaries newList = write("f");
    roll("e");
    assertThat(members("coordination").describe())
        .as("a pod in the member list is already a voter when it becomes ready")
        .isEqualTo("a, b, c, e");
    roll("dcb");
    assertWritesSucceed(oldList);
    roll("a");
    assertWritesSucceed(newList);
    assertThat(members("coordination").describe()).isEqualTo("a, b, c, d, e");

    if (settings.equals(PLACED)) {
      awaitSettled();
      assertThat(each("de"))
          .anyMatch(id -> !RaftJournal.get(cluster.system(id)).members().isEmpty());
    } else {
      each("ab").forEach(cluster::crash);
    }
    assertThat(entities.await(entities.diary("e", "shared").read())).isEqualTo("as a client");
  }

  @ParameterizedTest
  @ValueSource(strings = {UNPLACED, PLACED})
  void removed_members_become_clients_on_empty_volumes(String settings) {
    startThree(settings);
    configure("abcde");
    each("de").forEach(cluster::start);
    each("de").forEach(this::awaitReady);
    roll("cba");
    SteadyDiaries writer = write("a");

    for (String id : each("ed")) {
      if (settings.equals(PLACED)) {
        entities.await(cluster.on("a", system -> RaftJournal.get(system).retire(id, LIMIT)));
        awaitSettled();
      }
      MembershipReport removal = ask("a", raft -> raft.removeMember(id, LIMIT));
      assertThat(removal.isDone()).as(removal::toString).isTrue();
    }
    for (String id : each("ed")) {
      cluster.terminate(id);
      cluster.machine(id).disk().wipe();
    }
    assertWritesSucceed(writer);
    configure("abc");
    roll("cba");
    each("de").forEach(cluster::start);
    each("de").forEach(this::awaitReady);

    assertWritesSucceed(write("e"));
    assertThat(raft("e").isMember()).isFalse();
    assertThat(members("coordination").describe()).isEqualTo("a, b, c");
  }

  // --- the StatefulSet

  private void startThree(String settings) {
    ApplicationTestKit kit =
        SimulatedEntities.KIT
            .processes(6)
            .config(settings)
            .config(
                """
                pekko-raft.node { unlisted = client, join = true }
                pekko-raft { coordination.start = at-once, heartbeat-interval = 100 ms }
                """);
    for (String id : each("abcdef")) {
      kit = kit.config(id, list("abc"));
    }
    entities = SimulatedEntities.start(kit);
    cluster = entities.cluster();
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(ask("d", PekkoRaft::health).ready())
        .as("a client is not ready before the groups are formed")
        .isFalse();
    List<String> formed = ask("d", raft -> raft.form(LIMIT));
    assertThat(formed).contains("coordination");
    each("def").forEach(cluster::crash);
    each("abc").forEach(this::awaitReady);
  }

  private static String list(String ids) {
    return "pekko-raft.node.members = %s\n"
        .formatted(
            each(ids).stream()
                .map(id -> "{ id = %s, host = %s, port = 2551 }".formatted(id, id))
                .toList());
  }

  private void configure(String listed) {
    cluster.names().forEach(id -> cluster.configure(id, list(listed)));
  }

  private void roll(String ids) {
    for (String id : each(ids)) {
      cluster.terminate(id);
      cluster.start(id);
      awaitReady(id);
    }
  }

  // --- queries and assertions

  private PekkoRaft raft(String id) {
    return PekkoRaft.get(cluster.system(id));
  }

  private <T> T ask(String id, Function<PekkoRaft, CompletionStage<T>> question) {
    return entities.await(cluster.on(id, system -> question.apply(PekkoRaft.get(system))));
  }

  private Configuration members(String group) {
    return ask("a", raft -> raft.group(group).orElseThrow().status()).configuration();
  }

  private void awaitReady(String id) {
    Supplier<RaftHealth> health = () -> ask(id, PekkoRaft::health);
    poll(() -> health.get().ready(), () -> id + ": " + health.get().reason());
  }

  private void awaitSettled() {
    cluster.elapse(Duration.ofSeconds(1));
    poll(
        () ->
            entities
                .await(cluster.on("a", system -> RaftJournal.get(system).placement(LIMIT)))
                .isSettled(),
        () -> "the placement is settled");
  }

  private void poll(BooleanSupplier condition, Supplier<String> what) {
    Duration end = cluster.now().plus(LIMIT);
    while (!condition.getAsBoolean()) {
      assertThat(cluster.now()).as(what).isLessThan(end);
      cluster.elapse(PAUSE);
    }
  }

  private SteadyDiaries write(String id) {
    return cluster.on(id, system -> new SteadyDiaries(system, id, PAUSE));
  }

  /** Asserts that writes make progress and that none has failed, and stops the writer. */
  private void assertWritesSucceed(SteadyDiaries writer) {
    long before = writer.confirmed();
    cluster.await("further writes", LIMIT, () -> writer.confirmed() > before + 4);
    writer.endWrites();
    cluster.await("the last writes", LIMIT, () -> !writer.isWriting());
    assertThat(writer.problems()).isEmpty();
  }
}
