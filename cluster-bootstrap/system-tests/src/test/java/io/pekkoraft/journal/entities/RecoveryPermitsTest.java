package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("pekko-internals")
class RecoveryPermitsTest {

  @Test
  void the_journal_starts_even_if_waiting_entities_hold_all_recovery_permits() {
    List<Diary> waiting = new ArrayList<>();
    ApplicationTestKit kit =
        ApplicationTestKit.of(
                system -> {
                  for (int i = 0; i < 3; i++) {
                    waiting.add(new Diary(system, "early" + waiting.size()));
                  }
                })
            .config(INCLUDE + "pekko.persistence.max-concurrent-recoveries = 1");

    try (SimulatedEntities entities = SimulatedEntities.start(kit)) {
      assertThat(waiting).hasSize(9);
      for (Diary diary : waiting) {
        assertThat(entities.await(diary.append("stored"))).isEqualTo("stored");
      }
    }
  }
}
