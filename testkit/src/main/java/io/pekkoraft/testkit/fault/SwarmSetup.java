package io.pekkoraft.testkit.fault;

import io.pekkoraft.codec.EnvelopeSerializer;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.ProcessChecks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/**
 * The randomly chosen settings and machine characteristics of a run.
 *
 * @param drift the maximum clock drift, which in a few runs exceeds the drift bound in the settings
 * @param throughTheCodec whether messages are serialized
 * @param differ whether each member has its own election timeout and heartbeat interval, which
 *     change at restarts
 * @param ownTransport whether members use the TCP transport instead of Artery
 * @param random the generator from which each member's own values are drawn if {@code differ} is
 *     true
 */
public record SwarmSetup(
    NodeSettings settings,
    double drift,
    boolean throughTheCodec,
    long slowestDiskNanos,
    long applyNanos,
    boolean differ,
    boolean ownTransport,
    SplittableRandom random) {
  private static final long SALT = 0x5DEECE66DL;
  private static final long WITNESS_SALT = 67L << 20;
  private static final long AUTOPILOT_SALT = 1283;
  private static final long STATES_SALT = 0x17L << 32;
  private static final double BOUND = 0.1;
  private static final double BEYOND = 0.3;

  public static SwarmSetup of(long seed) {
    SplittableRandom random = new SplittableRandom(seed ^ SALT);
    boolean big = random.nextInt(16) == 0;
    NodeSettings settings = big ? bigCommands(random) : settings(random);
    int clocks = random.nextInt(16);
    double drift = clocks == 0 ? BEYOND : clocks < 9 ? BOUND : 0;
    boolean codec = random.nextInt(8) == 0;
    long disk = random.nextInt(3) == 0 ? random.nextLong(1_000_000, 30_000_000) : 300_000;
    long apply = random.nextInt(3) == 0 ? random.nextLong(10_000, 20_000_000) : 10_000;
    boolean differ = random.nextInt(4) == 0;
    boolean ownTransport = random.nextBoolean();
    return new SwarmSetup(settings, drift, codec, disk, apply, differ, ownTransport, random);
  }

  /**
   * Chooses the number of witnesses. This method uses its own random generator, so that it does not
   * affect the other choices made from the seed.
   */
  public static int witnesses(long seed, int members) {
    SplittableRandom random = new SplittableRandom(seed ^ WITNESS_SALT);
    return members >= 3 && random.nextInt(8) == 0 ? random.nextInt(1, members / 2 + 1) : 0;
  }

  /** Chooses the autopilot settings. The autopilot is enabled in one run out of four. */
  public static AutopilotSettings autopilot(long seed, int members) {
    SplittableRandom random = new SplittableRandom(seed * AUTOPILOT_SALT);
    if (random.nextInt(4) > 0) {
      return AutopilotSettings.OFF;
    }
    List<NodeId> preferred =
        new ArrayList<>(List.of(NodeId.of("a"), NodeId.of("b"), NodeId.of("d")));
    preferred.removeIf(member -> random.nextBoolean());
    return new AutopilotSettings(
        random.nextInt(4) > 0 ? Duration.ofSeconds(10) : null,
        random.nextInt(3) == 0 ? Duration.ofSeconds(random.nextInt(10, 20)) : null,
        Math.min(members, 3),
        Duration.ofMillis(random.nextBoolean() ? 0 : 2_000),
        preferred,
        Duration.ofMillis(random.nextInt(200, 2_000)),
        true);
  }

  /**
   * Chooses how members store their states. In one run out of four, the members either write
   * snapshots in the background or keep their states in databases. In one run out of five, the
   * snapshots are large.
   */
  public static void chooseStates(long seed, Simulator simulation) {
    SplittableRandom random = new SplittableRandom(seed ^ STATES_SALT);
    switch (random.nextInt(8)) {
      case 0 -> simulation.workload().capture();
      case 1 -> simulation.workload().keepOnDisk();
      default -> {}
    }
    if (random.nextInt(5) == 2) {
      int least = ProcessChecks.MANY_PARTS * simulation.settings().snapshotPartBytes();
      simulation.workload().enlarge(random.nextInt(least, 4 * least));
    }
  }

  /**
   * Returns settings that allow large commands, so that the writes queued for a slow disk need more
   * than one batch.
   */
  private static NodeSettings bigCommands(SplittableRandom random) {
    return new NodeSettings(
        Duration.ofMillis(100),
        Duration.ofMillis(1000),
        BOUND,
        64,
        200_000,
        8,
        64 * 1024,
        8_000_000,
        random.nextLong(500_000, 4_000_000),
        4096);
  }

  private static NodeSettings settings(SplittableRandom random) {
    return new NodeSettings(
        Duration.ofMillis(100),
        Duration.ofMillis(1000),
        BOUND,
        random.nextInt(1, 32),
        random.nextInt(64, 4096),
        random.nextInt(1, 9),
        1024,
        random.nextLong(2_000, 30_000),
        random.nextLong(1_000, 20_000),
        random.nextInt(64, 400));
  }

  public void prepare(Simulator simulation) {
    if (throughTheCodec) {
      simulation.network().setWire(codec());
    }
    simulation.options().setDisk(100_000, slowestDiskNanos);
    simulation.options().setApply(applyNanos);
    if (ownTransport) {
      simulation.options().useTransport();
    }
    if (differ) {
      simulation.options().giveSettings(new DifferentSettings(simulation.settings(), random));
    }
  }

  /** Returns a function that serializes and deserializes a message. */
  public static UnaryOperator<Envelope> codec() {
    EnvelopeSerializer codec = new EnvelopeSerializer();
    return envelope ->
        (Envelope) codec.fromBinary(codec.toBinary(envelope), codec.manifest(envelope));
  }
}
