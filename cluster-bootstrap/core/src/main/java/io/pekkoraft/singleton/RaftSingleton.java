package io.pekkoraft.singleton;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.cluster.FailedSingletons;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.coordination.actor.ApplicationSession;
import io.pekkoraft.coordination.actor.Coordination;
import io.pekkoraft.persistence.wal.DefaultJournalCheck;
import io.pekkoraft.session.Session;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.SimulationHooks;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs singleton actors. Among all processes that use one coordination group, only one instance of
 * each singleton is active at a time. The API follows Pekko's typed {@code ClusterSingleton}, but
 * it needs no downing strategy. The extension is thread-safe.
 *
 * <p>Every process calls {@link #init} and gets a proxy that forwards messages to the instance:
 *
 * <pre>{@code
 * ActorRef<Command> numbers =
 *     RaftSingleton.get(system)
 *         .init(
 *             RaftSingletonActor.of(token -> InvoiceNumbers.create(table, token), "invoice-numbers")
 *                 .withStopMessage(Stop.STOP));
 * }</pre>
 *
 * <p>An instance begins to handle a message only while its process holds the lease. Use the {@link
 * FencingToken} to protect external resources from an instance that was frozen in the middle of a
 * message. {@code docs/singleton.md} lists the guarantees and their limits.
 */
@StableApi
public final class RaftSingleton implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(RaftSingleton.class);

  /**
   * Used instead of the default dispatcher, which the application may keep busy. Pekko's singletons
   * do the same.
   */
  private static final String INTERNAL_DISPATCHER = "pekko.actor.internal-dispatcher";

  private static final Duration TIME_TO_START = Duration.ofSeconds(4);

  private final ActorSystem<?> system;
  private final Session session;
  private final BooleanSupplier isCutOff;
  private final SingletonConfiguration configuration;
  private final Map<String, Started> started = new HashMap<>();
  private final Set<String> namesWithHost = new HashSet<>();

  private record Started(
      RaftSingletonSettings settings, ActorRef<Object> proxy, SingletonCounters counters) {}

  /**
   * @param isCutOff tests whether this process reaches no majority of the group's members
   */
  RaftSingleton(ActorSystem<?> system, Session session, BooleanSupplier isCutOff) {
    this.isCutOff = isCutOff;
    this.system = system;
    this.session = session;
    configuration = SingletonConfiguration.of(system);
    FailedSingletons.of(system).markUsed();
  }

  /**
   * Returns the extension of an actor system. The first call starts the session with the
   * coordination group.
   *
   * @throws OperatorException if the configuration of {@link PekkoRaft} is wrong
   * @throws IllegalArgumentException if a setting under {@code pekko-raft.singleton} is invalid;
   *     the message names it
   */
  public static RaftSingleton get(ActorSystem<?> system) {
    return Id.INSTANCE.apply(system);
  }

  /**
   * Returns a proxy to the singleton, and offers to host the instance if this process has the
   * required role. Only the first call for a name in a process starts anything. Later calls return
   * the same proxy and ignore the behaviour that is passed to them.
   *
   * @return a proxy that forwards messages to the instance, wherever it runs. The proxy lives as
   *     long as the actor system
   * @throws IllegalArgumentException if {@code pekko-raft.singleton.names} is not empty and does
   *     not list the singleton's name, if a required stop message is missing, or if the name was
   *     initialized earlier with another role
   */
  public <M> ActorRef<M> init(RaftSingletonActor<M> singleton) {
    if (configuration.requireStopMessage() && singleton.stopMessage().isEmpty()) {
      throw new IllegalArgumentException(
          "singleton '"
              + singleton.name()
              + "' has no stop message. A stop message lets it finish its work before another node"
              + " takes over: add one with withStopMessage, or set "
              + SingletonConfiguration.ROOT
              + ".require-stop-message = off");
    }
    return start(
        singleton,
        /* followsPekko= */ false,
        used -> UnusedSettings.ofInit(system.settings().config(), singleton.name(), used));
  }

  /**
   * Starts the singleton unless this process has done so before.
   *
   * @param followsPekko true for code that was written for Pekko's singleton. The instance is then
   *     not rebalanced, it waits until the Cluster has {@code min-nr-of-members}, and repeated
   *     calls may name different roles
   * @param unused a function that takes the settings that this singleton uses, and lists the
   *     application's other settings that have no effect on it
   */
  synchronized <M> ActorRef<M> start(
      RaftSingletonActor<M> singleton,
      boolean followsPekko,
      Function<RaftSingletonSettings, List<String>> unused) {
    configuration.checkListed(singleton.name());
    DefaultJournalCheck.requireForMovingActors(system.settings().config());
    RaftSingletonSettings settings = singleton.settings().orElse(configuration.settings());
    Started first = started.get(singleton.name());
    if (first == null) {
      warnOfUnused(singleton.name(), unused.apply(settings));
      first = startProxy(singleton.name(), settings);
      started.put(singleton.name(), first);
    }
    if (!followsPekko && !first.settings().role().equals(settings.role())) {
      throw new IllegalArgumentException(
          "singleton '"
              + singleton.name()
              + "' was started here with the role "
              + first.settings().role().orElse("any")
              + ", and cannot have the role "
              + settings.role().orElse("any")
              + " too: give all calls of init for one name the same settings");
    }
    if (configuration.hosts(settings) && namesWithHost.add(singleton.name())) {
      startHost(singleton, first.proxy(), first.counters(), followsPekko);
    }
    return first.proxy().narrow();
  }

  private static void warnOfUnused(String name, List<String> unused) {
    if (!unused.isEmpty()) {
      LOG.warn(
          "These settings have no effect on the singleton '{}', because pekko-raft runs it: {}."
              + " See \"Settings\" in docs/singleton.md.",
          name,
          String.join(", ", unused));
    }
  }

  private Started startProxy(String name, RaftSingletonSettings settings) {
    String sessionName = Coordination.SINGLETON_PREFIX + name;
    SingletonCounters counters =
        new SingletonCounters(name, system, TimeAndChance.of(system)::monotonicNanos);
    int bufferSize = settings.bufferSize();
    ActorRef<Object> proxy =
        SingletonProxy.start(system, name, bufferSize, counters, INTERNAL_DISPATCHER);
    session.watch(sessionName, location -> proxy.tell(new SingletonProxy.Located(location)));
    // A move may take the time to stop. Without a leader, the group's health tells the cause.
    Duration patience = Tenure.timeToStop(system).plus(TIME_TO_START);
    FailedSingletons.of(system)
        .watch(name, () -> counters.worksNowhere(patience) && session.reason().isEmpty());
    return new Started(settings, proxy, counters);
  }

  private <M> void startHost(
      RaftSingletonActor<M> singleton,
      ActorRef<Object> proxy,
      SingletonCounters counters,
      boolean followsPekko) {
    String name = singleton.name();
    String sessionName = Coordination.SINGLETON_PREFIX + name;
    DispatcherSelector dispatcher = DispatcherSelector.fromConfig(INTERNAL_DISPATCHER);
    ActorRef<SingletonHost.Command> host =
        UserGuardian.spawn(
            system,
            SingletonHost.create(
                singleton, session, isCutOff, proxy, counters, /* isPinned= */ followsPekko),
            "pekko-raft-singleton-host-" + name,
            dispatcher);
    Runnable offer =
        () -> {
          session.offer(
              sessionName, new SingletonHost.Callbacks(host, /* isPinned= */ followsPekko));
          counters.markOffered();
        };
    if (followsPekko && MinimumMembers.isSet(system)) {
      LOG.info(
          "This node can host the singleton '{}' once its Cluster has reached min-nr-of-members.",
          name);
      ActorRef<?> unused =
          system.systemActorOf(
              MinimumMembers.await(offer), "pekko-raft-singleton-wait-" + name, dispatcher);
    } else {
      offer.run();
    }
    ShutdownForwarding.register(system, name, host, counters);
    SimulationHooks simulation = SimulationHooks.of(system);
    if (simulation != null) {
      simulation.mayHost(name, counters::actingToken, () -> host.tell(new SingletonHost.Move()));
    }
  }

  /**
   * Returns this process's view of the singleton, or an empty result if {@link #init} was never
   * called for the name.
   */
  public synchronized Optional<SingletonStatus> status(String name) {
    return Optional.ofNullable(started.get(name)).map(one -> one.counters().status());
  }

  /** The id under which Pekko registers the extension. */
  static final class Id extends ExtensionId<RaftSingleton> {
    static final Id INSTANCE = new Id();

    @Override
    public RaftSingleton createExtension(ActorSystem<?> system) {
      ApplicationSession session = (ApplicationSession) PekkoRaft.get(system).session();
      return new RaftSingleton(
          system, ApplicationSession.direct(session), session.contactMembers()::isCutOff);
    }
  }
}
