package io.pekkoraft.cluster;

import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Registers the tasks for Pekko's coordinated shutdown. Before the node leaves the Cluster, its
 * leaders transfer their leadership, so that no group has to wait for an election. The members are
 * stopped only after the last phase, when the application's actors have stopped, because a task in
 * any phase may still write. The write-ahead log is closed last, after termination.
 */
final class ShutdownOrder {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownOrder.class);

  private ShutdownOrder() {}

  /** The process that is being shut down. */
  interface Ending {

    /**
     * Rejects further starts of groups, and releases everything that the process holds in the
     * system groups, such as leases. It does not transfer any leadership. The stage never fails.
     */
    CompletionStage<Done> leave(Duration timeout);

    /** The members that run here. */
    List<? extends RaftMember> groups();
  }

  static void register(ActorSystem<?> system, Ending ending) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    String before = CoordinatedShutdown.PhaseBeforeClusterShutdown();
    Duration handOver = timeout(shutdown, before);
    shutdown.addTask(
        before,
        "pekko-raft-hand-over",
        () ->
            ending
                .leave(handOver.dividedBy(2))
                .thenCompose(done ->
                    transferAll(GroupLogs.of(system), ending.groups(), handOver.dividedBy(2))));
    String last = CoordinatedShutdown.PhaseBeforeActorSystemTerminate();
    Duration stop = timeout(shutdown, last);
    shutdown.addTask(
        last,
        "pekko-raft-stop",
        () -> {
          TerminationHook.register(system, () -> stopAll(system, ending.groups(), stop));
          // A leadership may have returned. The hook is too late for it: Artery closes then, and
          // the JVM may exit first if an actor hangs or terminate-actor-system is off.
          return transferAll(GroupLogs.of(system), ending.groups(), stop.dividedBy(2));
        });
  }

  /**
   * Returns 90% of the phase's timeout, so that a task can log its own timeout within the phase.
   */
  private static Duration timeout(CoordinatedShutdown shutdown, String phase) {
    Duration whole = Duration.ofMillis(shutdown.timeout(phase).toMillis());
    return whole.minus(whole.dividedBy(10));
  }

  private static CompletionStage<Done> transferAll(
      GroupLogs logs, List<? extends RaftMember> groups, Duration timeout) {
    return each(
        groups,
        group ->
            group
                .transferLeadership(null, timeout)
                .thenApply(outcome -> {
                  if (!(outcome instanceof TransferOutcome.NotLeader)) {
                    logs.log(
                        LOG,
                        Level.INFO,
                        group.identity().group(),
                        "handing over the leadership: " + outcome);
                  }
                  return Done.done();
                }));
  }

  /** A stop that the application has begun keeps its own timeout, so the wait needs a deadline. */
  private static CompletionStage<Done> stopAll(
      ActorSystem<?> system, List<? extends RaftMember> groups, Duration timeout) {
    GroupLogs logs = GroupLogs.of(system);
    return each(
        groups,
        group ->
            Deadlines.fail(system, group.stop(timeout).toCompletableFuture().copy(), timeout)
                .exceptionally(slow -> {
                  logs.log(
                      LOG,
                      Level.WARN,
                      group.identity().group(),
                      "a member did not stop cleanly: " + slow);
                  return Done.done();
                }));
  }

  private static CompletionStage<Done> each(
      List<? extends RaftMember> groups, Function<RaftMember, CompletionStage<Done>> action) {
    List<CompletableFuture<Done>> all = new ArrayList<>();
    for (RaftMember group : groups) {
      all.add(action.apply(group).toCompletableFuture());
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
        .thenApply(nothing -> Done.done());
  }
}
