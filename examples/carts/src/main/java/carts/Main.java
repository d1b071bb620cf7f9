package carts;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.apache.pekko.management.javadsl.PekkoManagement;

/**
 * Starts one node. Set {@code -Dconfig.resource} to {@code dev.conf}, {@code local.conf} or {@code
 * kubernetes.conf}.
 */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    // docs: begin start
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "carts");
    startEntities(system);
    CompletionStage<Void> started =
        serveHttp(system)
            .thenCompose(bound -> PekkoManagement.get(system).start())
            .thenRun(() -> ClusterBootstrap.get(system).start());
    // docs: end
    try {
      started.toCompletableFuture().join();
    } catch (RuntimeException failure) {
      system.log().error("The node cannot start", failure);
      System.exit(1);
    }
  }

  static void startEntities(ActorSystem<?> system) {
    Cart.init(system);
    Product.init(system);
    ProductProjection.init(system);
  }

  private static CompletionStage<Void> serveHttp(ActorSystem<?> system) {
    Config http = system.settings().config().getConfig("carts.http");
    return Http.get(system)
        .newServerAt(http.getString("host"), http.getInt("port"))
        .bind(new Routes(system).all().orElse(new Metrics(system).route()))
        .thenAccept(
            binding -> {
              binding.addToCoordinatedShutdown(Duration.ofSeconds(5), system);
              system.log().info("Serving carts at {}", binding.localAddress());
            });
  }
}
