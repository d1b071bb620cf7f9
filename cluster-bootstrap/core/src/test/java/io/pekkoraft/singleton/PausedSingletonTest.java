package io.pekkoraft.singleton;

import io.pekkoraft.mailbox.RandomPauses;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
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

  /** A child goes on until its pause has reached it, so its lease ends only between handlers. */
  @Test
  void pausing_a_singleton_violates_none_of_pekkos_guarantees_for_its_child() {
    RandomPauses.checkWithLatePauses((cluster, name, behavior, props) -> {
      List<ActorRef<Object>> children = new ArrayList<>();
      Behavior<Object> parent =
          Behaviors.setup(context -> {
            children.add(context.spawnAnonymous(behavior, props));
            return Behaviors.ignore();
          });
      Consumer<Boolean> lease = start(cluster, name, parent, Props.empty()).lease();
      cluster.await("a child", Duration.ofSeconds(1), () -> !children.isEmpty());
      return new RandomPauses.Pausable(children.get(0), lease);
    });
  }

  private static RandomPauses.Pausable start(
      ApplicationCluster cluster, String name, Behavior<Object> behavior, Props props) {
    ScriptedSession session = new ScriptedSession();
    String held = "singleton/" + name;
    var singleton = RaftSingletonActor.of(behavior, name).withProps(props).withStopMessage("stop");
    ActorRef<Object> proxy =
        cluster.on("a", system -> new RaftSingleton(system, session, () -> false).init(singleton));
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
            session.offered(held).lapsed(1);
          }
        });
  }
}
