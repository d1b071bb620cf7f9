package io.pekkoraft.host;

import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.GroupEvent.LeaderChanged;
import io.pekkoraft.api.GroupEvent.LeadershipGranted;
import io.pekkoraft.api.GroupEvent.LeadershipRevoked;
import io.pekkoraft.api.GroupEvent.MemberFailed;
import io.pekkoraft.api.GroupEvent.MembersChanged;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a member's events to the application's listeners. Each listener has its own queue and
 * receives the events in order, so a slow listener delays neither the member nor other listeners.
 * Thread-safe.
 */
public final class Listeners implements NodeObserver {
  private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);
  private static final String DISPATCHER = "pekko-raft.listener-dispatcher";

  /** A listener with more pending events than this is removed. */
  static final int MOST_WAITING = 10_000;

  private final Executor executor;
  private final List<Subscription> all = new ArrayList<>();
  private LeaderChanged leader = new LeaderChanged(null, 0);
  private @Nullable LeadershipGranted granted;
  private @Nullable MembersChanged members;
  private @Nullable MemberFailed failed;
  private boolean isClosed;
  private volatile long leaderTerm;

  /**
   * @param executor runs the listeners, which may block
   */
  public Listeners(Executor executor) {
    this.executor = executor;
  }

  /** Creates an empty set of listeners for one member. The set survives restarts of the member. */
  public static Listeners in(ActorSystem<?> system) {
    return new Listeners(system.dispatchers().lookup(DispatcherSelector.fromConfig(DISPATCHER)));
  }

  /**
   * Implements {@link io.pekkoraft.api.RaftGroup#subscribe}.
   *
   * @return an action that removes the listener
   */
  public synchronized Runnable add(Consumer<? super GroupEvent> listener) {
    return add(new Subscription(Objects.requireNonNull(listener, "listener"), executor, () -> {}));
  }

  /**
   * Adds an internal listener, which runs on the member's own threads and must not block.
   *
   * @param onClose called after the last event, or at once if the member has stopped already
   * @return an action that removes the listener
   */
  synchronized Runnable attach(Consumer<? super GroupEvent> listener, Runnable onClose) {
    Runnable detach = add(new Subscription(listener, Runnable::run, onClose));
    if (isClosed) {
      onClose.run();
    }
    return detach;
  }

  /** Called when the member has stopped and will not be restarted. */
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      ended();
      List.copyOf(all).forEach(subscription -> subscription.onClose.run());
    }
  }

  synchronized int size() {
    return all.size();
  }

  private Runnable add(Subscription added) {
    all.add(added);
    if (members != null) {
      added.tell(members);
    }
    if (leader.leader() != null) {
      added.tell(leader);
    }
    if (granted != null) {
      added.tell(granted);
    }
    if (failed != null) {
      added.tell(failed);
    }
    return () -> remove(added);
  }

  private synchronized void remove(Subscription subscription) {
    subscription.waiting.clear();
    all.remove(subscription);
  }

  private void tell(GroupEvent event) {
    List.copyOf(all).forEach(subscription -> subscription.tell(event));
  }

  private synchronized @Nullable GroupEvent next(Subscription subscription) {
    GroupEvent next = subscription.waiting.poll();
    subscription.isRunning = next != null;
    return next;
  }

  /** A listener and its pending events. Guarded by the lock of the enclosing instance. */
  private final class Subscription implements Runnable {
    final Consumer<? super GroupEvent> listener;
    final Deque<GroupEvent> waiting = new ArrayDeque<>();
    final Executor caller;
    final Runnable onClose;
    boolean isRunning;

    Subscription(Consumer<? super GroupEvent> listener, Executor caller, Runnable onClose) {
      this.listener = listener;
      this.caller = caller;
      this.onClose = onClose;
    }

    void tell(GroupEvent event) {
      waiting.add(event);
      if (waiting.size() > MOST_WAITING) {
        LOG.error("listener {} was removed because it is {} events behind", listener, MOST_WAITING);
        remove(this);
      } else if (!isRunning) {
        try {
          isRunning = true;
          caller.execute(this);
        } catch (RejectedExecutionException ended) {
          LOG.debug("the actor system terminated before {} was notified", listener, ended);
        }
      }
    }

    @Override
    public void run() {
      for (GroupEvent event = next(this); event != null; event = next(this)) {
        try {
          listener.accept(event);
        } catch (Throwable e) {
          UserCode.rethrowIfFatal(e);
          LOG.error("a listener threw while handling {}", event, e);
          ApplicationErrors.report("a listener of a group threw", e);
        }
      }
    }
  }

  // --- Events from the member

  @Override
  public synchronized void leading(@Nullable Leadership leadership) {
    LeadershipGranted before = granted;
    granted = leadership == null ? null : new LeadershipGranted(leadership);
    if (before != null) {
      tell(new LeadershipRevoked(before.leadership().term()));
    }
    if (granted != null) {
      tell(granted);
    }
  }

  @Override
  public synchronized void leaderKnown(NodeId known, long term) {
    failed = null;
    updateLeader(known, term);
  }

  /** Called when the member has stopped. Revokes its leadership and clears the known leader. */
  public synchronized void ended() {
    leading(null);
    updateLeader(null, leader.term());
  }

  /**
   * Forgets who the leader is when this member's role changes. There are two exceptions. The first
   * is that this member has become the leader. The second is that it has become a follower from a
   * role other than leader, and has seen no newer term than the known leader's.
   */
  @Override
  public synchronized void roleChanged(Role from, Role to, long term, String reason) {
    if (to != Role.LEADER && (to != Role.FOLLOWER || from == Role.LEADER || term > leader.term())) {
      updateLeader(null, term);
    }
  }

  /** Returns the term of the last leader that this member has known, or 0. */
  long leaderTerm() {
    return leaderTerm;
  }

  private void updateLeader(@Nullable NodeId known, long term) {
    if (known != null) {
      leaderTerm = term;
    }
    boolean hasChanged =
        !Objects.equals(known, leader.leader()) || (known != null && term != leader.term());
    if (hasChanged) {
      leader = new LeaderChanged(known, term);
      tell(leader);
    }
  }

  @Override
  public synchronized void membersChanged(Configuration now) {
    if (members == null || !members.members().equals(now)) {
      members = new MembersChanged(now);
      tell(members);
    }
  }

  @Override
  public void failed(String reason, Throwable cause) {
    failed(reason);
  }

  /** Reports that the member has failed or could not start. */
  public synchronized void failed(String reason) {
    if (failed == null) {
      failed = new MemberFailed(reason);
      tell(failed);
    }
  }
}
