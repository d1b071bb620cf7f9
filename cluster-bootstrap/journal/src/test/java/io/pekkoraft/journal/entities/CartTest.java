package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Test;

/** Runs the example of {@code docs/journal.md}. */
class CartTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Test
  void a_cart_survives_the_loss_of_its_node() {
    ApplicationTestKit kit =
        ApplicationTestKit.of(system -> {})
            .config("include classpath(\"pekko-raft-journal.conf\")");
    try (ApplicationCluster shop = kit.start()) {
      var first = shop.on("a", system -> startCartAndAdd(system, "tea"));
      shop.await("the first answer", LIMIT, first);
      shop.losePower("a");
      var second = shop.on("b", system -> startCartAndAdd(system, "milk"));
      List<String> items = shop.await("the second answer", LIMIT, second);
      assertThat(items).containsExactly("tea", "milk");
    }
  }

  private static CompletionStage<List<String>> startCartAndAdd(ActorSystem<?> system, String item) {
    ActorRef<Cart.Add> cart = system.systemActorOf(new Cart("17"), "cart", Props.empty());
    return AskPattern.ask(cart, replyTo -> new Cart.Add(item, replyTo), LIMIT, system.scheduler());
  }
}
