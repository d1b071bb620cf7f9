package io.pekkoraft.singleton.example;

/**
 * Stands for a table of one row in a database that all nodes use: {@code invoice(last_number,
 * token)}.
 */
public final class InvoiceTable {
  private long lastNumber;
  private long token;
  private boolean unavailable;

  /** Makes the next statement with a token fail, as when the database is down for a moment. */
  synchronized void failOnce() {
    unavailable = true;
  }

  /** {@code UPDATE invoice SET last_number = last_number + 1} */
  public synchronized long next() {
    lastNumber++;
    return lastNumber;
  }

  /**
   * {@code UPDATE invoice SET last_number = last_number + 1, token = :token WHERE token <= :token};
   * no row changed: somebody else has taken over.
   */
  public synchronized long next(long tokenOfAsker) {
    if (unavailable) {
      unavailable = false;
      throw new IllegalStateException("the database is not available");
    }
    if (token > tokenOfAsker) {
      throw new IllegalStateException(
          "token " + tokenOfAsker + " is over: the table has seen " + token);
    }
    token = tokenOfAsker;
    return next();
  }
}
