package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

class SystemActorPathsTest {

  @Test
  void a_path_reaches_the_actor_that_has_the_name_at_that_time() {
    List<String> received = new ArrayList<>();
    Behavior<String> once =
        Behaviors.receiveMessage(message -> {
          received.add(message);
          return Behaviors.stopped();
        });
    try (ApplicationCluster cluster = ApplicationTestKit.of(system -> {}).processes(2).start()) {
      ActorRef<String> path =
          ActorRefResolver.get(cluster.system("a"))
              .resolveActorRef(cluster.machine("b").address() + "/system/once");
      for (String message : List.of("too early", "first", "second")) {
        if (!message.equals("too early")) {
          cluster.on("b", system -> system.systemActorOf(once, "once", Props.empty()));
        }
        cluster.machine("a").run(() -> path.tell(message));
        cluster.elapse(Duration.ofSeconds(1));
      }
    }
    assertThat(received).containsExactly("first", "second");
  }
}
