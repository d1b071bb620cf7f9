package io.pekkoraft.journal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;

/** The id of a projection, without a type of Pekko Projections, which is optional. */
public record ProjectionName(String name, String key) {
  public static final String PREFIX = JournalLimits.PROJECTION_TYPE + "|";

  /**
   * Names the state with its offset. The encoded name has no separator, so no two share a state.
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
