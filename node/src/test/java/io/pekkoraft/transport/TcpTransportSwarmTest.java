package io.pekkoraft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects random partitions, delays, pauses and restarts, and then heals the network. All processes
 * must reach each other within two election timeouts, and settle on one connection per kind of
 * traffic. Bursts of messages must then arrive completely and in order. No frame may ever be
 * malformed.
 */
@Tag("sweep")
class TcpTransportSwarmTest {
  private static final int FIRST = Integer.getInteger("raft.seed.first", 1);
  private static final int SEEDS = Integer.getInteger("raft.lane.seeds", 300);
  private static final long PATIENCE = VirtualProcess.PATIENCE;
  private static final long STEP = PATIENCE / 20;

  @Test
  void all_processes_reconnect_soon_after_the_network_heals() {
    for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
      new Run(seed).play();
    }
  }

  private static final class Run {
    private final long seed;
    private final VirtualNetwork network;
    private final SplittableRandom random;
    private final List<VirtualProcess> processes = new ArrayList<>();
    private final SplittableRandom bursts;
    private final boolean quiet;
    private final boolean sendsBatches;

    Run(long seed) {
      this.seed = seed;
      this.network = new VirtualNetwork(seed);
      this.random = new SplittableRandom(seed);
      this.bursts = new SplittableRandom(-seed);
      this.quiet = random.nextInt(4) == 0;
      this.sendsBatches = seed % 5 == 0;
      if (sendsBatches) {
        network.sendBatches();
      }
      for (String name : List.of("a", "b", "c")) {
        processes.add(new VirtualProcess(network, name));
      }
    }

    void play() {
      for (int i = 0; i < 400; i++) {
        if (random.nextInt(10) == 0) {
          injectFault();
        }
        if (!quiet || random.nextInt(20) == 0) {
          talk();
        }
        if (sendsBatches && !quiet && bursts.nextInt(20) == 0) {
          burst(processes.get(0), processes.get(1 + bursts.nextInt(2)));
        }
        network.elapse(STEP);
        processes.forEach(this::checkNothingIsMalformed);
      }
      network.heal();
      network.congest(0);
      network.slowDown(1_000_000, 1L << 40);
      processes.forEach(VirtualProcess::resume);
      forEachPair((one, other) -> one.heard.clear());
      for (long waited = 0; waited < 2 * PATIENCE; waited += STEP) {
        talk();
        network.elapse(STEP);
      }
      forEachPair((one, other) ->
          assertThat(other.heard)
              .as("seed %d: %s hears %s", seed, other.name, one.name)
              .anyMatch(heard -> heard.equals(one.name + ": urgent"))
              .anyMatch(heard -> heard.equals(one.name + ": bulk")));
      for (int i = 0; i < 400; i++) {
        talk();
        network.elapse(STEP);
      }
      forEachPair((one, other) ->
          assertThat(network.connections(one.name, other.name))
              .as("seed %d: connections of %s to %s", seed, one.name, other.name)
              .isEqualTo(2));
      forEachPair(this::checkBurstArrives);
      assertThat(network.batches() > 0).as("seed %d: has batches", seed).isEqualTo(sendsBatches);
    }

    private void checkNothingIsMalformed(VirtualProcess process) {
      assertThat(process.dropped)
          .as("seed %d: dropped by %s", seed, process.name)
          .doesNotContain(Transport.Drop.MALFORMED);
      process.dropped.clear();
    }

    private void checkBurstArrives(VirtualProcess one, VirtualProcess other) {
      other.heard.clear();
      List<String> sent = burst(one, other);
      network.elapse(STEP);
      assertThat(other.heard)
          .as("seed %d: a burst from %s to %s", seed, one.name, other.name)
          .isEqualTo(sent);
    }

    /**
     * Sends a random burst of messages, and returns what the receiver should hear. Some bursts fill
     * a whole batch, and some messages are slightly too large to be batched.
     */
    private List<String> burst(VirtualProcess from, VirtualProcess to) {
      List<String> sent = new ArrayList<>();
      int count = bursts.nextInt(1, bursts.nextInt(8) == 0 ? 200 : 8);
      for (int i = 0; i < count; i++) {
        int length =
            bursts.nextInt(8) == 0
                ? MessageBatch.MAX_MESSAGE_BYTES + bursts.nextInt(-20, 2)
                : bursts.nextInt(100);
        String text = (i + " ").repeat(length).substring(0, length);
        from.say(to.name, text);
        sent.add(VirtualProcess.describe(from.name, text));
      }
      return sent;
    }

    private void talk() {
      forEachPair((one, other) -> {
        one.say(other.name, "urgent");
        one.say(other.name, "bulk", Traffic.BULK);
      });
    }

    private void forEachPair(BiConsumer<VirtualProcess, VirtualProcess> action) {
      for (VirtualProcess one : List.copyOf(processes)) {
        for (VirtualProcess other : List.copyOf(processes)) {
          if (one != other) {
            action.accept(one, other);
          }
        }
      }
    }

    private void injectFault() {
      int which = random.nextInt(processes.size());
      VirtualProcess one = processes.get(which);
      VirtualProcess other = processes.get((which + 1 + random.nextInt(2)) % 3);
      switch (random.nextInt(9)) {
        case 0 -> network.cut(one.name, other.name);
        case 1 -> {
          network.cut(one.name, other.name);
          network.cut(other.name, one.name);
        }
        case 2, 3 -> network.heal();
        case 4 -> {
          network.silence(one.name, other.name);
          network.silence(other.name, one.name);
        }
        case 5 -> network.slowDown(random.nextLong(1_000_000, PATIENCE / 2), 1L << 40);
        case 7 -> {
          network.congest(random.nextLong(2 * PATIENCE));
          network.after(random.nextLong(4 * PATIENCE), () -> network.congest(0));
        }
        case 6 -> {
          one.end(random.nextBoolean());
          processes.set(which, new VirtualProcess(network, one.name));
        }
        default -> {
          one.pause();
          network.after(random.nextLong(3 * PATIENCE), one::resume);
        }
      }
    }
  }
}
