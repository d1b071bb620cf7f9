package io.pekkoraft.host;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.SnapshotSettings;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.spread.SpreadSettings;
import java.time.Duration;

/** Reads the settings of the protocol from configuration; {@code reference.conf} explains each. */
public final class SettingsReader {
  private static final String ROOT = "pekko-raft";
  private static final String PREFIX = ROOT + ".";
  private static final Duration AUTOMATIC_SLEEP_AFTER = Duration.ofMillis(500);

  private SettingsReader() {}

  /**
   * @param config the configuration below {@code pekko-raft}
   * @throws ConfigException naming the key that is missing or invalid
   */
  public static NodeSettings protocol(Config config) {
    Config full = config.atPath(ROOT); // so that errors show the full path
    SnapshotBudget unusedBudget = SnapshotBudget.from(full, 0); // checks its settings
    LogMemory unusedMemory = LogMemory.from(full);
    long unusedSleep = sleepAfterNanos(full, "");
    SpreadSettings unusedSpreading = SpreadSettings.from(full);
    int unusedLimit = GroupLogs.limit(full);
    int unusedRevision = resultsRevision(full);
    long unusedKeyLimit = keyLimitBytes(full);
    try {
      return new NodeSettings(
          full.getDuration(PREFIX + "heartbeat-interval"),
          full.getDuration(PREFIX + "election-timeout"),
          full.getDouble(PREFIX + "clock-drift-bound"),
          full.getInt(PREFIX + "max-append-entries"),
          bytes(full, PREFIX + "max-append-bytes"),
          full.getInt(PREFIX + "max-inflight-appends"),
          maxCommandBytes(full),
          full.getBytes(PREFIX + "max-uncommitted-bytes"),
          full.getBytes(PREFIX + "retained-log-bytes"),
          bytes(full, PREFIX + "snapshot-part-bytes"),
          autopilot(full),
          snapshots(full));
    } catch (IllegalArgumentException e) {
      throw new ConfigException.Generic(PREFIX + e.getMessage(), e);
    }
  }

  /** Combines a member's {@link NodeSettings} with its policy and the limit on idempotency keys. */
  static RoleSettings roles(Config full, RaftNodeSettings member) {
    String development = PREFIX + "node.development"; // the core defines it
    boolean isAlone = full.hasPath(development) && full.getBoolean(development);
    return new RoleSettings(member.protocol(), member.policy(), keyLimitBytes(full), isAlone);
  }

  /**
   * @throws ConfigException if the setting has the wrong type or is out of range
   */
  private static long keyLimitBytes(Config full) {
    long bytes = full.getBytes(KeyRoom.SETTING);
    if (bytes < KeyRoom.LOWEST_LIMIT_BYTES || bytes > KeyRoom.HIGHEST_LIMIT_BYTES) {
      throw new ConfigException.Generic(
          KeyRoom.SETTING + " is " + bytes + " bytes; it must be from 1 MiB to 1 GiB");
    }
    return bytes;
  }

  static int resultsRevision(Config full) {
    return full.getInt(PREFIX + "results-revision");
  }

  /** Returns the bit set of the {@link Feature}s that this member supports. */
  static long features(Config full) {
    return Feature.allBut(full.getStringList(PREFIX + "without-features"));
  }

  /**
   * Returns how long the group must be idle before it sleeps, or 0 if it never sleeps. A sleeping
   * group suspends its heartbeats.
   *
   * @throws ConfigException naming the key that is invalid
   */
  static long sleepAfterNanos(Config full, String group) {
    String key = PREFIX + "sleep.after";
    Duration after =
        sleepsAutomatically(full)
            ? AUTOMATIC_SLEEP_AFTER
            : OptionalSetting.or(Config::getDuration, full, key);
    if (after != null && (after.isNegative() || after.isZero())) {
      throw new ConfigException.BadValue(
          full.getValue(key).origin(), key, "must be positive, or off");
    }
    boolean isExcepted = GroupNames.matches(full.getStringList(PREFIX + "sleep.except"), group);
    return after == null || isExcepted ? 0 : after.toNanos();
  }

  /**
   * Returns whether {@code sleep.after} is {@code auto}, so that groups sleep only in a process
   * with many members; see {@link SleepPermission}.
   */
  static boolean sleepsAutomatically(Config full) {
    String key = PREFIX + "sleep.after";
    return full.hasPath(key) && "auto".equals(full.getAnyRef(key));
  }

  private static SnapshotSettings snapshots(Config full) {
    String block = PREFIX + "snapshots.";
    return new SnapshotSettings(
        OptionalSetting.or(Config::getLong, full, block + "every-entries"),
        OptionalSetting.or(Config::getDuration, full, block + "every"),
        full.getInt(block + "kept"),
        full.getBytes(block + "kept-log-bytes"));
  }

  private static AutopilotSettings autopilot(Config full) {
    String block = PREFIX + "autopilot.";
    return new AutopilotSettings(
        OptionalSetting.or(Config::getDuration, full, block + "replace-after"),
        OptionalSetting.or(Config::getDuration, full, block + "remove-after"),
        full.getInt(block + "voters"),
        full.getDuration(block + "promote-after"),
        full.getStringList(block + "preferred-leaders").stream()
            .map(SettingsReader::preferred)
            .toList(),
        full.getDuration(block + "prefer-after"),
        full.getBoolean(block + "demote-extra-voters"));
  }

  private static NodeId preferred(String id) {
    try {
      return NodeId.of(id);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("autopilot.preferred-leaders: " + e.getMessage(), e);
    }
  }

  /**
   * Reads {@code max-command-bytes}. Its default value is capped at {@code max-uncommitted-bytes},
   * so that users need not lower both settings.
   */
  private static int maxCommandBytes(Config config) {
    int bytes = bytes(config, PREFIX + "max-command-bytes");
    long uncommitted = config.getBytes(PREFIX + "max-uncommitted-bytes");
    return bytes == NodeSettings.DEFAULTS.maxCommandBytes()
        ? (int) Math.min(bytes, uncommitted)
        : bytes;
  }

  private static int bytes(Config config, String key) {
    long bytes = config.getBytes(key);
    if (bytes > Integer.MAX_VALUE) {
      throw new ConfigException.BadValue(config.origin(), key, "must be below 2 GiB");
    }
    return (int) bytes;
  }
}
