package io.pekkoraft.persistence;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.Map;
import org.apache.pekko.actor.ActorSystem;

/** Creates actor systems that use this module's write-ahead log and snapshot store. */
final class OurStores {
  private OurStores() {}

  static ActorSystem system(Path directory) {
    return ActorSystem.create(
        "shop",
        ConfigFactory.parseMap(
                Map.of(
                    "pekko-raft.persistence.journal.directory",
                    directory.resolve("log").toString(),
                    "pekko-raft.persistence.journal.segment-size",
                    "256 KiB",
                    "pekko-raft.persistence.snapshot-store.directory",
                    directory.resolve("snapshots").toString()))
            .withFallback(ConfigFactory.load()));
  }

  static JournalSettings settings(boolean mayFound) {
    return new JournalSettings(
        RandomJournal.FOUNDED,
        mayFound,
        "pekko-raft.persistence.journal",
        "pekko-raft.persistence.snapshot-store");
  }
}
