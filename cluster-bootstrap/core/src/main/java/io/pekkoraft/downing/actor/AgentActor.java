package io.pekkoraft.downing.actor;

import io.pekkoraft.client.MemberContact;
import io.pekkoraft.client.MemberLookup;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.NodeAgent;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.Transport;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link NodeAgent}, which renews this node's lease, and opens the {@link Gate} while the
 * lease is valid. At every interval it sends a report to the leader of the coordination group.
 * While the leader does not answer directly, the actor reports to all members, which relay the
 * reports.
 */
final class AgentActor extends AbstractBehavior<Object> {
  static final String NOT_JOINED = "it has not joined a Cluster";

  private static final String WORK_ABORTED =
      "this Cluster node shuts down before all its entities and singletons have finished, which"
          + " delays their successors. If they need more time, raise the timeouts of the phases"
          + " cluster-sharding-shutdown-region and cluster-exiting";

  /** After this many reports without a direct reply, reports go to all members. */
  private static final int MAX_UNANSWERED = 2;

  /**
   * Announces that the node is shutting down. The node <em>resigns</em>: it gives up its lease, and
   * asks to be expelled. The future completes when the log has recorded the expulsion, or when the
   * wait times out. On a downed node, the future also waits until the entities and singletons have
   * stopped, because Pekko's shutdown does not wait for them.
   *
   * @param limitNanos how long the node waits for a leader if its entities and singletons have all
   *     stopped
   */
  record Resign(CompletableFuture<Done> recorded, long limitNanos)
      implements NoSerializationVerificationNeeded {}

  private enum Nudge implements DeadLetterSuppression {
    LEASE_WANTED
  }

  private final DowningSettings settings;
  private final ClusterMembership cluster;
  private final MemberLookup members;

  /** Null if a refused connection is no evidence of a crash. */
  private final @Nullable MemberContact contact;

  private final TimeAndChance clock;
  private final DowningSender sender;
  private final Gate gate;
  private final DowningStatus status;
  private final NodeAgent agent;
  private @Nullable Resign resign;
  private long resignedNanos;
  private String leader = "";
  private long unanswered = MAX_UNANSWERED;
  private String refusal = "";
  private long answeredNanos;
  private long lookedNanos;
  private boolean hasJoined;

  AgentActor(
      ActorContext<Object> context,
      DowningSettings settings,
      ClusterMembership cluster,
      MemberLookup members,
      LongSupplier epoch) {
    super(context);
    this.settings = settings;
    this.cluster = cluster;
    this.members = members;
    contact = settings.trustsRefusals() ? new MemberContact(context.getSystem(), members) : null;
    clock = TimeAndChance.of(context.getSystem());
    sender = new DowningSender(context.getSystem());
    gate = Gate.of(context.getSystem());
    status = DowningStatus.of(context.getSystem());
    lookedNanos = clock.monotonicNanos();
    answeredNanos = lookedNanos;
    agent =
        new NodeAgent(
            cluster.self(), settings.times(), cluster.logDecides(), cluster, epoch, lookedNanos);
    ActorRef<Object> self = context.getSelf();
    gate.attach(() -> agent.mayRun(clock.monotonicNanos()), () -> self.tell(Nudge.LEASE_WANTED));
    members.open(self);
    cluster.subscribe(self);
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(DowningEnvelope.class, this::onEnvelope)
        .onMessage(Downing.Tick.class, tick -> onTick())
        .onMessage(Nudge.class, nudge -> answerLeases())
        .onMessage(Resign.class, this::onResign)
        .onMessage(
            ClientEnvelope.class,
            answer -> {
              members.onAnswer(answer, unanswered < MAX_UNANSWERED ? leader : "");
              return this;
            })
        .onAnyMessage(event -> {
          cluster.onEvent(event, agent);
          if (agent.state() == NodeAgent.State.ENDED) {
            // The gate must let the stop messages through now, because a downed node can
            // terminate before the next tick.
            update(clock.monotonicNanos());
          }
          return this;
        })
        .onSignal(
            PostStop.class,
            stopped -> {
              members.close();
              if (contact != null) {
                contact.close();
              }
              return this;
            })
        .build();
  }

