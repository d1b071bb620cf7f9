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
import io.pekkoraft.log.NodeId;
import io.pekkoraft.time.TimeAndChance;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Arbiter}, which grants node leases and expels nodes, beside a member of the
 * coordination group. Nodes renew their leases by sending reports to the leader. While the member
 * is a follower, this actor relays those reports and their replies. A node therefore keeps its
 * lease if only its link to the leader is broken.
 */
final class ArbiterActor extends AbstractBehavior<Object> {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);

  private final DowningSettings settings;
  private final RaftGroup group;
  private final Downing.Groups groups;
  private final TimeAndChance clock;
  private final DowningSender sender;
  private final ClusterIncidents incidents;
  private final Arbiter arbiter;
  private final ArbiterProcess process;
  private @Nullable NodeId leader;
  private long term;

  /**
   * The number of ticks since the leader's last reply, counting only ticks at which reports needed
   * relaying.
   */
  private long unanswered;

  private boolean needsLeader;

  ArbiterActor(
      ActorContext<Object> context,
      DowningSettings settings,
      Coordination.Hosted hosted,
      Downing.Groups groups,
      LocalVoters voters) {
    super(context);
    this.settings = settings;
    this.group = hosted.group();
    this.groups = groups;
    clock = TimeAndChance.of(context.getSystem());
    sender = new DowningSender(context.getSystem());
    incidents = ClusterIncidents.of(context.getSystem());
    process = new ArbiterProcess(context.getSystem(), settings, hosted, groups, voters);
    arbiter = new Arbiter(settings.times(), process);
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(DowningEnvelope.class, this::onEnvelope)
        .onMessage(Downing.Tick.class, tick -> onTick())
        .onMessage(RaftStatus.class, this::onStatus)
        .onSignal(
            PostStop.class,
            stopped -> {
              process.close();
              return this;
            })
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
    process.tick();
    Leadership leadership = group.leadership();
    arbiter.takeExpulsions().forEach(incidents::expelled);
    if (leadership == null) {
      incidents.cut("", false);
      return this;
    }
    for (TableCommand command : arbiter.tick(leadership, clock.monotonicNanos())) {
      byte[] bytes = command.proposedAt(clock.timeOfDayMicros()).toBytes();
      group
          .proposeInTerm(leadership.term(), bytes, settings.electionTimeout())
          .thenAccept(outcome -> logIfFull(command, outcome));
    }
    incidents.cut(arbiter.describeCut(), arbiter.isStuckAtCut());
    return this;
  }

  private static void logIfFull(TableCommand command, Outcome outcome) {
    if (outcome instanceof Outcome.Committed committed
        && TableResult.fromBytes(committed.result()).status() == TableResult.Status.FULL) {
      LOG.error("The coordination table has no room for {}. Release some leases.", command.name());
    }
  }

  /**
   * Gets the current leader from the local member's status, but only while reports need relaying.
   * In a healthy Cluster, nodes report directly to the leader.
   */
  private void askForStatus() {
    if (needsLeader) {
      group.status().thenAccept(getContext().getSelf()::tell);
      unanswered++;
    }
    needsLeader = false;
  }

  private Behavior<Object> onStatus(RaftStatus status) {
    if (status.term() != term || leader == null) {
      unanswered = 0;
    }
    term = status.term();
    leader = status.leader();
    takeOverIfUnanswered(status);
    return this;
  }

  /**
   * Requests the leadership if the leader ignores reports. A leader that has downing turned off
   * would otherwise leave all nodes without leases.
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
          "The leader {} grants no node leases, so this member asks for the leadership. The"
              + " leader or the network may be overloaded. If not, check the leader's {}.",
          leader,
          DowningSettings.MODE);
      groups.askToHandOver().accept(address, own.node());
    }
  }

  private @Nullable String leaderAddress() {
    return leader == null ? null : groups.addresses().get().get(leader);
  }
}
