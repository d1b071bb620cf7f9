package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.machine.ResultChangedException;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** One member restarts with the next build, in which a class or a handler has been edited. */
@ExtendWith(QuietLog.class)
final class NextBuildTest {
  record Order(String id) implements Command<Object>, Ledger.Json {}

  /** Its handler changes the state in place, and returns the reply. */
  private static final class Build<S> extends Replicated<S> {
    private final Supplier<S> empty;
    private final BiFunction<S, String, Object> handler;

    Build(Supplier<S> empty, BiFunction<S, String, Object> handler) {
      super(ThreeMembers.GROUP);
      this.empty = empty;
      this.handler = handler;
    }

    @Override
    protected S emptyState() {
      return empty.get();
    }

    @Override
    protected Handlers<S> handlers() {
      return newHandlers()
          .onCommand(
              Order.class, (state, order) -> Update.of(state, handler.apply(state, order.id())));
    }
  }

  static class Shop implements Ledger.Json {
    final Map<String, Payment> orders = new HashMap<>();

    Done put(String id, Payment payment) {
      orders.put(id, payment);
      return Done.done();
    }
  }

  static class Stock implements Ledger.Json {
    final Map<String, Long> counts = new HashMap<>();

    Done add(String id) {
      counts.merge(id, 1L, Long::sum);
      return Done.done();
    }
  }

