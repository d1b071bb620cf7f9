package io.pekkoraft.time;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;

/** The default timeout of requests. Read it once, not for each request. */
public final class RequestTimeout {
  private static final String PATH = "pekko-raft.request-timeout";

  private RequestTimeout() {}

  /** Reads the setting of an actor system. */
  public static Duration of(ActorSystem<?> system) {
    return of(system.settings().config());
  }

  /**
   * Reads the setting.
   *
   * @throws ConfigException if it is not a positive duration
   */
  public static Duration of(Config config) {
    Duration timeout = config.getDuration(PATH);
    if (timeout.isNegative() || timeout.isZero()) {
      throw new ConfigException.BadValue(
          config.getValue(PATH).origin(), PATH, "it must be a positive duration, such as 10 s");
    }
    return timeout;
  }
}
