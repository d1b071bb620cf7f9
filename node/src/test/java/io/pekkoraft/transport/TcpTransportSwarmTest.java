package io.pekkoraft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random cuts, delays, pauses and restarts; then the network is whole, and every process reaches
 * every other one within two election timeouts, by one connection for each kind of traffic.
 */
@Tag("sweep")
class TcpTransportSwarmTest {
  private static final int FIRST = Integer.getInteger("raft.seed.first", 1);
  private static final int SEEDS = Integer.getInteger("raft.lane.seeds", 300);
  private static final long PATIENCE = VirtualProcess.PATIENCE;
  private static final long STEP = PATIENCE / 20;

  @Test
  void when_the_network_is_whole_again_everybody_is_reached_soon() {
    for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
      new Run(seed).play();
    }
  }

  private static final class Run {
    private final long seed;
    private final VirtualNetwork network;
    private final SplittableRandom random;
    private final List<VirtualProcess> processes = new ArrayList<>();
    private final boolean quiet;

    Run(long seed) {
      this.seed = seed;
      this.network = new VirtualNetwork(seed);
      this.random = new SplittableRandom(seed);
      this.quiet = random.nextInt(4) == 0;
      for (String name : List.of("a", "b", "c")) {
        processes.add(new VirtualProcess(network, name));
      }
    }

    void play() {
      for (int i = 0; i < 400; i++) {
        if (random.nextInt(10) == 0) {
          befalls();
        }
        if (!quiet || random.nextInt(20) == 0) {
          talk();
        }
        network.elapse(STEP);
      }
      network.heal();
      network.slowDown(1_000_000, 1L << 40);
      processes.forEach(VirtualProcess::resume);
      forEachPair((one, other) -> one.heard.clear());
      for (long waited = 0; waited < 2 * PATIENCE; waited += STEP) {
        talk();
        network.elapse(STEP);
      }
      forEachPair(
          (one, other) ->
              assertThat(other.heard)
                  .as("seed %d: %s hears %s", seed, other.name, one.name)
                  .anyMatch(heard -> heard.equals(one.name + ": urgent"))
                  .anyMatch(heard -> heard.equals(one.name + ": bulk")));
      for (int i = 0; i < 400; i++) {
        talk();
        network.elapse(STEP);
      }
      forEachPair(
          (one, other) ->
              assertThat(network.connections(one.name, other.name))
                  .as("seed %d: connections of %s to %s", seed, one.name, other.name)
                  .isEqualTo(2));
    }

    private void talk() {
      forEachPair(
          (one, other) -> {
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

    private void befalls() {
      int which = random.nextInt(processes.size());
      VirtualProcess one = processes.get(which);
      VirtualProcess other = processes.get((which + 1 + random.nextInt(2)) % 3);
      switch (random.nextInt(8)) {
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
