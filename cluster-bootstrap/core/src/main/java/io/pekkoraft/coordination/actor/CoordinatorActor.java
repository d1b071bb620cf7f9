package io.pekkoraft.coordination.actor;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.coordination.Grants;
import io.pekkoraft.coordination.Ping;
import io.pekkoraft.coordination.SessionId;
import io.pekkoraft.coordination.TableProposal;
import io.pekkoraft.coordination.TableProposal.Fate;
import io.pekkoraft.coordination.TableResult;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.SimulationHooks;
import io.pekkoraft.transport.Transport;
import io.pekkoraft.transport.Transport.Recipient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link Grants} beside a member of the coordination group. While that member leads, this
 * actor answers the {@link Ping}s of sessions, and proposes commands that record which session
 * holds which singleton or lease. Every member has such an actor, at the same path.
 */
final class CoordinatorActor extends AbstractBehavior<Object> {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorActor.class);
  private static final String DISPATCHER = "pekko-raft.dispatcher";

  /** The size of the cache of session references. The oldest entry is evicted first. */
  private static final int MAX_KNOWN = 1000;

  private enum Tick {
    TICK
  }

  private record Settled(TableProposal proposal, Outcome outcome) {}

  private final CoordinationSettings settings;
  private final RaftGroup group;
  private final String address;
  private final TimeAndChance clock;
  private final Grants grants;
  private final Map<SessionId, Recipient> sessions = new LinkedHashMap<>();
  private @Nullable Leadership leadership;

  private CoordinatorActor(
      ActorContext<Object> context,
      CoordinationSettings settings,
      RaftGroup group,
      CoordinationTable table,
      String address) {
    super(context);
    this.settings = settings;
    this.group = group;
    this.address = address;
    this.clock = TimeAndChance.of(context.getSystem());
    this.grants = new Grants(settings.grants(), table::view, clock.monotonicNanos());
    SimulationHooks simulation = SimulationHooks.of(context.getSystem());
    grants.chooseHostsBy(simulation == null ? 0 : simulation.hostChoice());
  }

  /**
   * Starts the actor.
   *
   * @param group this process's member
   * @param table that member's state machine
   * @param address the address of this actor system
   */
  static void start(
      ActorSystem<?> system,
      CoordinationSettings settings,
      RaftGroup group,
      CoordinationTable table,
      String address) {
    Behavior<Object> behavior =
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(Tick.TICK, settings.pingInterval());
          return Behaviors.setup(
              context -> new CoordinatorActor(context, settings, group, table, address));
        });
    // Restart on failure, so that a bug cannot leave a leader that grants no leases.
    ActorRef<Object> unused =
        Transport.of(system)
            .start(
                Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()),
                settings.coordinatorName(),
                DispatcherSelector.fromConfig(DISPATCHER),
                Ping.class,
                ping -> ping.session().name());
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Ping.class, this::onPing)
        .onMessage(Tick.class, tick -> onTick())
        .onMessage(Settled.class, this::onSettled)
        .build();
  }

  private Behavior<Object> onPing(Ping ping) {
    Recipient session = session(ping.session());
    if (session == null) {
      return this;
    }
    updateLeadership();
    Grants.Answer answer = grants.onPing(ping, clock.monotonicNanos());
    propose(answer.proposals());
    if (answer.pong() != null) {
      session.tell(new CoordinatorReply(address, answer.pong()));
    }
    return this;
  }

  private Behavior<Object> onTick() {
    updateLeadership();
    propose(grants.tick(clock.monotonicNanos()));
    return this;
  }

  private void updateLeadership() {
    Leadership present = group.leadership();
    if (present == leadership) {
      return;
    }
    leadership = present;
    if (present == null) {
      LOG.info("no longer coordinating, in the group {}", settings.group());
      grants.following();
    } else {
      LOG.info("coordinating in term {} of the group {}", present.term(), settings.group());
      grants.leading(present, group.epoch(), clock.monotonicNanos());
    }
  }

  private void propose(List<TableProposal> proposals) {
    ActorRef<Object> self = getContext().getSelf();
    for (TableProposal proposal : proposals) {
      LOG.debug("proposing in term {}: {}", proposal.term(), proposal.command());
      group
          .proposeInTerm(proposal.term(), bytes(proposal), settings.electionTimeout())
          .thenAccept(outcome -> self.tell(new Settled(proposal, outcome)));
    }
  }

  private byte[] bytes(TableProposal proposal) {
    return proposal.command().proposedAt(clock.timeOfDayMicros()).toBytes();
  }

  private Behavior<Object> onSettled(Settled settled) {
    Outcome outcome = settled.outcome();
    if (outcome instanceof Outcome.Committed committed) {
      TableResult result = TableResult.fromBytes(committed.result());
      if (result.status() == TableResult.Status.FULL
          || result.status() == TableResult.Status.MALFORMED) {
        LOG.error("{} was refused: {}", settled.proposal().command(), result.status());
      } else {
        LOG.info("{}: {}", settled.proposal().command(), result);
      }
      grants.settled(settled.proposal(), Fate.APPLIED);
    } else {
      LOG.warn("{} was not committed: {}", settled.proposal().command(), outcome);
      grants.settled(
          settled.proposal(),
          outcome instanceof Outcome.Indeterminate ? Fate.UNKNOWN : Fate.NOT_DONE);
    }
    return this;
  }

  /**
   * Looks up a session's actor by its path, which stays valid across restarts. Returns null if the
   * session's name is not an address.
   */
  private @Nullable Recipient session(SessionId id) {
    Recipient known = sessions.get(id);
    if (known == null) {
      try {
        known = Transport.of(getContext().getSystem()).recipient(id.name(), settings.sessionName());
      } catch (IllegalArgumentException noAddress) {
        LOG.debug("a ping of {} is ignored: {}", id, noAddress.toString());
        return null;
      }
      if (sessions.size() >= MAX_KNOWN) {
        sessions.remove(sessions.keySet().iterator().next());
      }
      sessions.put(id, known);
    }
    return known;
  }
}
