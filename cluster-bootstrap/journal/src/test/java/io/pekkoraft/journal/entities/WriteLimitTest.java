package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.QuietLog;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The default limit of 1 MiB for a write counts only the application's own bytes. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class WriteLimitTest {
  private static final int MIB = 1 << 20;

  @ParameterizedTest
  @ValueSource(ints = {1, 8_192})
  void one_atomic_write_holds_a_mebibyte_of_events(int count) {
    try (SimulatedEntities entities = SimulatedEntities.start(SimulatedEntities.KIT)) {
      String follower = entities.cluster().others(entities.leader()).get(0);
      String[] events = Collections.nCopies(count, "x".repeat(MIB / count)).toArray(String[]::new);

      entities.await(entities.diary(follower, "1").append(events));

      assertThat(entities.await(entities.diary(follower, "1").read()).length()).isEqualTo(MIB);
    }
  }

  @Test
  void a_durable_state_with_a_long_id_holds_a_mebibyte() {
    try (SimulatedEntities entities = SimulatedEntities.start(SimulatedEntities.KIT)) {
      Note note = entities.note("a", "\u20ac".repeat(1000));

      assertThat(entities.await(note.append("x".repeat(MIB))).length()).isEqualTo(MIB);
    }
  }

  @Test
  void a_write_with_too_many_events_is_rejected_and_the_entity_goes_on() {
    var kit = SimulatedEntities.KIT.config("pekko-raft.max-command-bytes = 8 KiB");
    try (SimulatedEntities entities = SimulatedEntities.start(kit)) {
      ClassicEntity entity = entities.cluster().on("a", ClassicEntity::new);
      entity.expect(entities.cluster(), "recovered");

      entity.run(actor -> actor.persistAll(Collections.nCopies(600, "x"), stored -> {}));
      entity.expect(
          entities.cluster(),
          IntStream.rangeClosed(1, 600).mapToObj(i -> "rejected " + i).toArray(String[]::new));

      entity.run(actor -> actor.write("next"));
      entity.expect(entities.cluster(), "stored 601");
    }
  }
}
