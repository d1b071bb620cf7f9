package io.pekkoraft.spread;

import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.observe.StatusTexts;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Carries out the leadership transfers that {@link SpreadRule} proposes for this process, one at a
 * time. It sends nothing to other processes itself. There is one instance for each actor system,
 * and it is safe to use from any thread.
 */
public final class LeaderSpreader implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderSpreader.class);

  /**
   * How long to wait for a transfer's outcome. A transfer ends within an election timeout, so this
   * limit matters only if the local member stops before it answers.
   */
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);

  /** The limit of the exponential backoff after failed transfers to a process. */
  private static final int MAX_DOUBLINGS = 6;

  /**
   * Each speculative transfer (a "guess", see {@link SpreadRule}) is normally made only once. It
   * may be made again after no leader has changed for this many periods of the setting {@code
   * steady-for}.
   */
  private static final int RESTING_PERIODS = 6;

  private static final ExtensionId<LeaderSpreader> ID =
      new ExtensionId<>() {
        @Override
        public LeaderSpreader createExtension(ActorSystem<?> system) {
          return new LeaderSpreader(system);
        }
      };

  /** Groups whose leaders are counted together. */
  private static final class Pool {
    final Map<String, SpreadMember> members = new TreeMap<>();
    final Set<SpreadRule.Target> guessed = new HashSet<>();
  }

  /** A transfer that succeeded within the last {@code steady-for} period. */
  private record Handover(String group, NodeId to, long atNanos) {}

  private final ActorSystem<?> system;
  private final SpreadSettings settings;
  private final TimeAndChance time;

  /**
   * The journal's partitions are usually the busiest groups. They are balanced separately, so that
   * no process leads all of them.
   */
  private final Pool partitions = new Pool();

  private final Pool applicationGroups = new Pool();
  private final List<Pool> pools = List.of(partitions, applicationGroups);

  private final Map<NodeId, Long> pausedUntilNanos = new HashMap<>();
  private final Map<NodeId, Integer> failures = new HashMap<>();
  private final Queue<Handover> recent = new ArrayDeque<>();
  private long surveyedNanos;
  private long leaderChangedNanos;
  private boolean mayHaveWork;
  private boolean isTransferring;
  private boolean isScheduled;

  private LeaderSpreader(ActorSystem<?> system) {
    this.system = system;
    this.settings = SpreadSettings.from(system.settings().config());
    this.time = TimeAndChance.of(system);
    this.surveyedNanos = time.monotonicNanos();
    this.leaderChangedNanos = surveyedNanos;
  }

  public static LeaderSpreader of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns whether the settings let the leader of this group be moved. */
  public boolean spreads(String group) {
    return settings.enabled() && !GroupNames.matches(settings.except(), group);
  }

  /**
   * Registers a member until the stage {@code ended} completes.
   *
   * @param isPartition whether the group belongs to the replicated journal
   * @return an observer that the caller must register with the member
   */
  public synchronized NodeObserver add(
      String group,
      NodeId self,
      boolean isPartition,
      ActorRef<NodeCommand> actor,
      CompletionStage<?> ended) {
    Pool pool = isPartition ? partitions : applicationGroups;
    SpreadMember member =
        new SpreadMember(group, self, actor, former -> leaderReplaced(group, former));
    pool.members.put(group, member);
    var unused = ended.thenRun(() -> remove(pool, group, member));
    if (!isScheduled) {
      isScheduled = true;
      var unusedTimer =
          system
              .scheduler()
              .scheduleWithFixedDelay(
                  settings.interval(), settings.interval(), this::tick, system.executionContext());
    }
    return member;
  }

  private synchronized void remove(Pool pool, String group, SpreadMember member) {
    pool.members.remove(group, member);
  }

  /** Pauses transfers to the former leader, which may be shutting down or unhealthy. */
  private synchronized void leaderReplaced(String group, NodeId former) {
    long now = time.monotonicNanos();
    Duration period = settings.steadyFor().plus(settings.interval());
    if (now - leaderChangedNanos > RESTING_PERIODS * period.toNanos()) {
      pools.forEach(pool -> pool.guessed.clear());
    }
    leaderChangedNanos = now;
    pause(former, settings.steadyFor());
    forgetOldHandovers(now);
    // A process never passes on a leadership that it has just received. So if the former leader got
    // this group recently, it must have lost the leadership unintentionally.
    if (recent.stream().anyMatch(one -> one.group().equals(group) && one.to().equals(former))) {
      backOff(group, former, "did not keep the leadership");
    }
  }

  /**
   * Drops old handovers. If a process has kept the leadership of every group that it was given, its
   * failure count is reset.
   */
  private void forgetOldHandovers(long now) {
    while (!recent.isEmpty()
        && now - recent.element().atNanos() >= settings.steadyFor().toNanos()) {
      NodeId to = recent.remove().to();
      if (recent.stream().noneMatch(one -> one.to().equals(to))) {
        failures.remove(to);
      }
    }
  }

  private void backOff(String group, NodeId target, String why) {
    recent.removeIf(one -> one.to().equals(target)); // several lost groups count as one failure
    int doublings = Math.min(failures.merge(target, 1, Integer::sum), MAX_DOUBLINGS);
    Duration length = settings.steadyFor().multipliedBy(1L << doublings);
    pause(target, length);
    log(
        group,
        "%s %s, so it gets no transfer for %s"
            .formatted(target, why, StatusTexts.duration(length)));
  }

  private void pause(NodeId target, Duration length) {
    pausedUntilNanos.merge(
        target,
        time.monotonicNanos() + length.toNanos(),
        (one, other) -> one - other > 0 ? one : other);
  }

  private synchronized void tick() {
    long now = time.monotonicNanos();
    forgetOldHandovers(now);
    if (mayHaveWork && !isTransferring) {
      pausedUntilNanos.values().removeIf(until -> now - until >= 0);
      mayHaveWork = beginMove(partitions) || beginMove(applicationGroups);
    }
    if (now - surveyedNanos >= settings.steadyFor().toNanos() / 2) {
      surveyedNanos = now;
      mayHaveWork = true;
      pools.stream()
          .flatMap(pool -> pool.members.values().stream())
          .filter(SpreadMember::leads)
          .forEach(member -> member.askForSuccessors(settings.steadyFor(), fit -> {}));
    }
  }

  /** Begins the next transfer for this pool. Returns false if {@link SpreadRule} proposes none. */
  private boolean beginMove(Pool pool) {
    List<SpreadRule.GroupView> groups =
        pool.members.values().stream()
            .flatMap(member -> member.view(id -> !pausedUntilNanos.containsKey(id)).stream())
            .toList();
    Optional<SpreadRule.Move> move =
        pool.members.values().stream()
            .findFirst()
            .flatMap(any -> SpreadRule.decide(any.self(), groups, pool.guessed));
    move.ifPresent(next -> begin(pool, next));
    return move.isPresent();
  }

  /**
   * Begins a transfer. The list of suitable successors may be seconds old, so the target is checked
   * again.
   */
  private void begin(Pool pool, SpreadRule.Move move) {
    SpreadMember member = Objects.requireNonNull(pool.members.get(move.group()));
    NodeId to = move.target().node();
    long deadline = time.monotonicNanos() + TRANSFER_TIMEOUT.toNanos();
    CompletableFuture<TransferOutcome> outcome = new CompletableFuture<>();
    isTransferring = true;
    member.askForSuccessors(
        settings.steadyFor(),
        fit -> {
          if (fit.contains(to)) {
            member.transfer(to, deadline, outcome::complete);
          } else {
            outcome.complete(new TransferOutcome.Refused(to + " is no longer fit to lead"));
          }
        });
    var unused =
        Deadlines.complete(
                system,
                outcome,
                TRANSFER_TIMEOUT,
                () -> new TransferOutcome.Aborted("the member did not answer"))
            .thenAccept(result -> ended(pool, move, result));
  }

  /**
   * Handles a transfer's outcome. Backs off after an aborted transfer, because each attempt delays
   * requests.
   */
  private synchronized void ended(Pool pool, SpreadRule.Move move, TransferOutcome outcome) {
    isTransferring = false;
    NodeId to = move.target().node();
    if (outcome instanceof TransferOutcome.Transferred done && done.leader().equals(to)) {
      recent.add(new Handover(move.group(), to, time.monotonicNanos()));
      if (move.isGuess()) {
        pool.guessed.add(move.target());
      }
      log(move.group(), "handed the leadership to " + to + " to spread the leaders");
    } else if (outcome.mayBeDone()) {
      backOff(move.group(), to, "did not take the leadership (" + outcome + ")");
    } else {
      LOG.debug("{}: no transfer to {} was begun: {}", move.group(), to, outcome);
    }
  }

  private void log(String group, String what) {
    GroupLogs.of(system).log(LOG, Level.INFO, group, group + ": " + what);
  }
}
