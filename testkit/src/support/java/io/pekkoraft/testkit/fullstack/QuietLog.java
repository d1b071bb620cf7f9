package io.pekkoraft.testkit.fullstack;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Members under faults complain a lot, and rightly so: not in the log of a build. {@code
 * -Draft.fullstack.log=true} shows the log of pekko-raft and the failures of actors. The rest of
 * Pekko stays silent: it logs by sending messages, which would change the run of a seed.
 */
public final class QuietLog implements BeforeAllCallback, AfterAllCallback {
  private static final Logger ROOT = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private static final List<Logger> SHOWN =
      Stream.of("io.pekkoraft", "org.apache.pekko.actor.ActorCell")
          .map(name -> (Logger) LoggerFactory.getLogger(name))
          .toList();

  /** Pekko logs under the names of these plug-ins, and does so by sending messages. */
  private static final List<Logger> HIDDEN =
      Stream.of("ReplicatedJournal", "ReplicatedSnapshotStore")
          .map(name -> (Logger) LoggerFactory.getLogger("io.pekkoraft.journal.plugin." + name))
          .toList();

  private final Level before = ROOT.getLevel();

  @Override
  public void beforeAll(ExtensionContext context) {
    ROOT.setLevel(Level.OFF);
    if (Boolean.getBoolean("raft.fullstack.log")) {
      SHOWN.forEach(logger -> logger.setLevel(Level.DEBUG));
      HIDDEN.forEach(logger -> logger.setLevel(Level.OFF));
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    ROOT.setLevel(before);
    SHOWN.forEach(logger -> logger.setLevel(null));
    HIDDEN.forEach(logger -> logger.setLevel(null));
  }
}
