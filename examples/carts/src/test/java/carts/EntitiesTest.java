package carts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests single entities with Pekko's test kits. No part of pekko-raft runs. */
class EntitiesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  // docs: begin kit
  private final ActorTestKit kit =
      ActorTestKit.create(
          EventSourcedBehaviorTestKit.config()
              .withFallback(ConfigFactory.load("application-test")));

  // docs: end

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  @Test
  void a_cart_recovers_its_contents() {
    EventSourcedBehaviorTestKit<Cart.Command, Cart.QuantityChanged, Cart.Contents> cart =
        EventSourcedBehaviorTestKit.create(kit.system(), new Cart("ann"));
    var result = cart.<Cart.Contents>runCommand(replyTo -> new Cart.SetQuantity("tea", 2, replyTo));

    assertEquals(new Cart.QuantityChanged("tea", 0, 2), result.event());
    assertEquals(Map.of("tea", 2), cart.restart().state().items());
  }

  @Test
  void an_event_records_the_previous_quantity() {
    PersistenceTestKit journal = PersistenceTestKit.create(kit.system());
    ActorRef<Cart.Command> cart = kit.spawn(new Cart("bob"));
    cart.tell(new Cart.SetQuantity("tea", 2, kit.system().ignoreRef()));
    cart.tell(new Cart.SetQuantity("tea", 5, kit.system().ignoreRef()));

    journal.expectNextPersisted("Cart|bob", new Cart.QuantityChanged("tea", 0, 2), PATIENCE);
    journal.expectNextPersisted("Cart|bob", new Cart.QuantityChanged("tea", 2, 5), PATIENCE);
  }

  @Test
  void a_product_counts_a_repeated_event_once() {
    ActorRef<Product.Command> product = kit.spawn(new Product("tea"));
    TestProbe<Product.Total> total = kit.createTestProbe();
    product.tell(new Product.Adjust(2, 7, kit.system().ignoreRef()));
    product.tell(new Product.Adjust(2, 7, kit.system().ignoreRef()));
    product.tell(new Product.Get(total.ref()));

    total.expectMessage(PATIENCE, new Product.Total(2));
  }
}
