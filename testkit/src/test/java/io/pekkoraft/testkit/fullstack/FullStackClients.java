package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import io.pekkoraft.testkit.keyvalue.KeyValueBytes;
import io.pekkoraft.testkit.keyvalue.KeyValueClients;
import io.pekkoraft.testkit.keyvalue.KeyValueClients.ReplyHandler;
import io.pekkoraft.testkit.linearizability.KeyValueRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Connects key-value clients to a full-stack group. If the process that took a request ends or is
 * paused before it replies, the outcome counts as indeterminate. Any other request must be answered
 * by its deadline (liveness property L5).
 */
final class FullStackClients implements KeyValueClients.Group<String> {
  private static final int MAX_PADDING = 300;

  /**
   * The factor by which a reply may exceed its timeout, because clocks may be slow and deadlines
   * are checked only periodically.
   */
  private static final double TOLERANCE = 1.1;

  private static final long TOLERANCE_NANOS = 100_000_000;

  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(10);

  private final FullStackCluster cluster;
  private final VirtualWorld world;
  private final SplittableRandom random;
  private final @Nullable SplittableRandom reads;
  private final boolean bySession;
  private final Map<String, Session> sessions = new HashMap<>();
  private long number;

  /** A session, and the process that opened it. */
  private record Session(@Nullable MachineBoot boot, RaftSession session) {}

  /**
   * @param reads chooses the consistency of each read; null if reads go through the log
   * @param bySession whether commands use sessions, which retry and deduplicate them
   */
  FullStackClients(
      FullStackCluster cluster,
      SplittableRandom random,
      @Nullable SplittableRandom reads,
      boolean bySession) {
    this.reads = reads;
    this.bySession = bySession;
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = random;
  }

  @Override
  public List<String> members() {
    return cluster.names();
  }

  @Override
  public boolean isRunning(String member) {
    return cluster.isRunning(member);
  }

  @Override
  public void schedule(long nanos, Runnable what) {
    world.schedule(nanos, what);
  }

  @Override
  public void ask(String member, KeyValueRequest request, Duration timeout, ReplyHandler callback) {
    if (!isRunning(member)) {
      schedule(0, () -> callback.onOutcome(new Outcome.NoLeader("nobody is there"), null));
      return;
    }
    CompletableFuture<Outcome> answer =
        (reads != null && request instanceof KeyValueRequest.Get
                ? read(member, request, timeout, reads)
                : propose(member, request, timeout))
            .toCompletableFuture();
    PendingRequest waiting = new PendingRequest(cluster.machine(member), callback);
    CompletableFuture<Void> unused =
        answer.thenAccept(outcome -> schedule(0, () -> waiting.onOutcome(outcome)));
    schedule((long) (timeout.toNanos() * TOLERANCE) + TOLERANCE_NANOS, waiting::deadlineIsOver);
  }

  private CompletionStage<Outcome> propose(
      String member, KeyValueRequest request, Duration timeout) {
    byte[] command =
        NumberedCommands.command(++number, random.nextInt(MAX_PADDING), KeyValueBytes.of(request));
    return bySession
        ? session(member).propose(command, timeout).thenApply(outcome -> heard(member, outcome))
        : cluster.group(member).propose(command, timeout);
  }

  private RaftSession session(String member) {
    MachineBoot boot = cluster.machine(member).boot();
    Session present = sessions.get(member);
    if (present == null || present.boot() != boot) {
      present = new Session(boot, cluster.group(member).session(TIME_TO_LIVE));
      sessions.put(member, present);
    }
    return present.session();
  }

  private Outcome heard(String member, Outcome outcome) {
    if (outcome instanceof Outcome.Rejected) {
      sessions.remove(member); // the session has ended
    }
    return outcome;
  }

  private CompletionStage<Outcome> read(
      String member, KeyValueRequest request, Duration timeout, SplittableRandom chance) {
    ReadConsistency consistency =
        chance.nextBoolean() ? ReadConsistency.lease() : ReadConsistency.linearizable();
    return cluster
        .group(member)
        .read(KeyValueBytes.of(request), consistency, timeout)
        .thenApply(outcome ->
            outcome instanceof ReadOutcome.Answered answered
                ? new Outcome.Committed(answered.index(), answered.answer())
                : ((ReadOutcome.Refused) outcome).why());
  }

  private final class PendingRequest {
    private final Machine machine;
    private final @Nullable MachineBoot boot;
    private final ReplyHandler callback;
    private final long askedNanos = world.nowNanos();
    private boolean answered;

    PendingRequest(Machine machine, ReplyHandler callback) {
      this.machine = machine;
      this.boot = machine.boot();
      this.callback = callback;
    }

    void onOutcome(Outcome outcome) {
      if (!answered) {
        answered = true;
        callback.onOutcome(
            outcome,
            outcome instanceof Outcome.Committed committed
                ? KeyValueBytes.reply(committed.result())
                : null);
      }
    }

    void deadlineIsOver() {
      if (answered) {
        return;
      }
      if (machine.boot() != boot) {
        onOutcome(new Outcome.Indeterminate("its process has ended"));
      } else if (machine.isPaused() || machine.resumedNanos() >= askedNanos) {
        onOutcome(new Outcome.Indeterminate("its process was paused"));
      } else {
        world.violation(
            "L5 no client waits beyond its deadline",
            machine.name() + ", asked at " + askedNanos / 1e6 + " ms");
      }
    }
  }
}
