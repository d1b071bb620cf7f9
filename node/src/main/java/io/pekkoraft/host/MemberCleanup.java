package io.pekkoraft.host;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.client.ExpiryTimer;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.time.Termination;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires a member's overdue requests, and cleans up when the member's actor stops or fails to
 * start. The cleanup ends the leadership, answers pending and future requests, and releases the
 * snapshot directory and the member's share of the {@link Host}.
 */
final class MemberCleanup {
  private static final Logger LOG = LoggerFactory.getLogger(MemberCleanup.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  /** Makes actor names unique, because the cleanup actor of an earlier start may still exist. */
  private static final AtomicLong STARTED = new AtomicLong();

  private final ActorSystem<?> system;
  private final Host host;
  private final RequestQueue requestQueue;
  private final SnapshotFiles files;
  private final LogMemory.Share logShare;
  private final AtomicReference<@Nullable Leadership> leadership = new AtomicReference<>();
  private final AtomicBoolean cleanedUp = new AtomicBoolean();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private volatile Runnable leaveHost = () -> {};
  private volatile @Nullable ActorRef<Command> actor;

  private sealed interface Command {}

  /** Sent by the {@link ExpiryTimer}. */
  private record Expire() implements Command, DeadLetterSuppression {}

  private record Watch(ActorRef<NodeCommand> node) implements Command {}

  private record NodeEnded(ActorRef<NodeCommand> node) implements Command {}

  /**
   * @param files the snapshot files, which this object takes over and closes
   */
  MemberCleanup(ActorSystem<?> system, RequestQueue requestQueue, SnapshotFiles files) {
    this.system = system;
    this.host = Host.of(system);
    this.requestQueue = requestQueue;
    this.files = files;
    this.logShare = host.logMemory().open();
  }

  /** Returns the member's share of the log memory, which the cleanup closes. */
  LogMemory.Share logShare() {
    return logShare;
  }

  /** Returns the reference in which the member's actor publishes its leadership. */
  AtomicReference<@Nullable Leadership> leadership() {
    return leadership;
  }

  /**
   * Returns a future that completes when the cleanup is done and the name of the member's actor is
   * free, so that the member can be restarted. The future is completed on the cleanup actor's
   * thread. It also completes when the actor system terminates.
   */
  CompletableFuture<Done> ended() {
    return ended;
  }

  /**
   * Starts the cleanup actor. Call this first, so that the member's actor never runs without a
   * cleanup actor.
   *
   * @param nodeName the name that the member's actor will have
   */
  void start(String nodeName) {
    Runnable end =
        Termination.atLatest(
            system,
            () -> {
              cleanUp();
              ended.complete(Done.done());
            });
    ActorRef<Command> started =
        system.systemActorOf(
            Behaviors.<Command>withTimers(timers -> waiting(timers, end)),
            nodeName
                + "+cleanup-"
                + STARTED.incrementAndGet(), // '+' avoids clashes with group names
            host.deadlineDispatcher());
    actor = started;
    leaveHost = host.addMember(requestQueue, () -> started.tell(new Expire()));
  }

  /** Watches the member's actor once it has been started. */
  void watch(ActorRef<NodeCommand> node) {
    Objects.requireNonNull(actor, "started").tell(new Watch(node));
  }

  /** Cleans up synchronously if the member's actor could not be started. */
  void startFailed() {
    cleanUp();
    ActorRef<Command> started = actor;
    if (started != null) {
      Adapter.toClassic(system).stop(Adapter.toClassic(started));
    }
  }

  private Behavior<Command> waiting(TimerScheduler<Command> timers, Runnable end) {
    return Behaviors.setup(context ->
        Behaviors.receive(Command.class)
            .onMessage(Expire.class, expire -> onExpire())
            .onMessage(
                Watch.class,
                watch -> {
                  context.watchWith(watch.node(), new NodeEnded(watch.node()));
                  return Behaviors.same();
                })
            .onMessage(
                NodeEnded.class,
                nodeEnded -> {
                  if (!host.isNameTaken(nodeEnded.node())) {
                    return Behaviors.stopped();
                  }
                  timers.startSingleTimer(nodeEnded, POLL_INTERVAL);
                  return Behaviors.same();
                })
            .onSignal(
                PostStop.class,
                stopped -> {
                  end.run();
                  return Behaviors.same();
                })
            .build());
  }

  private Behavior<Command> onExpire() {
    try {
      requestQueue.expire();
    } catch (RuntimeException e) { // this actor must outlive the member's actor
      LOG.error("overdue requests could not be ended", e);
    }
    return Behaviors.same();
  }

  @SuppressWarnings("deprecation") // Leadership.end is deprecated only for applications
  private void cleanUp() {
    if (!cleanedUp.compareAndSet(false, true)) {
      return; // already cleaned up; the snapshot directory may have a new owner by now
    }
    Leadership last = leadership.getAndSet(null);
    if (last != null) {
      last.end();
    }
    leaveHost.run();
    logShare.close();
    requestQueue.close(Refusals.MEMBER_HAS_STOPPED);
    try {
      files.close();
    } catch (IOException e) {
      LOG.warn("the snapshot directory could not be released", e);
    }
  }
}
