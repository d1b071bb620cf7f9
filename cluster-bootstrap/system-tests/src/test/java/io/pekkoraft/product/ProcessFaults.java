package io.pekkoraft.product;

import java.time.Duration;
import java.util.List;

/** Faults that kill or pause a process, or transfer leadership. */
final class ProcessFaults {
  static final List<Fault> ALL =
      List.of(
          new Fault("kill", ProcessFaults::killSoonerOrLater),
          new Fault("power loss before the flush", ProcessFaults::losePowerBeforeFlush),
          new Fault("orderly restart", ProcessFaults::terminate),
          new Fault("pause", ProcessFaults::pause),
          new Fault("hand-over", ProcessFaults::handOver),
          new Fault("new leader with a slow state machine", ProcessFaults::leadSlowly));

  private ProcessFaults() {}

  static Runnable kill(Run run, Node victim) {
    victim.machine.kill();
    return () -> run.deployment.start(victim);
  }

  /** In some runs the victim's serializer goes wrong, and only the kill ends that. */
  private static Runnable killSoonerOrLater(Run run, Node victim) {
    if (!ReplicatedWorkload.letSerializerChangeStates(run, victim)) {
      return kill(run, victim);
    }
    return () -> run.deployment.restart(victim);
  }

  private static Runnable losePowerBeforeFlush(Run run, Node victim) {
    Runnable heal = DiskFaults.slow(run, victim);
    run.elapse(run.random.nextInt(100, 400));
    victim.machine.losePower();
    heal.run();
    return () -> run.deployment.start(victim);
  }

  static Runnable terminate(Run run, Node victim) {
    victim.process().stopWorkloads();
    victim.process().held.check(victim.machine::terminate);
    return () -> run.deployment.start(victim);
  }

  static Runnable pause(Run run, Node victim) {
    victim.machine.pause();
    return victim.machine::resume;
  }

  /** Asks the leaders of all groups to hand over to the victim. */
  static Runnable handOver(Run run, Node victim) {
    for (Group group : run.mix.groups) {
      Node leader = run.deployment.leader(group);
      if (leader != null && victim.hasState()) {
        AppProcess process = leader.process();
        Duration timeout = Duration.ofSeconds(1);
        process.after(
            0,
            () ->
                process.request(
                    "a hand-over",
                    timeout,
                    process.member(group).transferLeadership(victim.id, timeout),
                    outcome -> {}));
      }
    }
    return () -> {};
  }

  private static Runnable leadSlowly(Run run, Node victim) {
    victim.machine.hang("pekko-raft.state-machine-dispatcher"::equals);
    run.elapse(run.random.nextInt(100, 600));
    handOver(run, victim);
    return victim.machine::hangNoMore;
  }
}
