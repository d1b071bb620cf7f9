package io.pekkoraft.journal.query;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.journal.group.JournalConfiguration;
import java.time.Duration;

/**
 * The settings in the configuration section {@code pekko-raft.journal.query}, or in a copy of that
 * section.
 */
record QuerySettings(int pageSize, int concurrentReads, Duration pauseAfterEmptyRead) {
  static final String PATH = "pekko-raft.journal.query";

  static QuerySettings of(Config section) {
    JournalConfiguration.requireSequenceOffsets(section);
    Duration pause = section.getDuration("pause-after-empty-read");
    if (pause.isNegative() || pause.compareTo(Duration.ofMinutes(1)) > 0) {
      throw bad(section, "pause-after-empty-read", "it must be from 0 to 1 minute");
    }
    return new QuerySettings(
        positive(section, "page-size"), positive(section, "concurrent-reads"), pause);
  }

  private static int positive(Config section, String key) {
    int value = section.getInt(key);
    if (value < 1) {
      throw bad(section, key, "it must be at least 1");
    }
    return value;
  }

  private static ConfigException bad(Config section, String key, String rule) {
    return new ConfigException.BadValue(section.getValue(key).origin(), PATH + "." + key, rule);
  }
}