  static final class StockWithLimit extends Stock {
    int limit = 100;
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Paid.class), @JsonSubTypes.Type(Refunded.class)})
  interface Payment {}

  record Paid(long amount) implements Payment {}

  record Refunded(long amount) implements Payment {}

  @JsonTypeName("NextBuildTest$Paid")
  record Settled(long amount) implements Payment {}

  record Accepted() implements Ledger.Json {}

  static final class Next {
    record Accepted(@JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String note)
        implements Ledger.Json {}

    record Undecided(@Nullable String note) implements Claim {}

    private Next() {}
  }

  private static Build<Shop> shop(Supplier<Shop> empty, Payment payment) {
    return new Build<>(empty, (shop, id) -> shop.put(id, payment));
  }

  @Test
  void a_new_field_of_the_state_may_have_a_default() {
    assertThat(
            troubleAfter(
                new Build<>(Stock::new, Stock::add), new Build<>(StockWithLimit::new, Stock::add)))
        .isEmpty();
  }

  @Test
  void a_reply_may_get_its_first_field() {
    assertThat(
            troubleAfter(
                new Build<>(Shop::new, (shop, id) -> new Accepted()),
                new Build<>(Shop::new, (shop, id) -> new Next.Accepted(null))))
        .isEmpty();
  }

  @Test
  void a_subtype_may_be_renamed_if_it_keeps_its_stored_name() {
    assertThat(troubleAfter(shop(Shop::new, new Paid(5)), shop(Shop::new, new Settled(5))))
        .isEmpty();
  }

  @Test
  void another_subtype_with_the_same_fields_is_noticed() {
    assertThat(troubleAfter(shop(Shop::new, new Paid(5)), shop(Shop::new, new Refunded(5))))
        .contains("other results");
  }

  static final class Document implements Ledger.Json {
    final ObjectNode tree = JsonNodeFactory.instance.objectNode();
  }

  private static Build<Document> document(int value) {
    return new Build<>(
        Document::new,
        (document, id) -> {
          document.tree.put(id, value);
          return Done.done();
        });
  }

  @Test
  void the_values_in_a_tree_of_jackson_count() {
    assertThat(troubleAfter(document(12), document(12))).isEmpty();
    assertThat(troubleAfter(document(12), document(21))).contains("other results");
  }

  /** Needs no {@code JsonTypeInfo}, because the serializer stores the class of a whole state. */
  sealed interface Claim extends Ledger.Json {}

  record Undecided() implements Claim {}

  record Approved(String id) implements Claim {}

  record Rejected(String id) implements Claim {}

  private static Replicated<Claim> claim(Claim empty, Function<String, Claim> decision) {
    return new Replicated<>(ThreeMembers.GROUP) {
      @Override
      protected Claim emptyState() {
        return empty;
      }

      @Override
      protected Handlers<Claim> handlers() {
        return newHandlers()
            .onCommand(
                Order.class, (state, order) -> Update.of(decision.apply(order.id()), Done.done()));
      }
    };
  }

  @Test
  void another_case_of_a_sealed_state_with_the_same_fields_is_noticed() {
    assertThat(
            troubleAfter(
                claim(new Undecided(), Approved::new), claim(new Undecided(), Rejected::new)))
        .contains("other results");
  }

  @Test
  void the_empty_case_of_a_sealed_state_may_get_its_first_field() {
    assertThat(
            troubleAfter(
                claim(new Undecided(), Approved::new),
                claim(new Next.Undecided(null), Approved::new)))
        .isEmpty();
  }

  /** Equals any other price of its article. */
  static final class Price {
    final String article;
    private @Nullable String currency;

    @JsonCreator
    Price(@JsonProperty("article") String article) {
      this.article = article;
    }

    public String getCurrency() {
      return currency == null ? "EUR" : currency;
    }

    public void setCurrency(@Nullable String currency) {
      this.currency = currency;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Price price && price.article.equals(article);
    }

    @Override
    public int hashCode() {
      return article.hashCode();
    }
  }

  static final class Prices implements Ledger.Json {
    final Map<String, Price> all = new HashMap<>();

    Done add(String id, @Nullable String currency) {
      Price price = new Price(id);
      price.setCurrency(currency);
      all.put(id, price);
      return Done.done();
    }
  }

  @Test
  void a_field_may_be_given_the_default_that_its_getter_returns() {
    assertThat(
            troubleAfter(
                new Build<>(Prices::new, (prices, id) -> prices.add(id, null)),
                new Build<>(Prices::new, (prices, id) -> prices.add(id, "EUR"))))
        .isEmpty();
  }

  static final class Booking implements Ledger.Json {
    @JsonProperty private @Nullable String owner;

    @JsonIgnore
    Optional<String> getOwner() {
      return Optional.ofNullable(owner);
    }

    Done giveTo(String buyer) {
      owner = buyer;
      return Done.done();
    }
  }

  @Test
  void a_field_that_jackson_stores_counts_although_it_ignores_the_getter() {
    assertThat(
            troubleAfter(
                new Build<>(Booking::new, (booking, id) -> booking.giveTo("Ann")),
                new Build<>(Booking::new, (booking, id) -> booking.giveTo("Bob"))))
        .contains("other results");
  }

  /** Returns why the member with the next build is not ready, or an empty string. */
  private static String troubleAfter(Replicated<?> first, Replicated<?> next) {
    Map<String, Replicated<?>> builds = new HashMap<>();
    Map<String, ReplicatedRef<?>> shops = new HashMap<>();
    ApplicationTestKit kit =
        ApplicationTestKit.of(
                system -> {
                  String id = system.settings().config().getString("pekko-raft.node.id");
                  Replicated<?> build = builds.getOrDefault(id, first);
                  shops.put(id, PekkoRaft.get(system).start(build));
                })
            .config(Ledger.BINDING)
            .toleratingLossyStates(); // as in production, which does not write each state
    try (ThreeMembers group = new ThreeMembers(kit)) {
      sendOrders(group, Objects.requireNonNull(shops.get("a")));
      group.cluster.expectError(IllegalStateException.class); // the kit compares bytes
      group.cluster.expectError(ResultChangedException.class);
      builds.put("c", next);
      group.cluster.terminate("c");
      group.cluster.start("c");
      group.cluster.elapse(Duration.ofSeconds(2));
      return RaftHealth.of(group.status("c")).ready() ? "" : group.status("c").reason();
    }
  }

  private static void sendOrders(ThreeMembers group, ReplicatedRef<?> shop) {
    for (int i = 0; i < 20; i++) { // each size of the state lasts for two entries
      Order order = new Order("order " + i / 2);
      group.ask("a", any -> shop.ask(order));
    }
    group.cluster.elapse(Duration.ofMillis(300));
  }
}
