package io.pekkoraft.downing.actor;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.client.MemberLookup;
import io.pekkoraft.coordination.actor.Coordination;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.Transport;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Starts this process's part of downing. A process with a member of the coordination group runs the
 * arbiter, which grants node leases and expels nodes. A node of a Pekko Cluster runs the agent,
 * which keeps the node's lease.
 */
public final class Downing {

  enum Tick {
    TICK
  }

  /**
   * The groups of this process. Any thread may call the suppliers.
   *
   * @param addresses supplies the addresses of the processes that have members
   * @param members supplies the local members by group name
   * @param hasFailedMember tests whether any local member should be taking part in its group, but
   *     is out of service
   * @param askToHandOver takes the address of the coordination group's leader and a member's id,
   *     and asks that leader to transfer the leadership to that member
   */
  public record Groups(
      Supplier<Map<NodeId, String>> addresses,
      Supplier<Map<String, ? extends RaftGroup>> members,
      BooleanSupplier hasFailedMember,
      BiConsumer<String, NodeId> askToHandOver) {}

  private Downing() {}

  /**
   * @param hosted this process's member of the coordination group, or null if it has none
   */
  public static void start(
      ActorSystem<?> system,
      DowningSettings settings,
      Coordination.@Nullable Hosted hosted,
      Groups groups) {
    LocalVoters voters =
        new LocalVoters(groups, TimeAndChance.of(system), settings.times().electionNanos());
    if (hosted != null) {
      ActorRef<Object> unused =
          spawn(
              system,
              settings,
              settings.arbiterName(),
              Behaviors.setup(
                  context -> new ArbiterActor(context, settings, hosted, groups, voters)),
              envelope ->
                  isOwnReport(envelope) || groups.addresses().get().containsValue(envelope.from()));
    }
    if (settings.holdsLease() && Adapter.toClassic(system).settings().HasCluster()) {
      GateCheck.require(system);
      GateCheck.announceInclude(system);
      ChosenMailbox.resolveSameAsParent(system.classicSystem());
      PekkoCluster cluster =
          new PekkoCluster(system, groups.hasFailedMember(), voters, hosted != null);
      ShutdownBarrier.register(system, hosted != null, cluster::isPreparedForFullShutdown);
      ActorRef<Object> unused =
          startAgent(
              system,
              settings,
              cluster,
              () -> groups.addresses().get().values(),
              hosted == null ? () -> 0 : hosted.group()::epoch);
    }
  }

  /**
   * Returns true if entities and singletons may handle a message now, which implies that the node
   * is not expelled. Always true in a process that needs no node lease. Thread-safe once the
   * coordination has started.
   */
  public static boolean mayRun(ActorSystem<?> system) {
    return Gate.of(system).isOpenOrUnused();
  }

  private static boolean isOwnReport(DowningEnvelope envelope) {
    return envelope.message() instanceof Report report
        && report.node().address().equals(envelope.from());
  }

  /**
   * @param addresses supplies the configured addresses of the members
   * @param epoch supplies the local member's epoch, or 0 if it is unknown or there is no member
   */
  static ActorRef<Object> startAgent(
      ActorSystem<?> system,
      DowningSettings settings,
      ClusterMembership cluster,
      Supplier<Collection<String>> addresses,
      LongSupplier epoch) {
    Gate.of(system).expectAgent();
    // Without a state, the node would count as ready until the agent's first tick.
    DowningStatus.of(system)
        .update(State.WAITING, AgentActor.NOT_JOINED, TimeAndChance.of(system).monotonicNanos());
    MemberLookup members = new MemberLookup(system, settings.group(), addresses);
    ActorRef<Object> agent =
        spawn(
            system,
            settings,
            settings.agentName(),
            Behaviors.setup(context -> new AgentActor(context, settings, cluster, members, epoch)),
            envelope -> members.addresses().contains(envelope.from()));
    // The node gives up its lease in this phase, because by then the handover of shards and
    // singletons has ended or timed out.
    String phase = CoordinatedShutdown.PhaseClusterExitingDone();
    long limitNanos = CoordinatedShutdown.get(system).timeout(phase).toNanos() / 5 * 4;
    CoordinatedShutdown.get(system)
        .addTask(
            phase,
            "pekko-raft-resign",
            () -> {
              CompletableFuture<Done> recorded = new CompletableFuture<>();
              agent.tell(new AgentActor.Resign(recorded, limitNanos));
              return recorded;
            });
    return agent;
  }

  /**
   * Starts the arbiter or the agent. The actor resumes after a failure, because a restart would
   * forget which leases are valid.
   */
  private static ActorRef<Object> spawn(
      ActorSystem<?> system,
      DowningSettings settings,
      String name,
      Behavior<Object> behavior,
      Predicate<DowningEnvelope> isAccepted) {
    Behavior<Object> ticking =
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(Tick.TICK, settings.interval());
          return behavior;
        });
    return Transport.of(system)
        .start(
            Behaviors.supervise(ticking).onFailure(SupervisorStrategy.resume()),
            name,
            DispatcherSelector.fromConfig("pekko-raft.dispatcher"),
            DowningEnvelope.class,
            envelope -> isAccepted.test(envelope) ? envelope.from() : null);
  }
}
