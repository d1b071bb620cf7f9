package io.pekkoraft.replicated.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.example.Bank.Accounts;
import io.pekkoraft.replicated.example.Bank.Deposit;
import io.pekkoraft.replicated.example.Bank.Receipt;
import io.pekkoraft.replicated.example.Bank.Withdraw;
import io.pekkoraft.replicated.example.BankWithFees.Close;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the example calls from docs/replicated-state.md in three simulated processes. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class BankCallsTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Accounts>> banks =
      new IdentityHashMap<>();
  private Bank release = new Bank();

  @Test
  void requests_that_are_sent_at_startup_wait_until_their_groups_are_ready() {
    List<CompletionStage<Long>> counts = new ArrayList<>();
    List<CompletionStage<Receipt>> receipts = new ArrayList<>();
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(
                system -> {
                  counts.add(BankCalls.count(system));
                  receipts.add(BankCalls.startAndUse(system));
                })
            .config(SimulatedBankTest.JACKSON)
            .start()) {
      assertThat(counts.stream().map(count -> cluster.await("a count", LIMIT, count)))
          .containsExactlyInAnyOrder(1L, 2L, 3L);
      assertThat(receipts.stream().map(receipt -> cluster.await("a receipt", LIMIT, receipt)))
          .allMatch(Receipt::paid)
          .contains(new Receipt(true, 210));
    }
  }

  @Test
  void the_examples_of_reads_idempotency_keys_remote_handles_and_failures_work_as_documented() {
    try (ApplicationCluster cluster = start()) {
      call(cluster, "a", BankCalls::awaitGroup);
      assertThat(call(cluster, "a", BankCalls::depositOnce)).isEqualTo(100);
      assertThat(call(cluster, "b", BankCalls::depositOnce)).isEqualTo(100);
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(call(cluster, "c", BankCalls::read)).isEqualTo("100 100 {ann=100}");
      assertThat(cluster.await("a reply", LIMIT, cluster.on("c", BankCalls::depositRemotely)))
          .isEqualTo(200);

      String leader =
          Objects.requireNonNull(call(cluster, "a", bank -> bank.member().status()).leader())
              .value();
      assertThat(deposit(cluster, leader, 1)).isEqualTo("The balance is 201");
      assertThat(deposit(cluster, leader, -1)).isEqualTo("The bank has refused: NOT_POSITIVE");
      cluster.isolate(leader);
      assertThat(deposit(cluster, leader, 1)).isEqualTo("The deposit may have been made.");
    }
  }

  @Test
  void the_fee_and_the_command_of_a_new_release_take_effect_when_the_last_member_is_upgraded() {
    try (ApplicationCluster cluster = start()) {
      call(cluster, "a", bank -> bank.ask(new Deposit("ann", 100)));
      release = new BankWithFees();
      restart(cluster, "a");
      restart(cluster, "b");
      assertThat(withdrawTen(cluster)).isEqualTo(90);
      assertThatThrownBy(() -> call(cluster, "a", bank -> bank.ask(new Close("ann"))))
          .hasMessageContaining("needs version 2");
      restart(cluster, "c");
      assertThat(withdrawTen(cluster)).isEqualTo(79);
      restart(cluster, "a"); // the replay of the first withdrawal charges no fee
      long paidOut = call(cluster, "a", bank -> bank.ask(new Close("ann")));
      assertThat(paidOut).isEqualTo(79);
    }
  }

  private ApplicationCluster start() {
    return ApplicationTestKit.of(system -> banks.put(system, PekkoRaft.get(system).start(release)))
        .config(SimulatedBankTest.JACKSON + SimulatedBankTest.COMPACT)
        .start();
  }

  private void restart(ApplicationCluster cluster, String process) {
    cluster.crash(process);
    cluster.start(process);
    call(cluster, process, BankCalls::awaitGroup);
    cluster.elapse(Duration.ofSeconds(2));
  }

  private String deposit(ApplicationCluster cluster, String process, long amount) {
    return call(cluster, process, bank -> BankCalls.deposit(bank, amount));
  }

  private long withdrawTen(ApplicationCluster cluster) {
    return call(cluster, "a", bank -> bank.ask(new Withdraw("ann", 10))).balance();
  }

  private <T> T call(
      ApplicationCluster cluster,
      String process,
      Function<ReplicatedRef<Accounts>, CompletionStage<T>> request) {
    CompletionStage<T> reply =
        cluster.on(process, system -> request.apply(Objects.requireNonNull(banks.get(system))));
    return cluster.await("a reply", LIMIT, reply);
  }
}
