package io.pekkoraft.journal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;

/**
 * The id of a projection. It is used in place of Pekko's {@code ProjectionId}, because Pekko
 * Projections is an optional dependency.
 */
public record ProjectionName(String name, String key) {
  public static final String PREFIX = JournalLimits.PROJECTION_TYPE + "|";

  /**
   * Returns the id of the durable state that holds the offset. The name is URL-encoded, so that a
   * {@code |} in it cannot make two ids collide.
   */
  public String persistenceId() {
    return PREFIX + URLEncoder.encode(name, UTF_8) + "|" + key;
  }

  public static ProjectionName of(String persistenceId) {
    String[] parts = persistenceId.split("\\|", 3);
    return new ProjectionName(URLDecoder.decode(parts[1], UTF_8), parts.length > 2 ? parts[2] : "");
  }

  @Override
  public String toString() {
    return name + "-" + key;
  }
}
