package io.pekkoraft.replicated.example;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Update;

/**
 * The next release of {@link Bank}. It is a subclass only so that one test can run both releases.
 */
final class BankWithFees extends Bank {

  // docs: begin versions
  record Close(String account) implements Command<Long>, CborSerializable {}

  @Override
  protected Handlers<Accounts> handlers() {
    return newHandlers()
        // Version 1 stays as it was.
        .onCommand(Deposit.class, (state, c) -> deposit(state, c.account(), c.amount()))
        .onCommand(Withdraw.class, (state, c) -> withdraw(state, c.account(), c.amount()))
        .onQuery(Balance.class, (state, query) -> state.balance(query.account()))
        // Version 2 charges a fee of 1 for a withdrawal, and has a new command.
        .fromVersion(2)
        .onCommand(
            Withdraw.class,
            (state, c) -> withdraw(state, c.account(), c.amount() > 0 ? c.amount() + 1 : 0))
        .onCommand(
            Close.class,
            (state, c) -> {
              long paidOut = state.balance(c.account());
              return Update.of(state.plus(c.account(), -paidOut), paidOut);
            });
  }
  // docs: end
}
