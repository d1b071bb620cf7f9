package io.pekkoraft.cluster.example;

// docs: begin counter
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

public class CounterApp {
  // A name, the empty state, the type of the commands, and a function that returns the next state.
  static final ReplicatedValue<Long, Long> COUNTER =
      Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta);

  public static void main(String[] args) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "app");
    var counter = PekkoRaft.get(system).start(COUNTER);
    // The reply comes as soon as a majority has the command on disk.
    System.out.println("count: " + counter.ask(1L).toCompletableFuture().join());
    system.terminate();
  }
}
// docs: end
