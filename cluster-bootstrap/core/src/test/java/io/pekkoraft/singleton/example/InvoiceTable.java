package io.pekkoraft.singleton.example;

/**
 * Simulates a one-row table {@code invoice(last_number, token)} in a database that all nodes use.
 */
public final class InvoiceTable {
  private long lastNumber;
  private long token;
  private boolean unavailable;

  /** Makes the next call of {@link #next(long)} fail, as when the database is down for a moment. */
  synchronized void failOnce() {
    unavailable = true;
  }

  /** {@code UPDATE invoice SET last_number = last_number + 1} */
  public synchronized long next() {
    lastNumber++;
    return lastNumber;
  }

  /**
   * Simulates {@code UPDATE invoice SET last_number = last_number + 1, token = :token WHERE token
   * <= :token}. Throws if no row matches, which means that another instance has taken over.
   */
  public synchronized long next(long callerToken) {
    if (unavailable) {
      unavailable = false;
      throw new IllegalStateException("the database is not available");
    }
    if (token > callerToken) {
      throw new IllegalStateException(
          "token " + callerToken + " is over: the table has seen " + token);
    }
    token = callerToken;
    return next();
  }
}
