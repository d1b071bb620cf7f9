package io.pekkoraft.product;

import java.time.Duration;
import java.util.List;

/** Disks that are slow, hang, or are full. */
final class DiskFaults {
  static final String FULL = "full disk";

  static final List<Fault> ALL =
      List.of(
          new Fault("slow disk", DiskFaults::slow),
          new Fault("hung disk", (run, victim) -> hang(victim)),
          new Fault(FULL, (run, victim) -> fill(victim)));

  private DiskFaults() {}

  static Runnable slow(Run run, Node victim) {
    Duration most = Duration.ofMillis(run.random.nextInt(20, 150));
    victim.machine.disk().setLatency(most.dividedBy(2), most);
    return victim.machine.disk()::heal;
  }

  static Runnable hang(Node victim) {
    victim.machine.hang(dispatcher -> dispatcher.startsWith("pekko-raft.persistence."));
    return victim.machine::hangNoMore;
  }

  private static Runnable fill(Node victim) {
    victim.machine.disk().setUsable(0);
    return victim.machine.disk()::heal;
  }
}
