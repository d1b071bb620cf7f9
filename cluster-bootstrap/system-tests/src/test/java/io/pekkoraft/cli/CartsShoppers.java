package io.pekkoraft.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;

/** Fills carts in all partitions, one product after another, and tracks their expected contents. */
final class CartsShoppers {
  static final int CARTS = 16;

  private final Map<String, Integer> items = new TreeMap<>();

  /**
   * Adds a new product to each cart, and checks that the cart then holds exactly the products added
   * so far.
   */
  void fill(CartsClient client, int node) {
    int quantity = items.size() + 1;
    String product = "product-" + quantity;
    items.put(product, quantity);
    String contents =
        items.entrySet().stream()
            .map(item -> "\"" + item.getKey() + "\":" + item.getValue())
            .collect(joining(",", "200 {\"items\":{", "}}"));
    for (int cart = 0; cart < CARTS; cart++) {
      assertThat(client.putUntilConfirmed(node, path(cart, product), quantity)).isEqualTo(contents);
    }
  }

  /** Calls {@link #fill}, and waits until the read model has counted each write once. */
  void fillAndCount(CartsClient client, int node) {
    fill(client, node);
    items.forEach((product, quantity) ->
        client.awaitAnswer(
            node, "/products/" + product, "200 {\"inCarts\":" + CARTS * quantity + "}"));
  }

  /** Adds a product to each cart. A restore of the preceding backup must undo these writes. */
  void fillAfterBackup(CartsClient client, int node) {
    for (int cart = 0; cart < CARTS; cart++) {
      client.putUntilConfirmed(node, path(cart, "lost"), 1);
    }
  }

  /**
   * Starts the cart's name with its number, to spread the carts over the partitions. Names that
   * differ only in their last character would fall into the same partition.
   */
  private static String path(int cart, String product) {
    return "/carts/" + cart + "-cart/" + product;
  }
}
