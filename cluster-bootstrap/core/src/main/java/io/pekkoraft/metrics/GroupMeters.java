package io.pekkoraft.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.Explanation.Queue;
import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.context.CommandTimes;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.role.context.SnapshotWay;
import io.pekkoraft.rules.IdentityRule;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The meters of one member. They are updated from its events, and periodically from its status. */
final class GroupMeters implements NodeObserver {
  private static final String PREFIX = "pekko.raft.";

  /** The bucket boundaries of the latency histograms. */
  private static final Duration[] BUCKETS =
      Stream.of(1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000)
          .map(Duration::ofMillis)
          .toArray(Duration[]::new);

  /** The reason why a member starts an election. */
  private enum Election {
    /** The member has had no leader since it started. */
    START,
    /** The leader's heartbeats have stopped. */
    LEADER_SILENT,
    /** The member was the leader, and stepped down. */
    STEPPED_DOWN,
    /** The previous election produced no leader. */
    UNDECIDED,
    /** The leader is transferring its leadership to this member. */
    TRANSFER
  }

  /** Replaced by a no-op registry when the meters are removed. */
  private volatile MeterRegistry registry;

  private boolean isRemoved;
  private final Tags tags;
  private final Timer waited;
  private final Timer durable;
  private final Timer replicated;
  private final Timer committed;
  private final Timer applied;
  private final Timer answered;
  private final MultiGauge lacks;
  private final MultiGauge answers;
  private final MultiGauge queues;
  private final MultiGauge limits;
  private volatile @Nullable RaftStatus status;
  private volatile WaitingEffects effects = new WaitingEffects(0, List.of());
  private volatile boolean asleep;

  /**
   * The reason to record for the next election, unless that election is part of a leadership
   * transfer.
   */
  private volatile Election next = Election.START;

  GroupMeters(MeterRegistry registry, String cluster, String group, String node) {
    this.registry = registry;
    this.tags = Tags.of(RaftMetrics.CLUSTER, cluster, "group", group, "node", node);
    this.waited = timer("waited");
    this.durable = timer("durable");
    this.replicated = timer("replicated");
    this.committed = timer("committed");
    this.applied = timer("applied");
    this.answered = timer("answered");
    this.lacks =
        MultiGauge.builder(PREFIX + "member.lacks")
            .description(
                "Entries that a member may not have on disk yet, as far as its leader knows")
            .tags(tags)
            .register(registry);
    this.answers =
        MultiGauge.builder(PREFIX + "member.answers")
            .description("1 if a member answers its leader")
            .tags(tags)
            .register(registry);
    this.queues =
        MultiGauge.builder(PREFIX + "queue")
            .description("How much of a queue, a table or the store is in use")
            .tags(tags)
            .register(registry);
    this.limits =
        MultiGauge.builder(PREFIX + "queue.limit")
            .description(
                "The limit of a queue, a table or the store; requests beyond it are refused")
            .tags(tags)
            .register(registry);
    // Register the counters at zero, so that rate queries also see the first event.
    for (SnapshotWay way : SnapshotWay.values()) {
      snapshots(way);
      snapshotSizes(way);
    }
    for (IdentityRule.Verdict verdict : IdentityRule.Verdict.values()) {
      if (verdict != IdentityRule.Verdict.ACCEPT) {
        drops(verdict);
      }
    }
    for (Class<?> outcome : Outcome.class.getPermittedSubclasses()) {
      if (outcome != Outcome.Committed.class) {
        failures(outcome);
      }
    }
    for (Election reason : Election.values()) {
      elections(reason);
    }
    roleChanges(RaftStatus.Role.CANDIDATE, RaftStatus.Role.LEADER);
    alarms();
  }

  /** Called when the first status arrives, because the gauges have no valid values before that. */
  private void registerGauges() {
    gauge("leads", "1 if the member leads", s -> s.role() == RaftStatus.Role.LEADER ? 1 : 0);
    gauge("has.leader", "1 if the member knows a leader", s -> s.leader() == null ? 0 : 1);
    gauge(
        "well", "0 while the member's status reports a problem", s -> s.reason().isEmpty() ? 1 : 0);
    gauge("asleep", "1 while the member of an idle group sleeps", s -> asleep ? 1 : 0);
    gauge("term", "The member's term", RaftStatus::term);
    gauge("index.committed", "The last entry known to be committed", RaftStatus::commitIndex);
    gauge("index.applied", "The last entry applied", RaftStatus::appliedIndex);
    gauge("index.durable", "The last entry on the member's disk", RaftStatus::durableIndex);
    gauge("index.last", "The last entry of the member's log", RaftStatus::lastIndex);
    gauge("index.snapshot", "The last entry of the member's snapshot", RaftStatus::snapshotIndex);
    gauge("effects.waiting", "Effects that have not been carried out yet", s -> effects.count());
    gauge(
        "effects.age",
        "Seconds for which the oldest effect has waited",
        s -> effects.age().toMillis() / 1000.0);
  }

  private Timer timer(String stage) {
    return Timer.builder(PREFIX + "command")
        .description(
            "Time from the leader's append of a command to each stage. 'waited' is the time before"
                + " the append, and 'answered' is the caller's total time")
        .tags(tags.and("stage", stage))
        .serviceLevelObjectives(BUCKETS)
        .register(registry);
  }

  private void gauge(String name, String description, ToDoubleFunction<RaftStatus> value) {
    Gauge.builder(PREFIX + name, this, meters -> meters.read(value))
        .description(description)
        .tags(tags)
        .register(registry);
  }

