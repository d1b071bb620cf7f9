package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.client.ReplicatedClients;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test kit in an application whose configuration turns the journal on. */
@Tag("slow")
class JournalInTestKitTest {
  private static final String JOURNAL = "include classpath(\"pekko-raft-journal.conf\")";

  record Unbound() {}

  /** Pekko only logs that this entity's snapshots fail. */
  private static final class Entity extends EventSourcedBehavior<String, String, Unbound> {
    Entity() {
      super(PersistenceId.ofUniqueId("entity"));
    }

    @Override
    public Unbound emptyState() {
      return new Unbound();
    }

    @Override
    public CommandHandler<String, String, Unbound> commandHandler() {
      return (state, command) -> Effect().persist(command);
    }

    @Override
    public EventHandler<Unbound, String> eventHandler() {
      return (state, event) -> state;
    }

    @Override
    public boolean shouldSnapshot(Unbound state, String event, long sequenceNr) {
      return true;
    }
  }

  @Test
  void a_snapshot_without_a_serializer_fails_a_strict_test() {
    try (ApplicationCluster cluster = ApplicationTestKit.of(system -> {}).config(JOURNAL).start()) {
      cluster
          .on("a", system -> system.systemActorOf(new Entity(), "entity", Props.empty()))
          .tell("event");
      assertThatThrownBy(() -> cluster.elapse(Duration.ofSeconds(5)))
          .isInstanceOf(InvariantViolation.class)
          .hasMessageContainingAll("cannot be serialized", "Unbound");
    }
  }

  @Test
  void the_serializers_of_a_replicated_state_start_no_real_member() {
    ActorSystem<?> system = ReplicatedClients.newSystem(ConfigFactory.parseString(JOURNAL));
    try {
      assertThat(system.hasExtension(PekkoRaft.Id.getInstance())).isFalse();
    } finally {
      system.terminate();
    }
  }
}
