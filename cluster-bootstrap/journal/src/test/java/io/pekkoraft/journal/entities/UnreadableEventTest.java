package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.Test;

/**
 * A query fails on an unreadable event only after its consumer has processed the earlier events.
 */
class UnreadableEventTest {
  /** Cannot read the event "bad". */
  public static final class Picky implements EventAdapter {
    @Override
    public String manifest(Object event) {
      return "";
    }

    @Override
    public Object toJournal(Object event) {
      return event;
    }

    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      if (event.equals("bad")) {
        throw new IllegalArgumentException("unknown event");
      }
      return EventSeq.single(event);
    }
  }

  @Test
  void a_consumer_finishes_all_events_that_precede_an_unreadable_one() {
    String settings =
        """
        pekko-raft.journal.events {
          event-adapters.picky = "%s"
          event-adapter-bindings { "java.lang.String" = picky }
        }
        """
            .formatted(Picky.class.getName());
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(1).config(settings))) {
      ApplicationCluster cluster = entities.cluster();
      entities.await(entities.diary("a", "1").append("one", "two", "bad"));
      List<Object> finished = new ArrayList<>();
      var ended =
          cluster.on(
              "a",
              system ->
                  RaftReadJournal.get(system)
                      .eventsByTag("diaries", Offset.noOffset())
                      .mapAsync(
                          1,
                          next ->
                              Patterns.after(
                                  Duration.ofMillis(50),
                                  system,
                                  () -> CompletableFuture.completedFuture(next.event())))
                      .runForeach(finished::add, system));
      cluster.await("the failure", LIMIT, () -> ended.toCompletableFuture().isDone());

      assertThat(finished).containsExactly("one", "two");
    }
  }
}
