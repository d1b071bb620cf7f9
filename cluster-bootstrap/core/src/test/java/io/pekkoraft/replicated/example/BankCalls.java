package io.pekkoraft.replicated.example;

import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.example.Bank.Accounts;
import io.pekkoraft.replicated.example.Bank.Balance;
import io.pekkoraft.replicated.example.Bank.Deposit;
import io.pekkoraft.replicated.example.Bank.Receipt;
import io.pekkoraft.replicated.example.Bank.Withdraw;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/** The calls that docs/replicated-state.md shows. */
final class BankCalls {

  private BankCalls() {}

  static CompletionStage<Long> count(ActorSystem<?> system) {
    // docs: begin counter
    var definition = Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta);
    var counter = PekkoRaft.get(system).start(definition);
    CompletionStage<Long> newCount = counter.ask(1L);
    // docs: end
    return newCount;
  }

  static CompletionStage<Receipt> startAndUse(ActorSystem<?> system) {
    // docs: begin start
    ReplicatedRef<Accounts> bank = PekkoRaft.get(system).start(new Bank());

    CompletionStage<Receipt> receipt =
        bank.ask(new Deposit("ann", 100)).thenCompose(sum -> bank.ask(new Withdraw("ann", 30)));
    // docs: end
    return receipt;
  }

  static CompletionStage<String> read(ReplicatedRef<Accounts> bank) {
    // docs: begin read
    CompletionStage<Long> current = bank.read(new Balance("ann"));
    CompletionStage<Long> perhapsOld = bank.read(new Balance("ann"), ReadConsistency.local());
    CompletionStage<Accounts> everything = bank.state();
    // docs: end
    return current
        .thenCombine(perhapsOld, (one, other) -> one + " " + other)
        .thenCombine(everything, (text, all) -> text + " " + all.balances());
  }

  static CompletionStage<String> deposit(ReplicatedRef<Accounts> bank, long amount) {
    // docs: begin failure
    CompletionStage<String> report =
        bank.withTimeout(Duration.ofSeconds(3))
            .ask(new Deposit("ann", amount))
            .thenApply(balance -> "The balance is " + balance)
            .exceptionally(thrown -> {
              if (thrown.getCause() instanceof RaftRequestException failure) {
                var reason = failure.refusal(Bank.Refusal.class);
                if (reason.isPresent()) {
                  return "The bank has refused: " + reason.get();
                } else if (!failure.mayBeDone()) {
                  return "Nothing has changed. " + failure.getMessage();
                }
              }
              return "The deposit may have been made.";
            });
    // docs: end
    return report;
  }

  static CompletionStage<Long> depositOnce(ReplicatedRef<Accounts> bank) {
    CompletionStage<Long> balance =
        bank.askOnce("payment-4711", Duration.ofMinutes(10), new Deposit("ann", 100));
    return balance;
  }

  static CompletionStage<Done> awaitGroup(ReplicatedRef<Accounts> bank) {
    CompletionStage<Done> ready = bank.whenReady(Duration.ofMinutes(2));
    return ready;
  }

  static CompletionStage<Long> depositRemotely(ActorSystem<?> system) {
    ReplicatedRef<Accounts> bank = PekkoRaft.get(system).connect(new Bank());
    CompletionStage<Long> balance = bank.ask(new Deposit("ann", 100));
    return balance.whenComplete((reply, failure) -> bank.close());
  }
}
