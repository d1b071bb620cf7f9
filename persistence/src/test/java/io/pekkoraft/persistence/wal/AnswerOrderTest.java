package io.pekkoraft.persistence.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the journal replies in the order of the requests. Pekko matches replies to a
 * persistent actor's handlers only by their order, so a reply that overtook another would reach the
 * wrong handler.
 */
@Tag("pekko-internals")
@Tag("slow")
class AnswerOrderTest {
  private static final int ROUNDS = 40;
  private static final List<String> EVENTS = Collections.nCopies(5000, "event");

  @TempDir Path directory;

  private enum Command {
    PERSIST,
    REJECT,
    DEFER
  }

  /**
   * Mixes writes, deferred handlers and rejected writes, and records replies that reach the wrong
   * handler.
   */
  private static final class Busy extends AbstractPersistentActor {
    private final ActorRef probe;
    private final List<String> wrong = new ArrayList<>();

    Busy(ActorRef probe) {
      this.probe = probe;
    }

    @Override
    public String persistenceId() {
      return "busy";
    }

    @Override
    public Receive createReceiveRecover() {
      return emptyBehavior();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchEquals(Command.PERSIST, command -> persistEvents())
          .matchEquals(Command.REJECT, command -> persistUnserializable())
          .matchEquals(Command.DEFER, command -> defer())
          .build();
    }

    private void persistEvents() {
      persistAllAsync(new ArrayList<Object>(EVENTS), event -> expect("event", event));
    }

    private void persistUnserializable() {
      persistAsync(
          new Object(), event -> wrong.add("the handler of a rejected event got " + event));
    }

    private void defer() {
      deferAsync((Object) "deferred", event -> expect("deferred", event));
      deferAsync((Object) "last", event -> probe.tell(List.copyOf(wrong), self()));
    }

    private void expect(String expected, Object event) {
      if (!event.equals(expected)) {
        wrong.add("the handler of '" + expected + "' got '" + event + "'");
      }
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
      if (event instanceof String) {
        wrong.add(event + " was rejected");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "writer-dispatcher = pekko-raft.persistence.writer",
        "writer-dispatcher = pekko-raft.persistence.writer, direct-replies = off",
        "plugin-dispatcher = pekko.actor.default-dispatcher,"
            + " writer-dispatcher = pekko.actor.default-dispatcher"
      })
  void replies_keep_the_request_order_on_any_dispatcher(String dispatchers) {
    ActorSystem system = start(dispatchers);
    try {
      TestKit probe = new TestKit(system);
      ActorRef busy = system.actorOf(Props.create(Busy.class, () -> new Busy(probe.getRef())));
      for (int round = 0; round < ROUNDS; round++) {
        // While a write is in progress, Pekko buffers the actor's further persist and defer calls.
        // It sends them to the journal when the first reply to that write arrives.
        busy.tell(Command.PERSIST, ActorRef.noSender());
        busy.tell(round % 2 == 0 ? Command.DEFER : Command.REJECT, ActorRef.noSender());
        busy.tell(Command.DEFER, ActorRef.noSender());
        Object wrong = probe.receiveOne(Duration.ofSeconds(20));
        assertThat(wrong).as("round %s", round).isEqualTo(List.of());
      }
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  private ActorSystem start(String dispatchers) {
    Config config =
        ConfigFactory.parseString(
                """
                pekko.loglevel = OFF
                pekko.persistence.journal.plugin = "pekko-raft.persistence.journal"
                pekko.persistence.snapshot-store.plugin = "pekko.persistence.no-snapshot-store"
                pekko-raft.persistence {
                  writer = ${pekko-raft.persistence.journal-dispatcher}
                  journal { directory = "%s", free-space-reserve = 0, %s }
                }
                """
                    .formatted(directory.resolve("journal"), dispatchers))
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve();
    return ActorSystem.create("order", config);
  }
}
