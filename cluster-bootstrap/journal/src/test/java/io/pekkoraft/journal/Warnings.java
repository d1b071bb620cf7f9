package io.pekkoraft.journal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the warnings that the journal logs. */
public final class Warnings {
  private Warnings() {}

  /**
   * Returns the warnings that a class logs while the action runs.
   *
   * @param type the name of the logging class, relative to the journal's package
   */
  public static List<String> of(String type, Runnable action) {
    return of((Logger) LoggerFactory.getLogger("io.pekkoraft.journal." + type), Level.WARN, action);
  }

  public static List<String> of(Class<?> type, Runnable action) {
    return of((Logger) LoggerFactory.getLogger(type), Level.WARN, action);
  }

  /** Returns both the warnings and the INFO lines that a class logs while the action runs. */
  public static List<String> withInfo(Class<?> type, Runnable action) {
    return of((Logger) LoggerFactory.getLogger(type), Level.INFO, action);
  }

  private static List<String> of(Logger logger, Level level, Runnable action) {
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    logger.setLevel(level);
    logger.setAdditive(false);
    logger.addAppender(logged);
    try {
      action.run();
    } finally {
      logger.detachAppender(logged);
      logger.setAdditive(true);
      logger.setLevel(null);
    }
    return logged.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
