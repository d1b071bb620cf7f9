package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftReadJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Even if the journal has few writes, a follower learns of a commit without waiting for the next
 * heartbeat.
 */
@Tag("slow")
class FollowerLatencyTest {
  private final SimulatedEntities entities =
      SimulatedEntities.start(
          SimulatedEntities.KIT.config(
              "pekko-raft { heartbeat-interval = 500 ms, election-timeout = 5 s }"));
  private final String leader = entities.leader();
  private final String follower = leader.equals("a") ? "b" : "a";

  @AfterEach
  void stop() {
    entities.close();
  }

  @Test
  void a_live_query_at_a_follower_receives_each_event_within_50_ms() {
    entities.awaitReady(follower);
    List<Object> seen = new ArrayList<>();
    var unused =
        entities
            .cluster()
            .on(
                follower,
                system ->
                    RaftReadJournal.get(system)
                        .eventsByTag("diaries", Offset.noOffset())
                        .runForeach(seen::add, system));
    Diary diary = entities.diary(leader, "1");
    for (int events = 1; events <= 5; events++) {
      entities.await(diary.append("x"));
      entities.cluster().elapse(Duration.ofMillis(50));
      assertThat(seen).hasSize(events);
    }
  }

  @Test
  void an_entity_recovers_at_a_follower_within_50_ms() {
    entities.awaitReady(follower);
    entities.await(entities.diary(leader, "1").append("x"));
    for (int round = 0; round < 5; round++) {
      CompletableFuture<String> text = entities.diary(follower, "1").read();
      entities.cluster().elapse(Duration.ofMillis(50));
      assertThat(text).isCompletedWithValue("x");
    }
  }
}
