package io.pekkoraft.role.context;

import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.SnapshotSettings;
import io.pekkoraft.rules.AutopilotSettings;
import java.time.Duration;

/**
 * All settings that the roles read: the {@link NodeSettings} of the protocol, and what depends on
 * the kind of group or on the process. The policy decides how large a command may be. Values that
 * change while a member runs come from {@link NodePorts}.
 *
 * @param keyLimitBytes the size limit of the table of idempotency keys. The member writes this
 *     value to the log when it leads
 * @param isAlone whether the process runs for development, where no other process can be a member
 */
public record RoleSettings(
    NodeSettings protocol, GroupPolicy policy, long keyLimitBytes, boolean isAlone) {
  /**
   * Returns the given protocol settings with the defaults of an application's group. It is for
   * tests that have no configuration.
   */
  public static RoleSettings withDefaults(NodeSettings protocol) {
    return new RoleSettings(protocol, GroupPolicy.APPLICATION, KeyRoom.FIRST_LIMIT_BYTES, false);
  }

  public Duration heartbeatInterval() {
    return protocol.heartbeatInterval();
  }

  public long electionTimeoutNanos() {
    return protocol.electionTimeoutNanos();
  }

  public long leaseNanos() {
    return protocol.leaseNanos();
  }

  public double driftBound() {
    return protocol.driftBound();
  }

  public int maxAppendEntries() {
    return protocol.maxAppendEntries();
  }

  public int maxAppendBytes() {
    return protocol.maxAppendBytes();
  }

  public int maxInflightAppends() {
    return protocol.maxInflightAppends();
  }

  public int maxCommandBytes() {
    return policy.maxCommandBytes(protocol.maxCommandBytes(), protocol.maxUncommittedBytes());
  }

  public long maxUncommittedBytes() {
    return protocol.maxUncommittedBytes();
  }

  public long retainedLogBytes() {
    return protocol.retainedLogBytes();
  }

  public int snapshotPartBytes() {
    return protocol.snapshotPartBytes();
  }

  public AutopilotSettings autopilot() {
    return protocol.autopilot();
  }

  public SnapshotSettings snapshots() {
    return protocol.snapshots();
  }
}
