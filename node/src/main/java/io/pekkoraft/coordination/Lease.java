package io.pekkoraft.coordination;

/**
 * A session's right to use a name until an expiry time. The name identifies a singleton or a lease
 * that the application has acquired.
 *
 * @param untilNanos the expiry time on the session's clock; never decreases for a given token
 */
record Lease(
    String name, long token, String owner, boolean chained, long untilNanos, boolean lapsed) {

  boolean isValid(long nowNanos) {
    return nowNanos - untilNanos < 0;
  }

  Lease withLapsed(boolean now) {
    return new Lease(name, token, owner, chained, untilNanos, now);
  }
}
