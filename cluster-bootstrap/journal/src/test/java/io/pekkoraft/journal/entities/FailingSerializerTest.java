package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.serialization.JSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The entities' events and states are strings, and node c has a broken serializer for strings. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FailingSerializerTest {
  private static final String WITHOUT_SERIALIZER =
      "pekko.actor.serializers.primitive-string = \"" + Broken.class.getName() + "\"";
  private static final String FINDING = "several entities keep failing";
  private static final List<String> IDS = List.of("1", "2", "3");

  private final SimulatedEntities entities =
      SimulatedEntities.start(KIT.config("c", WITHOUT_SERIALIZER));
  private final ApplicationCluster cluster = entities.cluster();

  /** Replaces Pekko's serializer for strings. It has a different identifier, and always throws. */
  public static final class Broken extends JSerializer {
    @Override
    public int identifier() {
      return 9876;
    }

    @Override
    public boolean includeManifest() {
      return false;
    }

    @Override
    public byte[] toBinary(Object value) {
      throw new IllegalStateException("a class is missing");
    }

    @Override
    public Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
      throw new IllegalStateException("a class is missing");
    }
  }

  @BeforeEach
  void expectSerializerErrors() {
    entities.cluster().expectError(NotSerializableException.class);
    entities.cluster().expectError(IllegalStateException.class);
  }

  @AfterEach
  void close() {
    entities.close();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void the_node_reports_its_failing_entities_but_stays_ready(
      boolean isDurableState, boolean failsInRecovery) {
    if (failsInRecovery) {
      IDS.forEach(id -> entities.await(append("a", id, isDurableState)));
    }
    failInTurn(IDS, isDurableState);

    assertThat(obstacle("c")).contains(FINDING);
    assertThat(obstacle("a")).isEmpty();
    RaftHealth health = entities.await(cluster.on("c", system -> PekkoRaft.get(system).health()));
    assertThat(health.ready()).isTrue();
  }

  @Test
  void unreadable_snapshots_are_reported() {
    RetentionCriteria always = RetentionCriteria.snapshotEvery(1, 1);
    for (String id : IDS) {
      entities.await(cluster.on("a", system -> new Diary(system, id, always)).append("x"));
    }
    cluster.elapse(Duration.ofSeconds(1));
    failInTurn(IDS, false);

    assertThat(obstacle("c")).contains(FINDING);
  }

  @Test
  void failures_are_reported_only_if_they_are_recent_and_lasting_and_affect_several_entities() {
    entities.awaitReady("c");
    IDS.forEach(id -> append("c", id, false));
    cluster.elapse(Duration.ofSeconds(6));
    assertThat(obstacle("c")).as("after one burst").isEmpty();

    failInTurn(List.of("4"), false);
    assertThat(obstacle("c")).contains(FINDING);

    cluster.elapse(Duration.ofSeconds(52));
    assertThat(obstacle("c")).as("without traffic").isEmpty();

    failInTurn(List.of("4", "4", "4"), false);
    assertThat(obstacle("c")).as("with one bad entity").isEmpty();
  }

  private void failInTurn(List<String> ids, boolean isDurableState) {
    entities.awaitReady("c");
    for (String id : ids) {
      CompletionStage<String> reply = append("c", id, isDurableState);
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(reply).isNotDone();
    }
  }

  private CompletionStage<String> append(String node, String id, boolean isDurableState) {
    return isDurableState
        ? entities.note(node, id).append("x")
        : entities.diary(node, id).append("x");
  }

  /** Returns the problem that a node reports to {@code raft health}, or an empty string. */
  private String obstacle(String node) {
    String address = cluster.system(node).address().toString();
    RemoteAnswer answer =
        entities.await(
            cluster.on(
                "b",
                system ->
                    RemoteAdmin.of(system).ask(address, new RemoteQuestion.Condition(), LIMIT)));
    return ((RemoteAnswer.Condition) answer).obstacle();
  }
}
