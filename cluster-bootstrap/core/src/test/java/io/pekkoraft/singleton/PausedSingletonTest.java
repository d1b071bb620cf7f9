package io.pekkoraft.singleton;

import io.pekkoraft.mailbox.RandomPauses;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("sweep")
@Tag("pekko-internals")
@ExtendWith(QuietLog.class)
class PausedSingletonTest {
  @Test
  void pausing_a_singleton_violates_none_of_pekkos_guarantees_for_actors() {
    RandomPauses.check(PausedSingletonTest::start);
  }

  private static RandomPauses.Pausable start(
      ApplicationCluster cluster, String name, Behavior<Object> behavior, Props props) {
    ScriptedSession session = new ScriptedSession();
    String held = "singleton/" + name;
    var singleton = RaftSingletonActor.of(behavior, name).withProps(props).withStopMessage("stop");
    ActorRef<Object> proxy =
        cluster.on("a", system -> new RaftSingleton(system, session).init(singleton));
    session.hold(held, 1);
    cluster.machine("a").run(() -> session.offered(held).assigned(1));
    cluster.await("a location", Duration.ofSeconds(1), () -> !session.acting.isEmpty());
    cluster.machine("a").run(() -> session.located(held, Optional.of(session.acting.remove())));
    return new RandomPauses.Pausable(
        proxy,
        isValid -> {
          if (isValid) {
            session.hold(held, 1);
            session.offered(held).resumed(1);
          } else {
            session.holdNothing(held);
          }
        });
  }
}
