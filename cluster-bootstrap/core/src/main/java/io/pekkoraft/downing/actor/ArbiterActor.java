package io.pekkoraft.downing.actor;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.coordination.TableCommand;
import io.pekkoraft.coordination.TableResult;
import io.pekkoraft.coordination.actor.Coordination;
import io.pekkoraft.downing.Arbiter;
import io.pekkoraft.downing.DowningMessage;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.Majorities;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.Transport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Arbiter} beside a member of the coordination group. While the member follows, the
 * actor relays between nodes and the leader, so that a node which is cut from the leader alone
 * keeps its lease.
 */
final class ArbiterActor extends AbstractBehavior<Object> {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);

  private final DowningSettings settings;
  private final RaftGroup group;
  private final Downing.Groups groups;
  private final TimeAndChance clock;
  private final DowningSender sender;
  private final DowningStatus announcer;
  private final Arbiter arbiter;
  private final Map<String, RaftStatus> statuses = new HashMap<>();
  private @Nullable NodeId leader;
  private long term;

  /** In how many intervals reports were relayed since the leader last answered one. */
  private long unanswered;

  private boolean needsLeader;
  private boolean needsVoters;

  ArbiterActor(
      ActorContext<Object> context,
      DowningSettings settings,
      Coordination.Hosted hosted,
      Downing.Groups groups) {
    super(context);
    this.settings = settings;
    this.group = hosted.group();
    this.groups = groups;
    clock = TimeAndChance.of(context.getSystem());
    sender = new DowningSender(context.getSystem());
    announcer = DowningStatus.of(context.getSystem());
    arbiter = new Arbiter(settings.times(), group::epoch, hosted.table()::view, this::majorities);
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(DowningEnvelope.class, this::onEnvelope)
        .onMessage(Downing.Tick.class, tick -> onTick())
        .onMessage(RaftStatus.class, this::onStatus)
        .build();
  }

  private Behavior<Object> onEnvelope(DowningEnvelope envelope) {
    DowningMessage message = envelope.message();
    Leadership leadership = group.leadership();
    if (!(message instanceof Report report)) {
      unanswered = 0;
      sender.send(message.node().address(), settings.agentName(), true, message);
    } else if (leadership != null) {
      Verdict verdict = arbiter.onReport(report, leadership, clock.monotonicNanos());
      if (verdict != null) {
        needsVoters |=
            report.lacksLease() || !report.unreachable().isEmpty() || !verdict.refusal().isEmpty();
        String actor = envelope.relayed() ? settings.arbiterName() : settings.agentName();
        sender.send(envelope.from(), actor, envelope.relayed(), verdict);
      }
    } else if (!envelope.relayed()) {
      needsLeader = true;
      String address = leaderAddress();
      if (address != null) {
        sender.send(address, settings.arbiterName(), true, report);
      }
    }
    return this;
  }

  private Behavior<Object> onTick() {
    askForStatus();
    Leadership leadership = group.leadership();
    arbiter.takeExpulsions().forEach(announcer::expelled);
    if (leadership == null) {
      announcer.cut("", false);
      return this;
    }
    for (TableCommand command : arbiter.tick(leadership, clock.monotonicNanos())) {
      byte[] bytes = command.proposedAt(clock.timeOfDayMicros()).toBytes();
      group
          .proposeInTerm(leadership.term(), bytes, settings.electionTimeout())
          .thenAccept(outcome -> logIfFull(command, outcome));
    }
    announcer.cut(arbiter.describeCut(), arbiter.isStuckAtCut());
    return this;
  }

  private static void logIfFull(TableCommand command, Outcome outcome) {
    if (outcome instanceof Outcome.Committed committed
        && TableResult.fromBytes(committed.result()).status() == TableResult.Status.FULL) {
      LOG.error("The coordination table has no room for {}. Release some leases.", command.name());
    }
  }

  /** A healthy Cluster needs neither the leader's address nor the voters, so it asks for none. */
  private void askForStatus() {
    ActorRef<Object> self = getContext().getSelf();
    if (needsVoters) {
      Map<String, ? extends RaftGroup> all = groups.members().get();
      statuses.keySet().retainAll(all.keySet());
      all.values().forEach(member -> member.status().thenAccept(self::tell));
    } else if (needsLeader) {
      group.status().thenAccept(self::tell);
    }
    unanswered += needsLeader ? 1 : 0;
    needsVoters = false;
    needsLeader = false;
  }

  private Behavior<Object> onStatus(RaftStatus status) {
    statuses.put(status.group().group(), status);
    if (status.group().group().equals(settings.group())) {
      if (status.term() != term || leader == null) {
        unanswered = 0;
      }
      term = status.term();
      leader = status.leader();
      takeOverIfUnanswered(status);
    }
    return this;
  }

  /**
   * A leader of an earlier release, or one with downing off, would leave all nodes without leases.
   */
  private void takeOverIfUnanswered(RaftStatus own) {
    String address = leaderAddress();
    boolean canLead =
        own.role() == RaftStatus.Role.FOLLOWER
            && own.configuration().isVoter(own.node())
            && !own.configuration().isWitness(own.node());
    if (address != null
        && canLead
        && unanswered * settings.interval().toNanos() >= 2 * settings.times().electionNanos()) {
      unanswered = 0;
      LOG.warn(
          "The leader {} grants no node leases, so this member asks for the leadership. Check that"
              + " process's version and its {}.",
          leader,
          DowningSettings.MODE);
      groups.askToHandOver().accept(address, own.node());
    }
  }

  private @Nullable String leaderAddress() {
    return leader == null ? null : groups.addresses().get().get(leader);
  }

  private static Majorities.Group groupOf(RaftStatus status, Map<NodeId, String> addresses) {
    Configuration members =
        status
            .configuration()
            .withAddresses(one -> addresses.getOrDefault(one.id(), one.address()));
    return new Majorities.Group(members, status.leader());
  }

  private Majorities majorities() {
    Map<NodeId, String> addresses = groups.addresses().get();
    List<Majorities.Group> voters =
        statuses.values().stream().map(status -> groupOf(status, addresses)).distinct().toList();
    ActorSystem<?> system = getContext().getSystem();
    Set<String> running = new HashSet<>(Set.of(system.address().toString()));
    addresses.values().stream().filter(Transport.of(system)::isConnected).forEach(running::add);
    return new Majorities(voters, running);
  }
}
