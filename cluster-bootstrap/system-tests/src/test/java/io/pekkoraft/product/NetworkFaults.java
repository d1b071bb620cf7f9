package io.pekkoraft.product;

import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.Network;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Faults of the network. */
final class NetworkFaults {
  static final List<Fault> ALL =
      List.of(
          new Fault("isolation", NetworkFaults::isolateByFirewall),
          new Fault("cut from the members but not the clients", NetworkFaults::cutFromMembers),
          new Fault("one-way cut", NetworkFaults::cutOneWay),
          new Fault("late messages", NetworkFaults::delay),
          new Fault("lossy network", (run, victim) -> lose(run)));

  private NetworkFaults() {}

  static Runnable isolate(Run run, Node victim) {
    return cut(run, victim, run.deployment.nodes);
  }

  /** In half of the runs with node leases, the victim's address answers with resets. */
  private static Runnable isolateByFirewall(Run run, Node victim) {
    Runnable heal = isolate(run, victim);
    if (!run.mix.workloads.contains(DowningWorkload.KIND)
        || run.mix.stream("resets").nextBoolean()) {
      return heal;
    }
    Network network = run.world.network();
    network.refuse(victim.machine, true);
    run.behindResets.add(victim);
    for (Node other : run.deployment.nodes) {
      network.breakConnections(other.machine.name(), victim.machine.name());
    }
    run.elapse(2_000); // so that the node can be expelled for it
    return () -> {
      network.refuse(victim.machine, false);
      run.behindResets.remove(victim);
      heal.run();
    };
  }

  private static Runnable cutFromMembers(Run run, Node victim) {
    return cut(run, victim, run.deployment.members());
  }

  static Runnable cut(Run run, Node victim, List<Node> from) {
    Network network = run.world.network();
    String one = victim.machine.name();
    List<String> others =
        from.stream().filter(node -> node != victim).map(node -> node.machine.name()).toList();
    for (String other : others) {
      network.cut(one, other);
      network.cut(other, one);
    }
    return () -> {
      for (String other : others) {
        network.heal(one, other);
        network.heal(other, one);
      }
    };
  }

  private static Runnable cutOneWay(Run run, Node victim) {
    String from = run.deployment.anyMemberBut(victim).machine.name();
    run.world.network().cut(from, victim.machine.name());
    return () -> run.world.network().heal(from, victim.machine.name());
  }

  /**
   * Delays the victim's messages, so that its requests may arrive after it has given up or retried
   * elsewhere.
   */
  private static Runnable delay(Run run, Node victim) {
    AtomicBoolean lasts = new AtomicBoolean(true);
    Machine machine = victim.machine;
    run.world
        .network()
        .delay(
            flight -> lasts.get() && flight.from() == machine,
            Duration.ofMillis(run.random.nextInt(50, 1_500)));
    return () -> lasts.set(false);
  }

  private static Runnable lose(Run run) {
    Network network = run.world.network();
    network.lose(run.random.nextDouble(0.2));
    network.reorder(run.random.nextDouble(0.3));
    return () -> {
      network.lose(0);
      network.reorder(0);
    };
  }
}
