package io.pekkoraft.lease;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.coordination.CoordinationLimits;
import java.time.Duration;

/** Validates the durations of a lease. {@code reference.conf} explains each key. */
final class LeaseTimes {
  private static final String TIME_TO_LIVE = "heartbeat-timeout";
  private static final String OPERATION_TIMEOUT = "lease-operation-timeout";

  /**
   * The minimum time to live, counted in election timeouts. A lease needs this long to survive a
   * leader failure: up to two timeouts to detect the failure, and one for the election and the
   * renewal.
   */
  private static final int ELECTION_TIMEOUTS = 3;

  private LeaseTimes() {}

  /**
   * @param lease the configuration section that contains {@code lease-class}
   * @param raft the configuration below {@code pekko-raft}
   * @throws ConfigException if a duration is out of range
   */
  static void check(Config lease, Config raft) {
    Duration electionTimeout = raft.getDuration("election-timeout");
    Duration least = electionTimeout.multipliedBy(ELECTION_TIMEOUTS);
    Duration timeToLive = lease.getDuration(TIME_TO_LIVE);
    if (timeToLive.compareTo(least) < 0) {
      throw bad(
          lease,
          TIME_TO_LIVE,
          "is the time to live of the lease and must be at least "
              + least.toMillis()
              + " ms, "
              + ELECTION_TIMEOUTS
              + " times pekko-raft.election-timeout, so that the lease survives a change of leader;"
              + " it is "
              + timeToLive.toMillis()
              + " ms");
    }
    if (timeToLive.toNanos() > CoordinationLimits.MAX_TIME_TO_LIVE_NANOS) {
      throw bad(lease, TIME_TO_LIVE, "is the time to live of the lease and must be at most a day");
    }
    if (lease.getDuration(OPERATION_TIMEOUT).toMillis() <= 0) {
      throw bad(lease, OPERATION_TIMEOUT, "must be positive");
    }
  }

  private static ConfigException bad(Config lease, String key, String problem) {
    return new ConfigException.BadValue(lease.getValue(key).origin(), key, problem);
  }
}
