package io.pekkoraft.replicated.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Codec;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.example.Bank.Balance;
import io.pekkoraft.replicated.example.Bank.Deposit;
import io.pekkoraft.replicated.example.Bank.Receipt;
import io.pekkoraft.replicated.example.Bank.Withdraw;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/**
 * Tests the bank example in docs/replicated-state.md, and that page's statements about serializers.
 */
class SimulatedBankTest {
  static final String JACKSON =
      "pekko.actor.serialization-bindings { \"%s\" = jackson-cbor }\n"
          .formatted(CborSerializable.class.getName());

  static final String COMPACT =
      """
      pekko.actor.serializers.deposit = "%s"
      pekko.actor.serialization-bindings { "%s" = deposit }
      """
          .formatted(DepositSerializer.class.getName(), Deposit.class.getName());

  private static final int JACKSON_JSON = 31;
  private static final ActorTestKit PEKKO =
      ActorTestKit.create(ConfigFactory.parseString(JACKSON + COMPACT));
  private static final ActorSystem<?> SYSTEM = PEKKO.system();

  @RaftTest(replicated = Bank.class, seeds = 3)
  void a_deposit_survives_the_loss_of_the_leader(Cluster cluster) {
    String leader = cluster.awaitLeader();
    assertThat(cluster.ask(leader, new Deposit("ann", 100))).isEqualTo(100);

    cluster.crash(leader);

    String other = cluster.others(leader).get(0);
    assertThat(cluster.ask(other, new Withdraw("ann", 101))).isEqualTo(new Receipt(false, 100));
    assertThat(cluster.read(other, new Balance("ann"))).isEqualTo(100);
  }

  @RaftTest(replicated = Bank.class, seeds = 3)
  void deposits_that_share_an_entry_take_effect_once(Cluster cluster) {
    String leader = cluster.awaitLeader();
    String other = cluster.others(leader).get(0);
    assertThat(cluster.ask(other, new Deposit("bob", 1))).isOne();
    ReplicatedRef<Bank.Accounts> bank = cluster.ref(other, new Bank());
    var replies = Stream.generate(() -> bank.ask(new Deposit("ann", 1))).limit(40).toList();
    cluster.await(
        "a deposit",
        Duration.ofSeconds(1),
        () -> replies.getFirst().toCompletableFuture().isDone());

    cluster.crash(leader);

    assertThat(replies.stream().map(cluster::await)).doesNotHaveDuplicates();
    assertThat(cluster.read(other, new Balance("ann"))).isEqualTo(40);
    assertThat(cluster.status(other).commitIndex()).isLessThan(40);
  }

  @AfterAll
  static void terminate() {
    PEKKO.shutdownTestKit();
  }

  @Test
  void some_types_need_no_serialization_binding() {
    Codec<Object> codec = Codec.serialization(SYSTEM, Object.class);
    for (Object value : List.of("a", 1L, 1, true, Done.done(), Optional.of(1L), Optional.empty())) {
      assertThat(codec.fromBytes(codec.toBytes(value))).isEqualTo(value);
    }
    assertThat(codec.fromBytes(codec.toBytes(new byte[] {1}))).isEqualTo(new byte[] {1});
    for (Object value : List.of(1.0, List.of(), Map.of())) {
      assertThatThrownBy(() -> codec.toBytes(value)).isInstanceOf(Exception.class);
    }
  }

  @Test
  void the_binding_of_a_class_takes_precedence_over_that_of_its_interface() {
    Codec<Object> codec = Codec.serialization(SYSTEM, Object.class);
    assertThat(codec.toBytes(new Deposit("ann", 100))).hasSize(17);
  }

  @Test
  void jackson_ignores_unknown_fields_and_leaves_missing_ones_empty() {
    byte[] json = "{\"account\": \"ann\", \"note\": \"new\"}".getBytes(UTF_8);
    String manifest = Withdraw.class.getName();
    var read = SerializationExtension.get(SYSTEM).deserialize(json, JACKSON_JSON, manifest);
    assertThat(read.get()).isEqualTo(new Withdraw("ann", 0));
  }
}
