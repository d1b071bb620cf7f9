package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.group.JournalGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class QuietJournalTest {
  @Test
  void a_live_query_that_waits_for_events_is_not_counted_as_a_failure() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      entities.await(entities.diary("a", "1").append("x"));
      List<Object> events = new ArrayList<>();
      var unused =
          entities
              .cluster()
              .on(
                  "a",
                  system ->
                      RaftReadJournal.get(system)
                          .eventsByTag("diaries", Offset.noOffset())
                          .runForeach(next -> events.add(next.event()), system));
      entities.cluster().elapse(Duration.ofSeconds(65));

      assertThat(events).containsExactly("x");
      var client = JournalGroup.of(entities.cluster().system("a")).clients().all().get(0);
      assertThat(client.failures(Reason.UNAVAILABLE)).isZero();
    }
  }
}
