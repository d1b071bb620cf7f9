package io.pekkoraft.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("pekko-internals")
class UserGuardianTest {
  private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

  private Behavior<String> reporting(String name, CompletableFuture<Boolean> mayStop) {
    return Behaviors.receive(String.class)
        .onAnyMessage(message -> {
          heard.add(name + " " + message);
          return Behaviors.same();
        })
        .onSignal(
            PostStop.class,
            stopped -> {
              heard.add(name + " stops");
              mayStop.join();
              return Behaviors.same();
            })
        .build();
  }

  @Test
  void at_termination_system_actors_keep_working_until_the_spawned_user_actor_has_stopped()
      throws InterruptedException {
    CompletableFuture<Boolean> mayStop = new CompletableFuture<>();
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "ending");
    try {
      ActorRef<String> session =
          system.systemActorOf(reporting("session", mayStop), "session", Props.empty());
      ActorRef<String> host =
          UserGuardian.spawn(
              system, reporting("host", mayStop), "host", DispatcherSelector.blocking());
      assertThat(host.path().toStringWithoutAddress()).isEqualTo("/user/host");
      host.tell("runs");
      assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo("host runs");

      system.terminate();

      assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo("host stops");
      session.tell("renews");
      assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo("session renews");
    } finally {
      mayStop.complete(true);
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
    assertThat(heard).containsExactly("session stops");
  }
}
