package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import scala.jdk.javaapi.CollectionConverters;

/** Tests the test kit's serialization check on typical Java and Scala states that use Jackson. */
@ExtendWith(QuietLog.class)
final class OrdinaryStatesTest {
  private static final ActorTestKit SERIALIZERS =
      ActorTestKit.create(ConfigFactory.parseString(Ledger.BINDING));

  record Item(String name, List<String> tags) {}

  record Items(Map<String, Item> byName) implements Ledger.Json {}

  /** A bean that no handler changes. */
  static final class User {
    public String name = "";
    public transient int cache;
  }

  record Users(Map<String, User> byId, List<User> newest) implements Ledger.Json {}

  record Values(Map<UUID, Value> all) implements Ledger.Json {}

  record Value(
      BigDecimal price,
      Instant at,
      LocalDate day,
      Duration length,
      Optional<Long> count,
      AtomicLong counter,
      Map<Long, Double> rates) {}

  /** Scala's {@code Map[String, Long]}, as Jackson sees it. */
  record Balances(scala.collection.immutable.Map<String, Object> all) implements Ledger.Json {}

  @AfterAll
  static void stop() {
    SERIALIZERS.shutdownTestKit();
  }

  private static <S> void run(S empty, UnaryOperator<S> handler) {
    ReplicatedValue<String, S> definition =
        Replicated.of("state", empty, String.class, (state, command) -> handler.apply(state));
    Cluster cluster = RaftTestKit.replicating(definition, SERIALIZERS.system()).start();
    for (int i = 0; i < 2; i++) {
      var reply = cluster.ref("a", definition).ask("go").toCompletableFuture();
      cluster.elapse(Duration.ofSeconds(5));
      assertThat(reply).isCompleted();
    }
  }

  @Test
  void records_may_share_a_list_that_nobody_changes() {
    run(
        new Items(new HashMap<>()),
        state -> {
          List<String> ofCommand = new ArrayList<>(List.of("new"));
          state.byName().put("tea", new Item("tea", ofCommand));
          state.byName().put("jam", new Item("jam", ofCommand));
          return state;
        });
  }

  @Test
  void a_copy_on_write_state_may_reference_the_same_bean_twice() {
    run(
        new Users(Map.of(), List.of()),
        state -> {
          User user = new User();
          user.cache = 1;
          return new Users(Map.of("1", user), List.of(user));
        });
  }

  @Test
  void common_jdk_classes_pass_the_check() {
    Value value =
        new Value(
            new BigDecimal("1.50"),
            Instant.ofEpochSecond(1, 5),
            LocalDate.of(2026, 1, 1),
            Duration.ofMillis(1500),
            Optional.of(1L),
            new AtomicLong(3),
            new ConcurrentHashMap<>(Map.of(1L, Double.NaN, 2L, -0.0)));
    run(new Values(Map.of()), state -> new Values(Map.of(new UUID(1, 2), value)));
  }

  @Test
  void the_check_reports_a_long_that_becomes_an_integer_in_a_scala_map() {
    assertThatThrownBy(() -> run(balances(Map.of()), state -> balances(Map.of("ann", 1L))))
        .hasMessageContaining(
            "Balances.all[*] is a java.lang.Long, and comes back as a java.lang.Integer");
    run(balances(Map.of()), state -> balances(Map.of("ann", 1, "bob", "text")));
  }

  private static Balances balances(Map<String, Object> all) {
    return new Balances(scala.collection.immutable.Map.from(CollectionConverters.asScala(all)));
  }
}
