package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An application copies the config section {@code pekko-raft.journal} to get a second journal, as
 * is usual with Pekko's JDBC plug-in.
 */
@Tag("slow")
class CopiedSectionTest {
  private static final String JOURNAL = "pekko.persistence.journal.plugin = tenant.events";
  private static final String SNAPSHOTS =
      "pekko.persistence.snapshot-store.plugin = tenant.snapshots";

  private static SimulatedEntities start(String changes) {
    String copy = ConfigFactory.load().getValue("pekko-raft.journal").render();
    return SimulatedEntities.start(KIT.processes(1).config("tenant " + copy + "\n" + changes));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tenant.group = two\n" + JOURNAL,
        "tenant.group = two\n" + SNAPSHOTS,
        "tenant.events.group = two\n" + JOURNAL
      })
  void an_entity_does_not_recover_from_a_copy_that_names_another_group(String changes) {
    try (SimulatedEntities entities = start(changes)) {
      ApplicationCluster cluster = entities.cluster();
      cluster.on("a", ClassicEntity::new).expect(cluster, "not recovered: OperatorException");
    }
  }

  @Test
  void queries_and_durable_state_reject_a_copy_with_another_group_and_name_the_setting() {
    try (SimulatedEntities entities = start("tenant.group = two")) {
      ActorSystem<?> system = entities.cluster().system("a");
      assertThatThrownBy(() ->
              PersistenceQuery.get(system).getReadJournalFor(RaftReadJournal.class, "tenant.query"))
          .rootCause()
          .hasMessageContainingAll("'tenant.query'", "tenant.group");
      assertThatThrownBy(() ->
              DurableStateStoreRegistry.get(system)
                  .getDurableStateStoreFor(DurableStateStore.class, "tenant.state"))
          .rootCause()
          .hasMessageContainingAll("'tenant.state'", "tenant.group");
    }
  }

  @Test
  void a_copy_that_names_the_original_group_works() {
    try (SimulatedEntities entities = start(JOURNAL + "\n" + SNAPSHOTS)) {
      ApplicationCluster cluster = entities.cluster();
      ClassicEntity entity = cluster.on("a", ClassicEntity::new);
      entity.run(actor -> actor.write("one"));
      entity.expect(cluster, "recovered", "stored 1");
    }
  }
}
