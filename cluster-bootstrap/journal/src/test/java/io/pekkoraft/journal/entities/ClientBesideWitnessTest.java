package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node d has no member, and the first member that its configuration lists is a witness. */
@Tag("slow")
class ClientBesideWitnessTest {
  private static final String MEMBERS =
      """
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551, witness = true }
        { id = b, host = b, port = 2551 }
        { id = c, host = c, port = 2551 }
      ]
      """;

  @Test
  void a_client_that_is_cut_off_from_the_leader_uses_the_other_full_member() {
    ApplicationTestKit kit = KIT.processes(4);
    for (String name : List.of("a", "b", "c")) {
      kit = kit.config(name, MEMBERS);
    }
    kit = kit.config("d", MEMBERS + "pekko-raft.node { id = \"\", data-dir = \"\" }");
    try (SimulatedEntities entities = SimulatedEntities.start(kit)) {
      Diary diary = entities.diary("d", "1");
      entities.await(diary.append("one"));
      entities.cluster().cut("d", entities.leader());
      assertThat(entities.await(diary.append(" two"))).isEqualTo("one two");
    }
  }
}
