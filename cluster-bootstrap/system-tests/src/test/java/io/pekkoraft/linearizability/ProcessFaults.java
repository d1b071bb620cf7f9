package io.pekkoraft.linearizability;

import io.pekkoraft.failover.torture.Freeze;
import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Kills, pauses and partitions random members of a group, with a bias towards the leader. */
public final class ProcessFaults {
  public enum Kind {
    /** A graceful stop, followed by an immediate start. */
    RESTART,
    /** {@code kill -9}, followed by a start after a while. */
    KILL,
    /** SIGSTOP, and SIGCONT after a while. */
    PAUSE,
    /** One link drops all packets in one direction. */
    ONE_WAY_CUT,
    /** One member receives nothing from the others. */
    DEAF,
    /** The others receive nothing from one member. */
    MUTE,
    /** {@code kill -9} of all members at once. */
    KILL_ALL
  }

  private static final Set<Kind> NEED_NETWORK = EnumSet.of(Kind.ONE_WAY_CUT, Kind.DEAF, Kind.MUTE);

  private final MemberProcesses members;
  private final @Nullable Namespaces network;
  private final Supplier<String> leader;
  private final Starter starter;
  private final SplittableRandom random;
  private final List<Kind> possible;
  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

  /** Starts members again. */
  public interface Starter {
    /**
     * @param node the index of a stopped node
     */
    void start(int node) throws IOException;
  }

  /**
   * @param kinds the permitted faults; network faults are skipped if the network is null
   * @param leader supplies the id of the current leader
   */
  public ProcessFaults(
      MemberProcesses members,
      @Nullable Namespaces network,
      Set<Kind> kinds,
      Supplier<String> leader,
      Starter starter,
      SplittableRandom random) {
    this.members = members;
    this.network = network;
    this.leader = leader;
    this.starter = starter;
    this.random = random;
    this.possible =
        kinds.stream().filter(kind -> network != null || !NEED_NETWORK.contains(kind)).toList();
  }

  /** Returns the number of injected faults of each kind. */
  public Map<Kind, Long> counts() {
    return counts;
  }

  public long total() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the kinds of fault that this environment supports. */
  List<Kind> possible() {
    return possible;
  }

  /**
   * Injects one fault, and returns after undoing it. The first rounds use each kind in turn, so
   * that a short run covers all kinds.
   *
   * @return a description of the fault
   */
  public String strike(int round) throws IOException, InterruptedException {
    Kind kind = possible.get(round < possible.size() ? round : random.nextInt(possible.size()));
    int victim = victim();
    Duration time = Duration.ofMillis(random.nextLong(300, 3_500));
    switch (kind) {
      case RESTART -> {
        members.stop(victim);
        starter.start(victim);
      }
      case KILL -> kill(List.of(victim), time);
      case KILL_ALL -> kill(all(), time);
      case PAUSE -> pause(victim, time);
      case ONE_WAY_CUT, DEAF, MUTE -> cut(kind, victim, time);
    }
    counts.merge(kind, 1L, Long::sum);
    return kind + " " + members.id(victim) + ", " + time.toMillis() + " ms";
  }

  private List<Integer> all() {
    List<Integer> all = new ArrayList<>();
    for (int node = 0; node < members.count(); node++) {
      all.add(node);
    }
    return all;
  }

  private int victim() {
    String leads = random.nextInt(3) > 0 ? leader.get() : "";
    for (int node = 0; node < members.count(); node++) {
      if (members.id(node).equals(leads)) {
        return node;
      }
    }
    return random.nextInt(members.count());
  }

  private void kill(List<Integer> nodes, Duration time) throws IOException, InterruptedException {
    nodes.forEach(members::kill);
    Waiting.letPass(time);
    for (int node : nodes) {
      starter.start(node);
    }
  }

  private void pause(int node, Duration time) {
    Freeze.of(members.id(node), members.pid(node), time);
  }

  private void cut(Kind kind, int node, Duration time) throws IOException, InterruptedException {
    if (network == null) {
      throw new IllegalStateException("nothing to cut");
    }
    int one = (node + 1 + random.nextInt(members.count() - 1)) % members.count();
    for (int other = 0; other < members.count(); other++) {
      if (other == node || (kind == Kind.ONE_WAY_CUT && other != one)) {
        continue;
      }
      boolean hears = kind == Kind.MUTE || (kind == Kind.ONE_WAY_CUT && time.toMillis() % 2 == 0);
      network.cut(members.id(hears ? node : other), members.id(hears ? other : node));
    }
    Waiting.letPass(time);
    network.heal();
  }
}