  private Behavior<Object> onTick() {
    long now = clock.monotonicNanos();
    if (unanswered >= MAX_UNANSWERED) {
      agent.endIfShutOut(members.addresses(), Transport.of(getContext().getSystem())::isConnected);
    }
    update(now);
    Report report = agent.report(now);
    Set<String> receivers = unanswered < MAX_UNANSWERED ? Set.of(leader) : members.addresses();
    if (report != null) {
      hasJoined = true;
      unanswered++;
      receivers.forEach(member -> sender.send(member, settings.arbiterName(), false, report));
    }
    // Wait until the entities and singletons have stopped, except after a graceful leave. In that
    // case they have already had time to stop, and the node must end within its removal margin.
    // That margin is the time for which a node may keep working after its removal.
    boolean awaitsStop = gate.isStopping() && agent.resigned() != Expulsion.Cause.LEFT;
    if (resign != null && (report == null || !awaitsExpulsion(resign, now)) && !awaitsStop) {
      resign.recorded().complete(Done.done());
    }
    if (now - lookedNanos >= settings.times().electionNanos()) {
      lookedNanos = now;
      receivers.stream().filter(address -> !address.isEmpty()).forEach(members::ask);
    }
    return answerLeases();
  }

  /**
   * Returns true while the shutdown should wait for the expulsion. If the node's entities and
   * singletons have all stopped, it waits longer, so that a group without a leader can elect one.
   * If its resignation were not recorded, the other nodes would assume that it still works, and
   * would not restart its actors until the removal margin has passed. That margin is the time for
   * which a node may keep working after its removal.
   */
  private boolean awaitsExpulsion(Resign request, long now) {
    boolean isIdle = agent.resigned() == Expulsion.Cause.LEFT && !agent.hasAbortedWork();
    long waitedNanos = Math.max(now - resignedNanos, now - answeredNanos);
    return now - resignedNanos < settings.times().electionNanos()
        || (isIdle && cluster.hasStayingMember() && waitedNanos < request.limitNanos());
  }

  private Behavior<Object> onEnvelope(DowningEnvelope envelope) {
    if (envelope.message() instanceof Verdict verdict) {
      long now = clock.monotonicNanos();
      update(now); // Do this before the lease is renewed, so that any pause is logged and counted.
      boolean wasWaiting = agent.state() == NodeAgent.State.WAITING;
      agent.onVerdict(verdict, now);
      if (wasWaiting && agent.state() == NodeAgent.State.RUNNING) {
        cluster.onFirstLease(getContext().getSelf());
      }
      // If the leader belongs to another epoch, keep reporting to all members.
      if (!envelope.relayed() && verdict.epoch() == agent.epoch()) {
        leader = envelope.from();
        unanswered = 0;
      }
      answeredNanos = now;
      refusal = verdict.refusal();
      update(now);
    }
    return answerLeases();
  }

  private Behavior<Object> onResign(Resign request) {
    resign = request;
    resignedNanos = clock.monotonicNanos();
    agent.resign(Expulsion.Cause.LEFT);
    // After prepareForFullClusterShutdown, Pekko never stops singletons, so do not warn that they
    // still run.
    if (cluster.isPreparedForFullShutdown() ? agent.hasAbortedEntities() : agent.hasAbortedWork()) {
      DowningLog.of(getContext().getSystem()).note(WORK_ABORTED, true);
    }
    return onTick();
  }

  /**
   * Answers the lease requests of shards and singleton managers. This runs in the actor, so that
   * each answer takes all earlier Cluster events into account.
   */
  private Behavior<Object> answerLeases() {
    long now = clock.monotonicNanos();
    gate.answerLeases(agent.mayStart(now), agent.mayStartShard(now), now);
    return this;
  }

  private void update(long now) {
    agent.onContact(contact != null && contact.isCutOff(), now);
    agent.tick(now);
    gate.update(agent.state(), now);
    status.update(agent.state(), reason(now), now);
  }

  private String reason(long now) {
    if (agent.state() == NodeAgent.State.RUNNING) {
      return "";
    }
    if (agent.resigned() == Expulsion.Cause.EPOCH) {
      return "the group '"
          + settings.group()
          + "' was restored, recovered or formed again. The node ends, and has to be restarted";
    }
    if (agent.resigned() == Expulsion.Cause.CUT && !agent.isExpelled()) {
      return "it is cut off from most of the Cluster. The node ends, and has to be restarted";
    }
    if (agent.state() == NodeAgent.State.ENDED) {
      return "it is no longer a member of the Cluster";
    }
    if (!hasJoined) {
      return NOT_JOINED;
    }
    if (!refusal.isEmpty() && now - answeredNanos < settings.times().electionNanos()) {
      return refusal;
    }
    return "no leader of the group '"
        + settings.group()
        + "' has answered it in time"
        + (agent.mayCountAsDead(now) ? ", and it reaches no majority of the members" : "")
        + (gate.isFull() ? ", and the waiting messages could fill its heap" : "");
  }
}
