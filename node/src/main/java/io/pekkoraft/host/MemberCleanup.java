package io.pekkoraft.host;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.client.ExpiryTimer;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.Refusal;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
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
 * Ends what a member's actor leaves unfinished. While that runs, these are the requests whose
 * deadline has passed. When it has ended, in order or not, or could not be started, this ends its
 * leadership, answers waiting and later requests, and releases its snapshot directory and its share
 * of the {@link Host}.
 */
final class MemberCleanup {
  private static final Logger LOG = LoggerFactory.getLogger(MemberCleanup.class);
  private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(1);

  /** An actor of an earlier start may still have its name. */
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

  /** From the {@link ExpiryTimer}. */
  private record Expire() implements Command, DeadLetterSuppression {}

  private record Watch(ActorRef<NodeCommand> node) implements Command {}

  private record NodeEnded(ActorRef<NodeCommand> node) implements Command {}

  /**
   * @param files from now on in the hands of this
   */
  MemberCleanup(ActorSystem<?> system, RequestQueue requestQueue, SnapshotFiles files) {
    this.system = system;
    this.host = Host.of(system);
    this.requestQueue = requestQueue;
    this.files = files;
    this.logShare = host.logMemory().open();
  }

  /** For the node's actor; it is closed when that has ended. */
  LogMemory.Share logShare() {
    return logShare;
  }

  /** Where the node's actor puts its leadership. */
  AtomicReference<@Nullable Leadership> leadership() {
    return leadership;
  }

  /**
   * Completed, by an actor, when the node's actor is gone with all that it left, and its name is
   * free: the member may be started again. Also when the actor system ends.
   */
  CompletableFuture<Done> ended() {
    return ended;
  }

  /**
   * Begins before the node's actor does, so that none is ever alone.
   *
   * @param nodeName the name that the node's actor will have
   */
  void start(String nodeName) {
    ActorRef<Command> started =
        system.systemActorOf(
            Behaviors.withTimers(this::waiting),
            nodeName + "+cleanup-" + STARTED.incrementAndGet(), // no group's name has a plus
            host.deadlineDispatcher());
    actor = started;
    leaveHost = host.addMember(requestQueue, () -> started.tell(new Expire()));
  }

  /** The node's actor has been started. */
  void watch(ActorRef<NodeCommand> node) {
    Objects.requireNonNull(actor, "started").tell(new Watch(node));
  }

  /** There will be no node's actor: when this returns, nothing is left. */
  void startFailed() {
    cleanUp();
    ActorRef<Command> started = actor;
    if (started != null) {
      Adapter.toClassic(system).stop(Adapter.toClassic(started));
    }
  }

  private Behavior<Command> waiting(TimerScheduler<Command> timers) {
    return Behaviors.setup(
        context ->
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
                      if (!host.hasItsName(nodeEnded.node())) {
                        return Behaviors.stopped();
                      }
                      timers.startSingleTimer(nodeEnded, LOOK_AGAIN_AFTER);
                      return Behaviors.same();
                    })
                .onSignal(
                    PostStop.class,
                    stopped -> {
                      cleanUp();
                      ended.complete(Done.done());
                      return Behaviors.same();
                    })
                .build());
  }

  private Behavior<Command> onExpire() {
    try {
      requestQueue.expire();
    } catch (RuntimeException e) { // this actor must not end before the member's
      LOG.error("overdue requests could not be ended", e);
    }
    return Behaviors.same();
  }

  @SuppressWarnings("deprecation") // to users alone: here it is the member's own leadership
  private void cleanUp() {
    if (!cleanedUp.compareAndSet(false, true)) {
      return; // the directory may have another owner by now
    }
    Leadership last = leadership.getAndSet(null);
    if (last != null) {
      last.end();
    }
    leaveHost.run();
    logShare.close();
    requestQueue.close(Refusal.MEMBER_HAS_STOPPED);
    try {
      files.close();
    } catch (IOException e) {
      LOG.warn("the directory of the snapshots could not be given up", e);
    }
  }
}
