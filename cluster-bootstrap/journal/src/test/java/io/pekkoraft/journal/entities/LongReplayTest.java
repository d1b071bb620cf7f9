package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replay applies backpressure, so its memory use does not grow with the entity's history. */
@Tag("pekko-internals")
class LongReplayTest {
  private static final int EVENTS = 6000;
  private static final String SLOW = "slow-dispatcher";
  private static final AtomicInteger DELIVERED = new AtomicInteger();

  private int handled;
  private boolean hasRecovered;

  /** Counts the replayed events that are put into the entity's mailbox. */
  public static final class Counting implements EventAdapter {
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
      DELIVERED.incrementAndGet();
      return EventSeq.single(event);
    }
  }

  private final class Reader extends AbstractPersistentActor {
    @Override
    public String persistenceId() {
      return "Diary|1";
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(RecoveryCompleted.class, done -> hasRecovered = true)
          .matchAny(event -> handled++)
          .build();
    }

    @Override
    public Receive createReceive() {
      return emptyBehavior();
    }
  }

  @Test
  void the_mailbox_of_a_slow_entity_gets_one_page_at_a_time_and_its_recovery_does_not_time_out() {
    String settings =
        """
        %s = ${pekko.actor.default-dispatcher}
        pekko-raft.journal.events {
          event-adapters.counting = "%s"
          event-adapter-bindings { "java.lang.String" = counting }
        }
        """
            .formatted(SLOW, Counting.class.getName());
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(1).config(settings))) {
      ApplicationCluster cluster = entities.cluster();
      String[] events = Collections.nCopies(EVENTS / 6, "").toArray(String[]::new);
      Diary diary = entities.diary("a", "1");
      for (int i = 0; i < 6; i++) {
        entities.await(diary.append(events));
      }
      cluster.on("a", this::startReader);
      cluster.await("the first event", LIMIT, () -> DELIVERED.get() > 0);

      cluster.machine("a").hangAny(SLOW::equals);
      cluster.elapse(Duration.ofSeconds(100)); // three times Pekko's recovery-event-timeout
      assertThat(DELIVERED.get() - handled).isBetween(1, 1020);

      cluster.machine("a").hangNoMore();
      cluster.await("the recovery", LIMIT, () -> hasRecovered);
      assertThat(handled).isEqualTo(EVENTS);
    }
  }

  private Object startReader(ActorSystem<?> system) {
    Props props = Props.create(Reader.class, Reader::new).withDispatcher(SLOW);
    return ((ExtendedActorSystem) system.classicSystem()).systemActorOf(props, "reader");
  }
}
