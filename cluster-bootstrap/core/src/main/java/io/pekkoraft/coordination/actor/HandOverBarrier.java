package io.pekkoraft.coordination.actor;

import io.pekkoraft.coordination.actor.Coordination.Hosted;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContext;

/**
 * Delays a coordinated shutdown until the singletons of this process have stopped. It uses the
 * phase in which Pekko waits for its own singletons. A member also waits for the singletons of
 * other processes that are shutting down, because those singletons need a majority for their leases
 * and their journal. A process that hosts a singleton may get its stop signal a little later. So
 * the member waits a few seconds for that shutdown to begin, unless it knows that a majority stays
 * up.
 *
 * <p>This actor is called the barrier. It exists only during a shutdown, so a member detects
 * another process's shutdown by looking up that process's barrier. Singletons never wait for a
 * barrier, so barriers cannot deadlock. Giving up early is safe: it only lets the shutdown
 * continue, and does not release a running singleton to another process.
 */
final class HandOverBarrier extends AbstractActorWithTimers {
  private static final Logger LOG = LoggerFactory.getLogger(HandOverBarrier.class);
  private static final String PHASE = CoordinatedShutdown.PhaseClusterExiting();

  /**
   * The phases in which the barrier waits. In the last two, a member waits only for other
   * processes, whose shutdown may be in an earlier phase.
   */
  private static final List<String> PHASES =
      List.of(
          PHASE,
          CoordinatedShutdown.PhaseClusterExitingDone(),
          CoordinatedShutdown.PhaseClusterShutdown());

