package io.pekkoraft.failover.compare;

import java.math.BigDecimal;
import java.util.Locale;

/** Formats the ratios that the benchmarks print. */
public final class Ratio {
  private Ratio() {}

  /**
   * Returns the quotient with two significant digits, or a dash if the divisor is zero. Pass both
   * figures as they are printed, so that a reader who divides them gets the same result.
   */
  public static String of(long dividend, long divisor) {
    if (divisor == 0) {
      return "-";
    }
    return new BigDecimal(String.format(Locale.ROOT, "%.2g", (double) dividend / divisor))
        .toPlainString();
  }
}
