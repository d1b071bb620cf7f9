package io.pekkoraft.bench;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** A replicated state as the manual shows it: records, Jackson, and the default settings. */
final class Deposits extends Replicated<Deposits.Accounts> {
  static final String SETTINGS =
      "pekko.actor.serialization-bindings { \"%s\" = jackson-cbor }\n"
          .formatted(Cbor.class.getName());

  private static final int ACCOUNTS = 1000;

  interface Cbor {}

  record Deposit(String account, long amount, String note) implements Command<Receipt>, Cbor {}

  record Receipt(String account, long balance) implements Cbor {}

  record Accounts(Map<String, Long> balances) implements Cbor {
    Receipt take(Deposit deposit) {
      return new Receipt(
          deposit.account(), balances.merge(deposit.account(), deposit.amount(), Long::sum));
    }
  }

  Deposits() {
    super("deposits");
  }

  /** Returns deposits to random accounts, whose notes have the size of the load's payload. */
  static Supplier<Deposit> of(Load load) {
    String note = "n".repeat(load.payloadBytes());
    return () -> new Deposit("account-" + ThreadLocalRandom.current().nextInt(ACCOUNTS), 1, note);
  }

  @Override
  protected Accounts emptyState() {
    return new Accounts(new HashMap<>());
  }

  @Override
  protected Handlers<Accounts> handlers() {
    return newHandlers()
        .onCommand(Deposit.class, (state, deposit) -> Update.of(state, state.take(deposit)));
  }
}
