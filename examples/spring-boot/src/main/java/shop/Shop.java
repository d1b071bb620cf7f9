package shop;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.PekkoRaft;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Counts visitors, over HTTP. */
@SpringBootApplication
public class Shop {
  public static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments);
  }

  @Bean
  ActorSystem<Void> system() {
    return ActorSystem.create(Behaviors.empty(), "shop");
  }

  /**
   * Your code can call {@code start} and {@code propose} directly. This example uses the common
   * pool to show that they also work on a thread whose class loader does not see this jar.
   */
  @Bean
  RaftGroup visitors(ActorSystem<Void> system) {
    return CompletableFuture.supplyAsync(
            () -> PekkoRaft.get(system).start("visitors", new Counter()))
        .join();
  }

  @RestController
  record Visitors(RaftGroup visitors) {
    @PostMapping("/visitors")
    CompletableFuture<ResponseEntity<String>> count() {
      return CompletableFuture.supplyAsync(
              () -> visitors.propose(new byte[0], Duration.ofSeconds(20)))
          .thenCompose(outcome -> outcome)
          .thenApply(Visitors::answer);
    }

    private static ResponseEntity<String> answer(Outcome outcome) {
      return outcome instanceof Outcome.Committed committed
          ? ResponseEntity.ok("" + ByteBuffer.wrap(committed.result()).getLong())
          : ResponseEntity.status(503).body(outcome.toString());
    }
  }
}
