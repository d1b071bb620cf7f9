package io.pekkoraft.host;

import io.pekkoraft.client.ExpiryTimer;
import io.pekkoraft.client.RequestCredits;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.observe.FlightBudget;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.MemberActors;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * What the members of all groups in one process share: the transport, the event loop that runs it
 * and them, the timer for the deadlines of requests, the credits for requests, the heap for logs
 * and flight records, and the bandwidth for snapshots. {@link RaftNode} builds a member from these
 * parts. There is one for each actor system, and it is safe to use from any thread.
 */
public final class Host implements Extension {
  private static final Id ID = new Id();

  private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(1);

  private static final class Id extends ExtensionId<Host> {
    @Override
    public Host createExtension(ActorSystem<?> system) {
      return new Host(system);
    }
  }

  private final ActorSystem<?> system;
  private final TimeAndChance time;
  private final AtomicInteger members = new AtomicInteger();
  private final Pacers pacers;
  private final FlightBudget flightBudget = new FlightBudget();
  private @Nullable SnapshotBudget snapshotBudget;
  private @Nullable LogMemory logMemory;
  private @Nullable RequestCredits requestCredits;
  private volatile boolean hasHadManyMembers;

  private Host(ActorSystem<?> system) {
    this.system = system;
    this.time = TimeAndChance.of(system);
    this.pacers = Pacers.create(system, time::monotonicNanos);
  }

  public static Host of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Begins to listen for other processes, unless it does already. Blocks.
   *
   * @param directory where listen addresses are remembered; null if nowhere
   * @throws IllegalStateException if it cannot listen as it is configured; names the key
   */
  public void open(@Nullable Storage directory) {
    Transport.open(system, directory);
  }

  Transport transport() {
    return Transport.of(system);
  }

  /** Runs actors on the thread that also serves the transport's sockets. */
  DispatcherSelector eventLoop() {
    return DispatcherSelector.fromConfig(MemberActors.DISPATCHER);
  }

  /**
   * Made on first use, so that a wrong setting fails the start of a member, not this extension.
   *
   * @throws com.typesafe.config.ConfigException naming the key that is out of range
   */
  synchronized SnapshotBudget snapshotBudget() {
    if (snapshotBudget == null) {
      snapshotBudget = SnapshotBudget.from(system.settings().config(), time.monotonicNanos());
    }
    return snapshotBudget;
  }

  /**
   * Made on first use too.
   *
   * @throws com.typesafe.config.ConfigException naming the key that is out of range
   */
  synchronized LogMemory logMemory() {
    if (logMemory == null) {
      logMemory = LogMemory.from(system.settings().config());
    }
    return logMemory;
  }

  /**
   * Creates the queue of one member, which takes its credits from those of the process.
   *
   * @throws com.typesafe.config.ConfigException naming the key that is out of range
   */
  synchronized RequestQueue newRequestQueue(RaftNodeSettings member) {
    if (requestCredits == null) {
      requestCredits = RequestCredits.from(system.settings().config());
    }
    RequestQueue queue =
        new RequestQueue(
            member.maxRequests(),
            requestCredits,
            time::monotonicNanos,
            member.protocol().heartbeatInterval());
    queue.enterEpoch(member.group().incarnation());
    return queue;
  }

  /** Where the groups take turns at their starts and elections. */
  @InternalApi
  public Pacers pacers() {
    return pacers;
  }

  FlightBudget flightBudget() {
    return flightBudget;
  }

  /**
   * Counts a member, and watches the deadlines of its requests.
   *
   * @param tell sends the message on which {@link RequestQueue#expire} is called
   * @return removes the member; to be run once
   */
  Runnable addMember(RequestQueue queue, Runnable tell) {
    ExpiryTimer timer = ExpiryTimer.of(system);
    Runnable leaveTimer = timer.add(queue, tell);
    int count = members.incrementAndGet();
    if (count > Pacer.FEW_MEMBERS) {
      hasHadManyMembers = true;
    }
    if (count == 1) {
      timer.alsoRun(SpareThreads.checkOf(system, RaftNode.STATE_MACHINE_DISPATCHER));
    }
    return () -> {
      leaveTimer.run();
      members.decrementAndGet();
    };
  }

  /** Whether more than {@link Pacer#FEW_MEMBERS} have run at the same time. */
  boolean hasHadManyMembers() {
    return hasHadManyMembers;
  }

  int memberCount() {
    return members.get();
  }

  /** Overdue requests are ended off the event loop, since that may be blocked. */
  DispatcherSelector deadlineDispatcher() {
    return DispatcherSelector.fromConfig(Deadlines.DISPATCHER);
  }

  /**
   * Stops an actor below {@code /system}.
   *
   * @return completed when another actor can take its name, or the actor system has ended
   */
  public CompletionStage<Done> stopActor(ActorRef<?> actor) {
    Adapter.toClassic(system).stop(Adapter.toClassic(actor));
    CompletableFuture<Done> free = new CompletableFuture<>();
    lookAtName(actor, free);
    return free;
  }

  private void lookAtName(ActorRef<?> actor, CompletableFuture<Done> free) {
    if (!hasItsName(actor)) {
      free.complete(Done.done());
      return;
    }
    try {
      system
          .scheduler()
          .scheduleOnce(LOOK_AGAIN_AFTER, () -> lookAtName(actor, free), system.executionContext());
    } catch (IllegalStateException schedulerIsShutDown) {
      free.complete(Done.done());
    }
  }

  /** A watcher may hear of an actor's end before the parent does, which frees the name. */
  boolean hasItsName(ActorRef<?> actor) {
    return Adapter.toClassic(system) instanceof ExtendedActorSystem extended
        && extended.provider().resolveActorRef(actor.path()).equals(Adapter.toClassic(actor));
  }
}
