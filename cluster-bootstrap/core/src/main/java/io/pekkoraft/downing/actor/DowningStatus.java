package io.pekkoraft.downing.actor;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.downing.NodeAgent.State;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/**
 * Follows the state of this node's lease, as {@link AgentActor} reports it. Other threads read the
 * state here, and each change goes to the {@link DowningLog}. Thread-safe.
 */
public final class DowningStatus implements Extension {
  private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long LONG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(25);

  private static final ExtensionId<DowningStatus> ID =
      new ExtensionId<>() {
        @Override
        public DowningStatus createExtension(ActorSystem<?> system) {
          return new DowningStatus(DowningLog.of(system));
        }
      };

  private final DowningLog log;
  private @Nullable State state;
  private String reason = "";

  /** The reason why some entities or a singleton cannot start on this node, if there is one. */
  private @Nullable String refusal;

  private long loggedNanos;
  private long changedNanos;
  private boolean isPausedLong;
  private long pauses;
  private long stops;

  private DowningStatus(DowningLog log) {
    this.log = log;
  }

  public static DowningStatus of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  synchronized void update(State next, String why, long nowNanos) {
    State before = state;
    boolean isNews = next != before || (next == State.WAITING && !why.equals(reason));
    changedNanos = next == before ? changedNanos : nowNanos;
    isPausedLong = next == State.PAUSED && nowNanos - changedNanos >= LONG_PAUSE_NANOS;
    state = next;
    reason = why;
    boolean isFault = next != State.RUNNING && next != State.ENDED;
    if (isNews) {
      pauses += before == State.RUNNING && isFault ? 1 : 0;
      stops += next == State.STOPPED ? 1 : 0;
      loggedNanos = nowNanos;
      log.note(describe(), isFault && next != State.WAITING);
    } else if (isFault && nowNanos - loggedNanos >= REMINDER_NANOS) {
      loggedNanos = nowNanos;
      log.remind(describe());
    }
  }

  /** Keeps the node unready from now on, because only a change of its code helps. */
  synchronized void onRefusal(String why) {
    if (refusal == null) {
      refusal = why;
      log.note(why, true);
    }
  }

  /** Null in a process that holds no node lease. */
  public synchronized @Nullable State state() {
    return state;
  }

  /** The state with its reason, or empty in a process that holds no node lease. */
  public synchronized String describe() {
    if (state == null) {
      return "";
    }
    return "this Cluster node "
        + switch (state) {
          case RUNNING -> "holds its lease, and runs entities and singletons";
          case WAITING -> "runs no entities or singletons because " + reason;
          case PAUSED -> "has paused its entities and singletons because " + reason;
          case STOPPED -> "has stopped its entities and singletons because " + reason;
          case ENDED -> "stops its entities and singletons for good because " + reason;
        };
  }

  /**
   * Returns the node's health. The node still counts as ready during a short pause, because an
   * election can pause all nodes for a moment.
   */
  public synchronized RaftHealth health() {
    if (refusal != null && state != State.ENDED) {
      return new RaftHealth(true, false, refusal);
    }
    return state == null || state == State.RUNNING || (state == State.PAUSED && !isPausedLong)
        ? RaftHealth.GOOD
        : new RaftHealth(state != State.ENDED, false, describe());
  }

  public synchronized long pauses() {
    return pauses;
  }

  public synchronized long stops() {
    return stops;
  }
}
