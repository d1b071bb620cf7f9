package io.pekkoraft.values;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;

/** Tells the programmer how to make a value survive its serializer. */
public final class Remedies {
  /** A transient flag that says "compute it" would be false in a member that has been restored. */
  public static final String CACHE =
      "Keep a cache in a transient field without a flag, and compute it whenever it is null";

  static final String DECLARE =
      "Declare it with the class that its readers rely on, or use @JsonDeserialize(as = ...)";
  static final String DECLARE_OR_COPY =
      DECLARE + ". If the order does not matter, use a HashSet or a HashMap";
  static final String KEEP = "Make the serializer write and read it. " + CACHE;
  static final String KEEP_ORDER = "Make the serializer keep the order, or use a List";
  static final String NATURAL_ORDER =
      "Use keys or elements whose natural order is the one that you need";
  static final String AS_STORED = "Give it the value that its serializer stores. " + CACHE;
  static final String NO_FALLBACK =
      "Give it that value. If its getter returns a fallback, you can also rename the getter so that"
          + " Jackson does not call it";
  static final String ONCE =
      "Make the serializer write it once. With Jackson, mark its other getters with @JsonIgnore";
  static final String ONE_PLACE =
      "Keep it in one place and refer to it by a key, or make it immutable";
  static final String NO_SCALA_ENUM =
      "Use a top-level case class or case object instead of a Scala enum";

  private static final String KEEP_OFFSET =
      "deserialization-features.ADJUST_DATES_TO_CONTEXT_TIME_ZONE = off";

  private Remedies() {}

  /** Returns the remedy for a value without parts that differs from its copy. */
  static String of(Object value, Object copy) {
    if (value instanceof OffsetDateTime && copy instanceof OffsetDateTime) {
      return jackson("Use an Instant", "." + KEEP_OFFSET);
    } else if (value instanceof ZonedDateTime && copy instanceof ZonedDateTime) {
      return jackson(
          "Use an Instant and a ZoneId",
          " { " + KEEP_OFFSET + ", serialization-features.WRITE_DATES_WITH_ZONE_ID = on }");
    } else if (value instanceof Long && copy instanceof Integer) {
      return jackson("Declare it as a Long", ".deserialization-features.USE_LONG_FOR_INTS = on");
    } else if (value instanceof BigInteger && (copy instanceof Integer || copy instanceof Long)) {
      return jackson(
          "Declare it as a BigInteger", ".deserialization-features.USE_BIG_INTEGER_FOR_INTS = on");
    } else if (value instanceof BigDecimal && copy instanceof Double) {
      return jackson(
          "Declare it as a BigDecimal",
          ".deserialization-features.USE_BIG_DECIMAL_FOR_FLOATS = on");
    } else if (value instanceof String && copy instanceof String) {
      return KEEP + ". A text must not be cut inside a surrogate pair";
    }
    return value.getClass() == copy.getClass() ? KEEP : DECLARE;
  }

  private static String jackson(String otherwise, String setting) {
    return otherwise
        + ". Or, with Jackson, give all processes the line `pekko.serialization.jackson"
        + setting
        + "`, which also changes how stored values are read";
  }
}
