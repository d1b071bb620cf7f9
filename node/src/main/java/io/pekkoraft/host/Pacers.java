package io.pekkoraft.host;

import io.pekkoraft.transport.MemberActors;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.dispatch.ExecutionContexts;

/**
 * Holds one {@link Pacer} for each kind of work at which the groups of a process take turns.
 *
 * @param starts paces the starts of members, in which a group is formed or its log is read
 * @param questions paces the retries of the requests with which a node forms or joins a group
 * @param checks paces the polls with which a member asks other nodes for its group's current
 *     members and their addresses. Learners, witnesses and members without a leader poll
 *     continuously, so this pacer's queue can remain long
 * @param elections paces the requests for votes
 */
@InternalApi
public record Pacers(Pacer starts, Pacer questions, Pacer checks, Pacer elections) {
  private static final int STARTS_IN_BATCH = 8;
  private static final int QUESTIONS_IN_BATCH = 2;
  private static final int ELECTIONS_IN_BATCH = 24;

  static Pacers create(ActorSystem<?> system, LongSupplier clock) {
    BiConsumer<Duration, Runnable> scheduler =
        (pause, task) -> {
          try {
            system
                .scheduler()
                .scheduleOnce(pause, task, ExecutionContexts.fromExecutor(Runnable::run));
          } catch (IllegalStateException schedulerIsShutDown) {
            // The actor system is terminating, so no group needs a turn any more.
          }
        };
    DispatcherSelector members = DispatcherSelector.fromConfig(MemberActors.DISPATCHER);
    Executor loop = task -> system.dispatchers().lookup(members).execute(task);
    // Forming a group also uses the default dispatcher, so the first three pacers measure the
    // queueing delay of both dispatchers. Elections must not depend on the default dispatcher.
    Executor both = task -> system.executionContext().execute(() -> loop.execute(task));
    return new Pacers(
        new Pacer(STARTS_IN_BATCH, clock, scheduler, both),
        new Pacer(QUESTIONS_IN_BATCH, clock, scheduler, both),
        new Pacer(QUESTIONS_IN_BATCH, clock, scheduler, both),
        new Pacer(ELECTIONS_IN_BATCH, clock, scheduler, loop));
  }
}