  private static final Duration INTERVAL = Duration.ofMillis(25);
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);

  /**
   * When Kubernetes or Docker Compose stops all processes, they are expected to get their stop
   * signals within this time of each other.
   */
  private static final Duration LONGEST_SKEW = Duration.ofSeconds(3);

  /** After this many election timeouts without a leader, the majority is assumed to be lost. */
  private static final int LONGEST_ELECTION = 6;

  private enum Command implements NoSerializationVerificationNeeded {
    CHECK,
    TIME_IS_UP
  }

  private record Await(String phase, CompletableFuture<Done> passed)
      implements NoSerializationVerificationNeeded {}

  private record Members(Configuration configuration)
      implements NoSerializationVerificationNeeded {}

  private final CoordinationSettings settings;
  private final LocalSession session;
  private final @Nullable Hosted hosted;
  private final Supplier<Map<NodeId, String>> addresses;
  private final TimeAndChance clock;
  private final Set<String> answered = new HashSet<>();
  private final Set<String> shuttingDown = new HashSet<>();
  private CompletableFuture<Done> passed = new CompletableFuture<>();
  private @Nullable Configuration members;
  private boolean awaitsOwn;
  private long awaitedNanos;
  private boolean hasSeenOtherHost;

  /** The start of the shutdown, or the last time at which another process needed this member. */
  private long neededNanos;

  private HandOverBarrier(
      CoordinationSettings settings,
      LocalSession session,
      @Nullable Hosted hosted,
      Supplier<Map<NodeId, String>> addresses,
      TimeAndChance clock) {
    this.settings = settings;
    this.session = session;
    this.hosted = hosted;
    this.addresses = addresses;
    this.clock = clock;
    neededNanos = clock.monotonicNanos();
  }

  /**
   * @param hosted this process's member; null in a client
   * @param addresses the addresses of the members' actor systems
   */
  static void register(
      ActorSystem<?> system,
      CoordinationSettings settings,
      LocalSession session,
      @Nullable Hosted hosted,
      Supplier<Map<NodeId, String>> addresses) {
    String name = settings.sessionName() + "-shutdown";
    Props props =
        Props.create(
                HandOverBarrier.class,
                () ->
                    new HandOverBarrier(
                        settings, session, hosted, addresses, TimeAndChance.of(system)))
            .withDispatcher("pekko.actor.internal-dispatcher")
            .withDeploy(Deploy.local());
    Tasks tasks = new Tasks((ExtendedActorSystem) system.classicSystem(), props, name);
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), name, tasks::start);
    PHASES.forEach(phase -> shutdown.addTask(phase, name, () -> tasks.await(phase)));
  }

  /** The barrier's shutdown tasks. The coordinated shutdown runs them one after the other. */
  private static final class Tasks {
    private final ExtendedActorSystem system;
    private final Props props;
    private final String name;
    private volatile @Nullable ActorRef barrier;

    Tasks(ExtendedActorSystem system, Props props, String name) {
      this.system = system;
      this.props = props;
      this.name = name;
    }

    CompletionStage<Done> start() {
      try {
        barrier = barrier == null ? system.systemActorOf(props, name) : barrier;
      } catch (IllegalStateException terminating) {
        // Pekko Cluster runs the coordinated shutdown even if the system is already stopping its
        // actors, and no actor can be started then.
        LOG.debug("No singleton is left to wait for.", terminating);
      }
      return CompletableFuture.completedFuture(Done.done());
    }

    CompletionStage<Done> await(String phase) {
      CompletionStage<Done> started = start(); // The phase that starts it may be skipped.
      ActorRef actor = barrier;
      if (actor == null) {
        return started;
      }
      CompletableFuture<Done> passed = new CompletableFuture<>();
      actor.tell(new Await(phase, passed), ActorRef.noSender());
      system
          .whenTerminated()
          .onComplete(ended -> passed.complete(Done.done()), ExecutionContext.parasitic$.MODULE$);
      return passed;
    }
  }

  @Override
  public void preStart() {
    if (hosted != null) {
      ActorRef self = getSelf();
      hosted
          .group()
          .status()
          .thenAccept(status -> self.tell(new Members(status.configuration()), self));
    }
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Await.class, this::onAwait)
        .matchEquals(Command.CHECK, command -> check())
        .matchEquals(
            Command.TIME_IS_UP,
            command ->
                giveUp(
                    "Raise pekko.coordinated-shutdown.phases."
                        + PHASE
                        + ".timeout to give them more time."))
        .match(Members.class, found -> members = found.configuration())
        .match(ActorIdentity.class, this::onIdentity)
        .build();
  }

  private void onAwait(Await await) {
    passed = await.passed();
    awaitsOwn = await.phase().equals(PHASE);
    if (awaitsOwn) {
      awaitedNanos = clock.monotonicNanos();
    } else if (shuttingDown.isEmpty()) {
      pass();
      return;
    }
    // Give up just before the phase times out. With `recover = off`, a timeout aborts the shutdown.
    long millis =
        CoordinatedShutdown.get(getContext().getSystem()).timeout(await.phase()).toMillis();
    Duration limit = Duration.ofMillis(millis - Math.min(millis / 10, 500));
    getTimers().startSingleTimer(Command.TIME_IS_UP, Command.TIME_IS_UP, limit);
    getTimers().startTimerWithFixedDelay(Command.CHECK, Command.CHECK, INTERVAL);
    check();
  }

  private void check() {
    if (session.quietNanos() > LONGEST_ELECTION * settings.electionTimeout().toNanos()) {
      giveUp(
          "They have no lease, because "
              + session.reason()
              + ". To let them finish, stop all processes at once. Or keep a majority of the"
              + " members running until all other processes have stopped, and then stop those"
              + " members at once.");
    } else if (!isNeededByOthers() && awaitedSingletons().isEmpty()) {
      pass();
    }
  }

  private boolean isNeededByOthers() {
    long now = clock.monotonicNanos();
    boolean awaitsAnswer = false;
    boolean mayHostFollow = false;
    for (String host : otherHosts()) {
      hasSeenOtherHost = true;
      if (shuttingDown.contains(host)) {
        neededNanos = now;
      } else {
        lookUp(host);
        mayHostFollow = true;
        awaitsAnswer |= !answered.contains(host) && now - awaitedNanos < LOOKUP_TIMEOUT.toNanos();
      }
    }
    // Keep waiting for a moment after another process last needed this member. Stop signals do not
    // reach all processes at once, and the other processes still have to learn that the release of
    // a singleton is committed.
    boolean isInGrace = now - neededNanos < settings.electionTimeout().toNanos() / 2;
    boolean awaitsHost =
        mayHostFollow && now - neededNanos < LONGEST_SKEW.toNanos() && !doesMajorityStay();
    return awaitsAnswer || awaitsHost || (hasSeenOtherHost && isInGrace);
  }

  /**
   * Queries the other members again, and returns true if the replies so far show that a majority
   * stays up.
   */
  private boolean doesMajorityStay() {
    Map<NodeId, String> known = addresses.get();
    known.values().stream()
        .filter(address -> !address.equals(session.id().name()) && !shuttingDown.contains(address))
        .sorted()
        .forEach(this::lookUp);
    return members != null
        && members.isMajority(
            id -> answered.contains(known.get(id)) && !shuttingDown.contains(known.get(id)));
  }

  private void lookUp(String process) {
    getContext()
        .actorSelection(process + getSelf().path().toStringWithoutAddress())
        .tell(new Identify(process), getSelf());
  }

  private void onIdentity(ActorIdentity identity) {
    String host = identity.correlationId().toString();
    answered.add(host);
    if (identity.getActorRef().isPresent()) {
      shuttingDown.add(host);
    }
  }

  private List<String> otherHosts() {
    return hosted == null
        ? List.of()
        : hosted.table().view().entries().stream()
            .filter(entry -> entry.isChained() && isSingleton(entry.name()))
            .map(entry -> entry.holder().name())
            .filter(host -> !host.equals(session.id().name()))
            .distinct()
            .toList();
  }

  private List<String> awaitedSingletons() {
    return awaitsOwn
        ? session.assigned().stream().filter(HandOverBarrier::isSingleton).toList()
        : List.of();
  }

  private static boolean isSingleton(String name) {
    return name.startsWith(Coordination.SINGLETON_PREFIX);
  }

  private void giveUp(String advice) {
    List<String> running = awaitedSingletons();
    if (!running.isEmpty()) {
      LOG.warn(
          "The shutdown goes on although the singletons {} have not stopped, so their waiting"
              + " messages and stop messages may be lost. {}",
          running,
          advice);
    }
    pass();
  }

  private void pass() {
    getTimers().cancelAll();
    passed.complete(Done.done());
  }
}
