package io.pekkoraft.testkit.engine;

import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.message.Feature;
import io.pekkoraft.role.NodeSettings;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The optional settings of a {@link Simulator}: the transport, the settings and versions of
 * individual members, and the speed of disks and state machines.
 */
public final class SimulatorOptions {
  private final RandomGenerator random;
  private boolean ownTransport;
  private GroupPolicy policy = GroupPolicy.APPLICATION;
  private long sleepAfterNanos;
  private boolean driftsBeyondBound;
  private Function<SimulatedMember, NodeSettings> settingsAtNextStart;
  private boolean membersDiffer;
  private @Nullable ToLongFunction<SimulatedMember> featuresAtNextStart;
  private long diskNanosMin = 100_000;
  private long diskNanosMax = 300_000;
  private long applyNanos = 10_000;

  SimulatorOptions(NodeSettings settings, double drift, RandomGenerator random) {
    this.random = random;
    this.driftsBeyondBound = drift > settings.driftBound();
    this.settingsAtNextStart = node -> settings;
  }

  /** Makes the roles follow this policy from their next start on. */
  public void usePolicy(GroupPolicy policy) {
    this.policy = policy;
  }

  GroupPolicy policy() {
    return policy;
  }

  /** Makes processes use the TCP transport from their next start on, as in production. */
  public void useTransport() {
    ownTransport = true;
  }

  public boolean usesTransport() {
    return ownTransport;
  }

  /**
   * Makes the group stop its heartbeats (sleep) after this much idle time. This option requires
   * {@link #useTransport}.
   */
  public void sleepAfter(long nanos) {
    sleepAfterNanos = nanos;
  }

  /** Returns 0 if the group never sleeps. */
  public long sleepAfterNanos() {
    return sleepAfterNanos;
  }

  /**
   * Turns off the lease checks, for a run that deliberately breaks the assumptions on which leases
   * rely.
   */
  public void expectNoLeases() {
    driftsBeyondBound = true;
  }

  /** True if clocks drift more than the configured bound, so that leases guarantee nothing. */
  public boolean driftsBeyondBound() {
    return driftsBeyondBound;
  }

  /**
   * Gives each member its own settings at each start. The heartbeat interval and the election
   * timeout may vary, but no member's election timeout may exceed the one in {@link
   * Simulator#settings}.
   */
  public void giveSettings(Function<SimulatedMember, NodeSettings> atNextStart) {
    settingsAtNextStart = atNextStart;
    membersDiffer = true;
  }

  /** True if members may have settings of their own. */
  public boolean membersDiffer() {
    return membersDiffer;
  }

  NodeSettings settingsAtNextStart(SimulatedMember node) {
    return settingsAtNextStart.apply(node);
  }

  /**
   * Simulates mixed versions by choosing a member's features at each start. A message is dropped if
   * it uses a feature that its receiver lacks.
   */
  public void giveFeatures(ToLongFunction<SimulatedMember> atNextStart) {
    featuresAtNextStart = atNextStart;
  }

  boolean versionsDiffer() {
    return featuresAtNextStart != null;
  }

  long featuresAtNextStart(SimulatedMember node) {
    return featuresAtNextStart == null ? Feature.ALL : featuresAtNextStart.applyAsLong(node);
  }

  // --- speed

  public void setDisk(long minNanos, long maxNanos) {
    diskNanosMin = minNanos;
    diskNanosMax = maxNanos;
  }

  public void setApply(long nanos) {
    applyNanos = nanos;
  }

  long diskLatency() {
    return random.nextLong(diskNanosMin, diskNanosMax);
  }

  long applyLatency() {
    return applyNanos;
  }
}
