package io.pekkoraft.product;

import io.pekkoraft.host.Host;
import io.pekkoraft.host.Pacer;
import io.pekkoraft.host.Pacers;
import java.util.List;
import java.util.stream.Stream;

/**
 * Simulates many additional groups by filling the queues of the process's {@link Pacer}s, which
 * limit how many groups work at once. The real groups then have to wait for their starts, formation
 * requests and elections.
 */
final class CrowdWorkload {

  static final Workload.Kind KIND =
      new Workload.Kind("a crowd", 0.1, Group.LEDGER, run -> CrowdWorkload::start);

  private CrowdWorkload() {}

  private static void start(AppProcess process) {
    Pacers pacers = Host.of(process.system).pacers();
    crowd(process, pacers.starts(), 80);
    crowd(process, pacers.questions(), 40);
    crowd(process, pacers.checks(), 40);
    crowd(process, pacers.elections(), 300);
  }

  private static void crowd(AppProcess process, Pacer pacer, int groups) {
    List<Pacer.Turn> turns = Stream.generate(() -> pacer.newTurn(() -> {})).limit(groups).toList();
    turns.forEach(Pacer.Turn::take);
    process.every(50, () -> turns.forEach(Pacer.Turn::take));
  }
}
