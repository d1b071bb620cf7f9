package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A query calls a getter, and so fills a cache on one member only. */
@ExtendWith(QuietLog.class)
final class CacheInLambdaTest {
  static final class Cart implements Ledger.Json {
    final List<Integer> prices = new ArrayList<>();
    private @Nullable Integer total;

    // Not public, so that only the query calls it.
    Integer getTotal() {
      return Optional.ofNullable(total)
          .orElseGet(() -> total = prices.stream().mapToInt(price -> price).sum());
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Cart cart && cart.prices.equals(prices);
    }

    @Override
    public int hashCode() {
      return prices.hashCode();
    }

    Cart add(int price) {
      prices.add(price);
      total = null;
      return this;
    }
  }

  record Add(int price, String item) implements Command<Done>, Ledger.Json {}

  record Touch() implements Command<Done>, Ledger.Json {}

  record Total() implements Query<Integer>, Ledger.Json {}

  private static final class Carts extends Replicated<Cart> {
    Carts() {
      super(ThreeMembers.GROUP);
    }

    @Override
    protected Cart emptyState() {
      return new Cart();
    }

    @Override
    protected Handlers<Cart> handlers() {
      return newHandlers()
          .onQuery(Total.class, (cart, total) -> cart.getTotal())
          .onCommand(Touch.class, (cart, touch) -> Update.of(cart, Done.done()))
          .onCommand(Add.class, (cart, add) -> Update.of(cart.add(add.price()), Done.done()));
    }
  }

  @Test
  void a_query_on_one_member_shuts_nobody_out() {
    Map<String, ReplicatedRef<Cart>> carts = new HashMap<>();
    ApplicationTestKit kit =
        ApplicationTestKit.of(system ->
                carts.put(
                    system.settings().config().getString("pekko-raft.node.id"),
                    PekkoRaft.get(system).start(new Carts())))
            .config(Ledger.BINDING)
            .toleratingLossyStates(); // as in production, which does not write each state
    try (ThreeMembers group = new ThreeMembers(kit)) {
      ReplicatedRef<Cart> cart = Objects.requireNonNull(carts.get("a"));
      ReplicatedRef<Cart> reader = Objects.requireNonNull(carts.get("c"));
      for (int price = 1; price <= 4; price++) {
        Add add = new Add(price, "tea");
        group.ask("a", any -> cart.ask(add));
        group.ask("c", any -> reader.read(new Total()));
        for (int i = 0; i < 4; i++) {
          group.ask("a", any -> cart.ask(new Touch()));
        }
      }
      group.cluster.elapse(Duration.ofSeconds(2));

      assertThat(group.cluster.names())
          .allSatisfy(id ->
              assertThat(RaftHealth.of(group.status(id)).ready())
                  .as(id + ": " + group.status(id).reason())
                  .isTrue());
    }
  }
}
