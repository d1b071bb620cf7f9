package carts;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Sharding, the real journal and the projection together, on one node. */
class ProductProjectionTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  // docs: begin node
  @TempDir Path directory;
  private ActorTestKit kit;

  @BeforeEach
  void start() {
    Config own = ConfigFactory.parseMap(Map.of("pekko-raft.node.data-dir", directory.toString()));
    kit = ActorTestKit.create("carts", own.withFallback(ConfigFactory.load("dev")));
    Main.startEntities(kit.system());
  }

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  // docs: end

  @Test
  void the_total_quantity_of_a_product_includes_carts_filled_before_and_after_a_restart() {
    putTea("ann", 2);
    awaitTea(2);

    shutDown();
    start();
    putTea("bob", 3);
    awaitTea(5);
  }

  private void putTea(String cart, int quantity) {
    TestProbe<Cart.Contents> contents = kit.createTestProbe();
    ClusterSharding.get(kit.system())
        .entityRefFor(Cart.TYPE, cart)
        .tell(new Cart.SetQuantity("tea", quantity, contents.ref()));
    contents.expectMessage(PATIENCE, new Cart.Contents(Map.of("tea", quantity)));
  }

  private void awaitTea(long inCarts) {
    TestProbe<Product.Total> total = kit.createTestProbe();
    var tea = ClusterSharding.get(kit.system()).entityRefFor(Product.TYPE, "tea");
    total.awaitAssert(
        PATIENCE,
        () -> {
          tea.tell(new Product.Get(total.ref()));
          return total.expectMessage(new Product.Total(inCarts));
        });
  }
}
