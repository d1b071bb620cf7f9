package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.NodeAgent.State;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.MemberDowned;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * When a node is downed, Pekko notifies both its agent and its singleton managers. Either of them
 * may be notified first.
 */
@Tag("extended")
@Tag("downing")
class DownedOrderIT {
  private final CompletableFuture<ActorRef> manager = new CompletableFuture<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final Queue<String> handled = new ConcurrentLinkedQueue<>();

  private Behavior<String> busy() {
    return Behaviors.receive((context, message) -> {
      manager.complete(Adapter.toClassic(context).parent());
      released.join();
      handled.add(message);
      return message.equals("stop") ? Behaviors.stopped() : Behaviors.same();
    });
  }

  @Test
  void a_singleton_gets_its_stop_message_although_its_manager_hears_of_the_downing_last(
      @TempDir Path temp) {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.start(0, 0, INCLUDE + nodes.members(0) + "pekko-raft.downing.stop-after = 300 s");
      ActorSystem<Void> system = nodes.get(0);
      try {
        ClusterSingleton.get(system)
            .init(SingletonActor.of(busy(), "busy").withStopMessage("stop"))
            .tell("work");
        nodes.until("the singleton works", manager::isDone);
        Cluster cluster = Cluster.get(system);
        Member downed = cluster.selfMember().copy(MemberStatus.down());

        cluster.unsubscribe(manager.join());
        cluster.down(cluster.selfAddress());
        nodes.untilIs(State.ENDED, 0);
        manager.join().tell(new MemberDowned(downed), ActorRef.noSender());
        // A manager that has begun to stop gives no answer while its child is busy.
        Patterns.ask(manager.join(), new Identify(1), Duration.ofSeconds(2))
            .handle((answer, silence) -> true)
            .toCompletableFuture()
            .join();
      } finally {
        released.complete(true);
      }

      nodes.untilEnded(0);
      assertThat(handled).containsExactly("work", "stop");
    }
  }
}