  private double read(ToDoubleFunction<RaftStatus> value) {
    return value.applyAsDouble(Objects.requireNonNull(status));
  }

  void update(WaitingEffects waiting) {
    effects = waiting;
  }

  /** Synchronized, because concurrent updates would register the same gauges twice. */
  synchronized void update(Explanation explanation) {
    if (isRemoved) {
      return;
    }
    RaftStatus newest = explanation.status();
    boolean first = status == null;
    status = newest;
    if (first) {
      registerGauges();
    }
    List<MemberProgress> withKnownLag =
        newest.progress().stream()
            .filter(member -> newest.lag(member.member()).isPresent())
            .toList();
    lacks.register(rows(withKnownLag, MemberProgress::lacks), true);
    answers.register(rows(newest.progress(), member -> member.answers() ? 1 : 0), true);
    queues.register(queues(explanation, Queue::holds), true);
    limits.register(queues(explanation, Queue::limit), true);
  }

  /** Takes the meters out of the registry. Later events and updates do not bring them back. */
  synchronized void remove() {
    MeterRegistry used = registry;
    registry = new CompositeMeterRegistry();
    isRemoved = true;
    for (Meter meter : used.getMeters()) {
      Meter.Id id = meter.getId();
      if (id.getName().startsWith(PREFIX) && tags.stream().allMatch(id.getTags()::contains)) {
        used.remove(meter);
      }
    }
  }

  private static List<Row<?>> queues(Explanation explanation, ToDoubleFunction<Queue> value) {
    return explanation.queues().stream()
        .<Row<?>>map(queue -> Row.of(Tags.of("queue", queue.name()), value.applyAsDouble(queue)))
        .toList();
  }

  private static List<Row<?>> rows(
      List<MemberProgress> members, ToDoubleFunction<MemberProgress> value) {
    return members.stream()
        .<Row<?>>map(member ->
            Row.of(Tags.of("member", member.member().toString()), value.applyAsDouble(member)))
        .toList();
  }

  private Counter counter(String name, String description, String... more) {
    return Counter.builder(PREFIX + name)
        .description(description)
        .tags(tags.and(more))
        .register(registry);
  }

  private static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public void commandTimed(CommandTimes times) {
    waited.record(times.waitedNanos(), TimeUnit.NANOSECONDS);
    durable.record(times.durableNanos(), TimeUnit.NANOSECONDS);
    replicated.record(times.replicatedNanos(), TimeUnit.NANOSECONDS);
    committed.record(times.committedNanos(), TimeUnit.NANOSECONDS);
    applied.record(times.appliedNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void sleeps(boolean now) {
    asleep = now;
  }

  boolean isAsleep() {
    return asleep;
  }

  @Override
  public void commandAnswered(long nanos) {
    answered.record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer snapshots(SnapshotWay way) {
    return Timer.builder(PREFIX + "snapshot")
        .description("Time taken to write a snapshot, or to transfer it between members")
        .tags(tags.and("way", lower(way)))
        .register(registry);
  }

  private DistributionSummary snapshotSizes(SnapshotWay way) {
    return DistributionSummary.builder(PREFIX + "snapshot.size")
        .description("How large snapshots were")
        .baseUnit("bytes")
        .tags(tags.and("way", lower(way)))
        .register(registry);
  }

  private Counter drops(IdentityRule.Verdict verdict) {
    return counter("messages.dropped", "Messages that were rejected", "verdict", lower(verdict));
  }

  private Counter roleChanges(RaftStatus.Role from, RaftStatus.Role to) {
    return counter(
        "role.changes", "Changes of the member's role", "from", lower(from), "to", lower(to));
  }

  private Counter elections(Election reason) {
    return counter(
        "elections", "Elections in which the member was a candidate", "reason", lower(reason));
  }

  private Counter failures(Class<?> outcome) {
    return counter(
        "requests.failed",
        "Requests of this process that were not done, or may not have been",
        "outcome",
        outcome.getSimpleName());
  }

  private Counter alarms() {
    return counter("alarms", "Problems that need an operator; details are logged");
  }

  @Override
  public void snapshotMoved(SnapshotWay way, long bytes, long nanos) {
    snapshots(way).record(nanos, TimeUnit.NANOSECONDS);
    snapshotSizes(way).record((double) bytes);
  }

  @Override
  public void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
    roleChanges(from, to).increment();
    if (to == RaftStatus.Role.CANDIDATE) {
      // Only a leadership transfer skips the pre-vote.
      elections(from == RaftStatus.Role.FOLLOWER ? Election.TRANSFER : next).increment();
      next = Election.UNDECIDED;
    } else if (from == RaftStatus.Role.LEADER) {
      next = Election.STEPPED_DOWN;
    } else if (from == RaftStatus.Role.RECOVERING) {
      next = Election.START;
    }
  }

  @Override
  public void leaderKnown(NodeId leader, long term) {
    next = Election.LEADER_SILENT;
  }

  @Override
  public void voteDecided(NodeId candidate, boolean preVote, VoteVerdict verdict) {
    counter(
            "votes",
            "Vote requests that the member has received",
            "kind",
            preVote ? "pre-vote" : "vote",
            "verdict",
            lower(verdict))
        .increment();
  }

  @Override
  public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
    drops(verdict).increment();
  }

  @Override
  public void requestFailed(Outcome outcome) {
    failures(outcome.getClass()).increment();
  }

  @Override
  public void alarm(String what) {
    alarms().increment();
  }
}
