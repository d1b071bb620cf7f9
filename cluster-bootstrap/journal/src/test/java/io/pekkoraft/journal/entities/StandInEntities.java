package io.pekkoraft.journal.entities;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Plain actors at the paths of sharded entities, because the simulation has no Pekko Cluster. */
final class StandInEntities {
  private StandInEntities() {}

  /**
   * Starts an actor with the id 1 for each entity type.
   *
   * @return a list to which each actor adds its type when it stops
   */
  static List<String> start(ApplicationCluster cluster, String process, String... types) {
    List<String> stopped = new ArrayList<>();
    Behavior<Void> entity =
        Behaviors.setup(context ->
            Behaviors.receive(Void.class)
                .onSignal(
                    PostStop.class,
                    signal -> {
                      stopped.add(context.getSelf().path().parent().parent().name());
                      return Behaviors.same();
                    })
                .build());
    Behavior<Void> sharding = parentOf(parentOf(parentOf(entity, "1"), "shard"), types);
    cluster.on(process, system -> system.systemActorOf(sharding, "sharding", Props.empty()));
    return stopped;
  }

  private static Behavior<Void> parentOf(Behavior<Void> child, String... names) {
    return Behaviors.setup(context -> {
      List.of(names).forEach(name -> context.spawn(child, name));
      return Behaviors.empty();
    });
  }
}
