package shop;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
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
  static final ReplicatedValue<Long, Long> VISITORS =
      Replicated.of("visitors", 0L, Long.class, (count, added) -> count + added);

  public static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments);
  }

  @Bean
  ActorSystem<Void> system() {
    return ActorSystem.create(Behaviors.empty(), "shop");
  }

  /**
   * Your code can call {@code start} and {@code ask} directly. This example uses the common
   * pool to show that they also work on a thread whose class loader does not see this jar.
   */
  @Bean
  ReplicatedValueRef<Long, Long> visitors(ActorSystem<Void> system) {
    return CompletableFuture.supplyAsync(() -> PekkoRaft.get(system).start(VISITORS)).join();
  }

  @RestController
  record Visitors(ReplicatedValueRef<Long, Long> visitors) {
    @PostMapping("/visitors")
    CompletableFuture<ResponseEntity<String>> count() {
      return CompletableFuture.supplyAsync(() -> visitors.ask(1L))
          .thenCompose(reply -> reply)
          .thenApply(count -> ResponseEntity.ok(count.toString()))
          .exceptionally(
              failure -> ResponseEntity.status(503).body(failure.getCause().getMessage()));
    }
  }
}
