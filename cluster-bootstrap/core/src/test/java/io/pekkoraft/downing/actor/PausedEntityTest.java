package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.mailbox.RandomPauses;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.Props;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("sweep")
@Tag("pekko-internals")
@ExtendWith(QuietLog.class)
class PausedEntityTest {
  @Test
  void pausing_an_entity_at_the_gate_preserves_pekkos_guarantees_for_actors() {
    RandomPauses.check((cluster, name, behavior, props) ->
        cluster.on("a", system -> start(system, name, behavior, props)));
  }

  private static RandomPauses.Pausable start(
      ActorSystem<?> system, String name, Behavior<Object> behavior, Props props) {
    Gate gate = Gate.of(system);
    Consumer<Boolean> lease =
        isValid -> {
          gate.attach(() -> isValid, () -> {});
          gate.update(isValid ? State.RUNNING : State.PAUSED, 0);
        };
    lease.accept(true);
    Props gated = MailboxSelector.fromConfig("pekko-raft.downing.mailbox").withNext(props);
    return new RandomPauses.Pausable(system.systemActorOf(behavior, name, gated), lease);
  }
}
