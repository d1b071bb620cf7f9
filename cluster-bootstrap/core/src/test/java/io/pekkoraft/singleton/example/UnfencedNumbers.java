package io.pekkoraft.singleton.example;

import io.pekkoraft.singleton.FencingToken;
import org.apache.pekko.actor.typed.Behavior;

/**
 * Creates {@link InvoiceNumbers} for Pekko's singleton, which has no fencing token. Every instance
 * uses token 0, so the table cannot tell the instances apart.
 */
final class UnfencedNumbers {
  private UnfencedNumbers() {}

  static Behavior<InvoiceNumbers.Command> create(InvoiceTable table) {
    return InvoiceNumbers.create(table, new FencingToken(0));
  }
}
