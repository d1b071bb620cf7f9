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
   * @throws ConfigException naming the key that is missing, of another type or out of range
   */
  public static NodeSettings protocol(Config config) {
    Config full = config.atPath(ROOT); // so that mistakes are named by their whole path
    SnapshotBudget unusedBudget = SnapshotBudget.from(full, 0); // checks its settings
    LogMemory unusedMemory = LogMemory.from(full);
    long unusedSleep = sleepAfterNanos(full, "");
    SpreadSettings unusedSpreading = SpreadSettings.from(full);
    int unusedLimit = GroupLogs.limit(full);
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

  /** Adds the settings that {@link NodeSettings} lacks to those of a member. */
  static RoleSettings roles(Config full, RaftNodeSettings member) {
    return new RoleSettings(member.protocol(), member.policy(), keyLimitBytes(full));
  }

  /**
   * @throws ConfigException if the setting is of another type or out of range
   */
  private static long keyLimitBytes(Config full) {
    long bytes = full.getBytes(KeyRoom.SETTING);
    if (bytes < KeyRoom.LOWEST_LIMIT_BYTES || bytes > KeyRoom.HIGHEST_LIMIT_BYTES) {
      throw new ConfigException.Generic(
          KeyRoom.SETTING + " is " + bytes + " bytes; it must be from 1 MiB to 1 GiB");
    }
    return bytes;
  }

  /** What a member understands, as {@link Feature} has it. */
  static long features(Config full) {
    return Feature.allBut(full.getStringList(PREFIX + "without-features"));
  }

  /**
   * For how long a group must be idle before it sleeps; 0 if it never does.
   *
   * @throws ConfigException naming the key that is of another type or out of range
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

  /** Whether groups sleep only where there are many; see {@link SleepPermission}. */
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

  /** Setting only the other limit, to a lower value, sets both. */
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
