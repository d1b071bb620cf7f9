package io.pekkoraft.singleton.example;

import io.pekkoraft.singleton.FencingToken;
import org.apache.pekko.actor.typed.Behavior;

/** The invoice numbers under Pekko's singleton, where the table cannot tell instances apart. */
final class UnfencedNumbers {
  private UnfencedNumbers() {}

  static Behavior<InvoiceNumbers.Command> create(InvoiceTable table) {
    return InvoiceNumbers.create(table, new FencingToken(0));
  }
}
