package io.pekkoraft.product;

import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.downing.actor.DowningStatus;
import io.pekkoraft.downing.actor.StandInClusterNode;
import io.pekkoraft.testkit.fullstack.Machine;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a simulated Cluster node in each process, with the product's real downing actors and one
 * actor whose mailbox is the gate. When a node ends, a new one starts in the same process, so that
 * the run's other operations are not disturbed. In some runs, one node leaves while its singleton
 * is busy.
 */
final class DowningWorkload implements Workload {
  static final Kind KIND = new Kind("node leases", 0.5, Group.COORDINATION, DowningWorkload::new);
  static final String CONFIG =
      "downing { mode = grant-only, stop-after = 3 s, heal-within = 3 s }\n";

  /**
   * How long the singleton of the leaving node stays busy. This is longer than the others would
   * wait for an idle node that leaves. Even with clock drift, it is shorter than the removal
   * margin, which is how long they wait for a busy node.
   */
  private static final long BUSY_NANOS = 2_400_000_000L;

  private final Run run;

  /** The nodes that have not ended by themselves, including those whose process has died. */
  private final Map<ClusterNode, Instance> instances = new LinkedHashMap<>();

  private final Set<ClusterNode> haveRun = new HashSet<>();
  private final Set<ClusterNode> expelled = new HashSet<>();
  private long lastUid;

  /** The countdown until a node leaves. Each tick of a running node decrements it. */
  private long ticksUntilLeave;

  private @Nullable Instance leaver;
  private long leftNanos;

  /** A closed port counts as the end of a node that has left, also if a firewall only feigns it. */
  private boolean hasLeaversPortClosed;

  private record Instance(AppProcess process, StandInClusterNode node, ActorRef<Long> entity) {
    boolean is(State state) {
      return DowningStatus.of(process.system).state() == state;
    }
  }

  private DowningWorkload(Run run) {
    this.run = run;
    SplittableRandom random = run.mix.stream("busy shutdown");
    ticksUntilLeave = random.nextInt(4) == 0 ? random.nextInt(1, 200) : Long.MAX_VALUE;
  }

  @Override
  public void start(AppProcess process) {
    process.expect(Group.COORDINATION, KIND.name());
    startNode(process);
  }

  private void startNode(AppProcess process) {
    StandInClusterNode node =
        new StandInClusterNode(
            process.system, ++lastUid, other -> connects(process, other), this::onExpulsion);
    List<Instance> seeds = alive();
    seeds.stream()
        .filter(one -> one.is(State.RUNNING))
        .findFirst()
        .or(() -> seeds.stream().findFirst())
        .ifPresent(seed -> node.join(seed.node));
    LongSupplier epoch =
        process.node.kind == Node.Kind.CLIENT ? () -> 0 : process.member(Group.COORDINATION)::epoch;
    node.start(
        process.node.listed.stream().map(one -> one.machine.address().toString()).toList(), epoch);
    Instance instance = new Instance(process, node, startEntity(process, node.self()));
    instances.put(node.self(), instance);
    run.story.tell(process.node + " starts the Cluster node " + lastUid);
    process.after(200, () -> tick(instance));
  }

  private ActorRef<Long> startEntity(AppProcess process, ClusterNode id) {
    return process.system.systemActorOf(
        Behaviors.<Long>receiveMessage(sent -> {
          haveRun.add(id);
          run.require(
              !expelled.contains(id), Invariant.EXPELLED_NEVER_RUNS, () -> id + " still runs");
          process.served(KIND.name(), sent);
          return Behaviors.same();
        }),
        "entity-" + id.uid(),
        MailboxSelector.fromConfig("pekko-raft.downing.mailbox"));
  }

  private void tick(Instance own) {
    if (own.is(State.RUNNING) && --ticksUntilLeave == 0) {
      run.story.tell(own.node.self() + " leaves with a busy singleton");
      run.story.reached(Situation.BUSY_NODE_LEFT);
      leaver = own;
      leftNanos = run.now();
      own.node.leaveBusy();
    }
    hasLeaversPortClosed |= own.equals(leaver) && run.behindResets.contains(own.process.node);
    if ((own.is(State.ENDED) || isInSecondCluster(own)) && !isBusy(own.node.self())) {
      instances.remove(own.node.self());
      own.process.system.classicSystem().stop(Adapter.toClassic(own.entity));
      own.node.stop();
      own.process.after(200, () -> startNode(own.process));
      return;
    }
    for (Instance other : alive()) {
      if (connects(own.process, other.node.self())) {
        own.node.hear(other.node);
      }
    }
    own.entity.tell(run.now());
    own.process.after(200, () -> tick(own));
  }

  private boolean isBusy(ClusterNode node) {
    return leaver != null
        && leaver.node.self().equals(node)
        && leaver.process.isAlive()
        && run.now() - leftNanos < BUSY_NANOS;
  }

  /**
   * Returns whether the node is in a separate Cluster. An operator would fix its seed nodes and
   * restart it.
   */
  private boolean isInSecondCluster(Instance own) {
    return own.is(State.WAITING)
        && alive().stream().anyMatch(one -> one.is(State.RUNNING))
        && alive().stream()
            .noneMatch(one -> one.is(State.RUNNING) && one.node.has(own.node.self()));
  }

  private List<Instance> alive() {
    return instances.values().stream().filter(one -> one.process.isAlive()).toList();
  }

  private boolean connects(AppProcess process, ClusterNode node) {
    Instance other = instances.get(node);
    if (other == null || !other.process.isAlive()) {
      return false;
    }
    Machine here = process.node.machine;
    Machine there = other.process.node.machine;
    return !there.isPaused()
        && !run.world.network().isCut(here, there)
        && !run.world.network().isCut(there, here);
  }

  /**
   * Records an expulsion, but only if the node has run. A node that was expelled before it ever ran
   * may be admitted in a later epoch.
   */
  private void onExpulsion(Expulsion expulsion) {
    if (haveRun.contains(expulsion.node()) && expelled.add(expulsion.node())) {
      run.story.tell(expulsion.toString());
      boolean isForRemoval =
          Set.of(Expulsion.Cause.LEFT, Expulsion.Cause.DOWNED).contains(expulsion.cause());
      run.require(
          !isForRemoval || !isBusy(expulsion.node()) || hasLeaversPortClosed,
          Invariant.BUSY_NODE_IS_AWAITED,
          () -> expulsion.node() + " still works");
      if (expulsion.cause() == Expulsion.Cause.DOWNED) {
        run.story.reached(Situation.NODE_DOWNED);
      } else if (expulsion.cause() == Expulsion.Cause.SILENT) {
        requireStoppedBehindResets(instances.get(expulsion.node()));
      }
    }
  }

  /** A pause is not enough, because only a stop ends the streams of entities and singletons. */
  private void requireStoppedBehindResets(@Nullable Instance own) {
    if (own != null && own.process.isAlive() && run.behindResets.contains(own.process.node)) {
      run.story.reached(Situation.EXPELLED_FOR_RESETS);
      run.require(
          !own.is(State.RUNNING) && !own.is(State.PAUSED),
          Invariant.EXPELLED_NEVER_RUNS,
          () -> own.node.self() + " has not stopped its work");
    }
  }
}
