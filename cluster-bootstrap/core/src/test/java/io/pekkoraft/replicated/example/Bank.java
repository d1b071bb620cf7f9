package io.pekkoraft.replicated.example;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.util.Map;
import java.util.TreeMap;

/** Accounts that cannot be overdrawn. */
// docs: begin bank
public class Bank extends Replicated<Bank.Accounts> {

  // Each command and query names the type of its reply.
  record Deposit(String account, long amount) implements Command<Long>, CborSerializable {}

  record Withdraw(String account, long amount) implements Command<Receipt>, CborSerializable {}

  record Balance(String account) implements Query<Long>, CborSerializable {}

  record Receipt(boolean paid, long balance) implements CborSerializable {}

  // The reasons for which a command is refused.
  enum Refusal implements CborSerializable {
    NOT_POSITIVE
  }

  // The state.
  record Accounts(Map<String, Long> balances) implements CborSerializable {
    long balance(String account) {
      return balances.getOrDefault(account, 0L);
    }

    Accounts plus(String account, long amount) {
      Map<String, Long> next = new TreeMap<>(balances);
      next.merge(account, amount, Math::addExact);
      return new Accounts(next);
    }
  }

  public Bank() {
    super("bank"); // the name of the group
  }

  @Override
  protected Accounts emptyState() {
    return new Accounts(Map.of());
  }

  @Override
  protected Handlers<Accounts> handlers() {
    return newHandlers()
        .onCommand(Deposit.class, (state, c) -> deposit(state, c.account(), c.amount()))
        .onCommand(Withdraw.class, (state, c) -> withdraw(state, c.account(), c.amount()))
        .onQuery(Balance.class, (state, query) -> state.balance(query.account()));
  }

  static Update<Accounts, Long> deposit(Accounts state, String account, long amount) {
    if (amount <= 0) {
      return Update.refuse(Refusal.NOT_POSITIVE);
    }
    Accounts next = state.plus(account, amount);
    return Update.of(next, next.balance(account));
  }

  static Update<Accounts, Receipt> withdraw(Accounts state, String account, long amount) {
    if (amount <= 0) {
      return Update.refuse(Refusal.NOT_POSITIVE);
    }
    if (state.balance(account) < amount) {
      return Update.of(state, new Receipt(false, state.balance(account)));
    }
    Accounts next = state.plus(account, -amount);
    return Update.of(next, new Receipt(true, next.balance(account)));
  }
}
// docs: end
