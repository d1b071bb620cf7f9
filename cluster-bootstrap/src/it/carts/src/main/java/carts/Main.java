package carts;

import io.pekkoraft.journal.RaftJournal;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.server.Route;

/** Starts one node. It serves HTTP when it has joined the Cluster and the journal works. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "carts");
    Cart.init(system);
    Product.init(system);
    ProductProjection.init(system);
    Cluster.get(system).registerOnMemberUp(() -> serve(system));
  }

  private static void serve(ActorSystem<?> system) {
    int port = system.settings().config().getInt("carts.http-port");
    Route routes = new Routes(system).all();
    RaftJournal.get(system)
        .whenReady(Duration.ofMinutes(2))
        .thenCompose(ready -> Http.get(system).newServerAt("127.0.0.1", port).bind(routes))
        .whenComplete(
            (binding, failure) -> {
              if (failure == null) {
                binding.addToCoordinatedShutdown(Duration.ofSeconds(5), system);
                system.log().info("Serving carts at {}", binding.localAddress());
              } else {
                system.log().error("The node cannot start", failure);
                system.terminate();
              }
            });
  }
}
