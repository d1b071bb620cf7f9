package io.pekkoraft.singleton.contract;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.junit.jupiter.api.Test;

/**
 * Compares Pekko's singleton with ours when the host shuts down, leaves or is downed. {@link
 * SingletonContractIT} runs these tests on each {@link Form} of singleton.
 */
interface HandoverContract {
  SideBySide threeNodes();

  @Test
  default void at_a_shutdown_the_instance_finishes_its_messages_before_its_successor_starts() {
    SideBySide all = threeNodes();
    all.each(c -> {
      c.singleton("plain").describe(behavior -> SingletonActor.of(behavior, "plain"));
      String id = UUID.randomUUID().toString();
      Subject counter = c.singleton("counter");
      counter.describe(any -> SingletonActor.of(new PersistentCounter(id, counter), "counter"));
      counter.init(c.oldest());
      c.host("orderly", "plain", "idle");
      c.await("the counter has started", () -> !counter.history().isEmpty());
      c.running().forEach(counter::init);
      c.singleton("orderly").tell(c.oldest(), "hold", "a");
      c.singleton("plain").tell(c.oldest(), "hold", "a");
      counter.tell(c.oldest(), Subject.numbers(25));
      c.await("the counter is busy", () -> counter.history().endsWith("busy"));
      ActorRef<String> idle = c.singleton("idle").init(c.oldest());
      inPhase(
          c.oldest(),
          CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
          () -> idle.tell("from-entity"));
      inPhase(
          c.oldest(),
          CoordinatedShutdown.PhaseClusterExiting(),
          () -> {
            c.singleton("orderly").release();
            c.singleton("plain").release();
          });
      c.shutDown(c.oldest());
    });

    all.same("orderly", "start hold a stop end start");
    all.same("plain", "start hold a end start");
    all.same("counter", "recovered-0 busy recovered-25");
    all.differs(
        Difference.BEFORE_SHARDS,
        c -> c.singleton("idle").history(),
        form ->
            form.isOurs()
                ? "start stop end start from-entity"
                : "start from-entity stop end start");
  }

  @Test
  default void an_instance_on_a_leaving_node_has_seven_seconds_to_stop() {
    SideBySide all = threeNodes();
    all.each(c -> {
      Subject slow = c.singleton("slow");
      // Only the first instance is slow.
      slow.describe(behavior ->
          SingletonActor.of(behavior, "slow")
              .withStopMessage(slow.instances() == 0 ? "stop-in-7s" : "stop"));
      c.host("slow");
      ActorSystem<Void> host = c.oldest();
      Cluster.get(host).leave(host.address());
      c.awaitEnd(host);
    });

    all.same("slow", "start stop-in-7s stop end start");
  }

  @Test
  default void an_instance_stops_when_its_node_is_downed() {
    SideBySide all = threeNodes();
    all.each(c -> {
      c.host("downed");
      ActorSystem<Void> host = c.oldest();
      Cluster.get(host).down(host.address());
      c.awaitEnd(host);
    });

    all.same("downed", "start stop end start");
  }

  private static void inPhase(ActorSystem<?> system, String phase, Runnable task) {
    CoordinatedShutdown.get(system)
        .addTask(
            phase,
            "test",
            () -> {
              task.run();
              return CompletableFuture.completedFuture(Done.done());
            });
  }
}
