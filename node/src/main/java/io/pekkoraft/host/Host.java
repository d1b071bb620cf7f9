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
 * The resources that all members in a process share: the transport, the event loop, the timer for
 * request deadlines, the limit on pending requests ({@link RequestCredits}), the heap for logs and
 * flight recorders, and the bandwidth for snapshots. {@link RaftNode} builds a member from these
 * parts. Each actor system has one instance. Thread-safe.
 */
public final class Host implements Extension {
  private static final Id ID = new Id();

  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  private static final class Id extends ExtensionId<Host> {
    @Override
    public Host createExtension(ActorSystem<?> system) {
      PekkoVersion.check();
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
   * Starts listening for other processes, if not listening yet. Blocks.
   *
   * @param directory the directory in which the listen addresses are stored, or null to not store
   *     them
   * @throws IllegalStateException if listening fails; the message names the setting
   */
  public void open(@Nullable Storage directory) {
    Transport.open(system, directory);
  }

  Transport transport() {
    return Transport.of(system);
  }

  /** Returns the dispatcher whose thread also serves the transport's sockets. */
  DispatcherSelector eventLoop() {
    return DispatcherSelector.fromConfig(MemberActors.DISPATCHER);
  }

  /**
   * Returns the bandwidth budget for snapshots. It is created lazily, so that an invalid setting
   * fails the start of a member rather than the loading of this extension.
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
   * Returns the heap budget for logs. It is created lazily, like {@link #snapshotBudget()}.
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
   * Creates a member's request queue, whose requests count against the limit of the whole process.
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

  /** Returns the pacers that stagger the starts and elections of groups. */
  @InternalApi
  public Pacers pacers() {
    return pacers;
  }

  FlightBudget flightBudget() {
    return flightBudget;
  }

  /**
   * Registers a member and monitors the deadlines of its requests.
   *
   * @param tell sends the message that triggers {@link RequestQueue#expire}
   * @return an action that unregisters the member, and must run only once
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

  /** Returns whether more than {@link Pacer#FEW_MEMBERS} members have ever run at the same time. */
  boolean hasHadManyMembers() {
    return hasHadManyMembers;
  }

  int memberCount() {
    return members.get();
  }

  /**
   * Returns the dispatcher that expires requests. The event loop cannot do that, because it may be
   * blocked.
   */
  DispatcherSelector deadlineDispatcher() {
    return DispatcherSelector.fromConfig(Deadlines.DISPATCHER);
  }

  /**
   * Stops an actor below {@code /system}.
   *
   * @return a stage that completes when the actor's name is free or the actor system has terminated
   */
  public CompletionStage<Done> stopActor(ActorRef<?> actor) {
    Adapter.toClassic(system).stop(Adapter.toClassic(actor));
    CompletableFuture<Done> free = new CompletableFuture<>();
    awaitFreeName(actor, free);
    return free;
  }

  private void awaitFreeName(ActorRef<?> actor, CompletableFuture<Done> free) {
    if (!isNameTaken(actor)) {
      free.complete(Done.done());
      return;
    }
    try {
      system
          .scheduler()
          .scheduleOnce(POLL_INTERVAL, () -> awaitFreeName(actor, free), system.executionContext());
    } catch (IllegalStateException schedulerIsShutDown) {
      free.complete(Done.done());
    }
  }

  /**
   * Returns whether the actor's name is still taken. A watcher may learn that an actor has stopped
   * before the parent frees the name.
   */
  boolean isNameTaken(ActorRef<?> actor) {
    return Adapter.toClassic(system) instanceof ExtendedActorSystem extended
        && extended.provider().resolveActorRef(actor.path()).equals(Adapter.toClassic(actor));
  }
}
