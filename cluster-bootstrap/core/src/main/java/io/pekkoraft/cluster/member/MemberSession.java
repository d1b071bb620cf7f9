package io.pekkoraft.cluster.member;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.client.EpochBinding;
import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A session that opens lazily, because the group may not be formed yet. Once it is open, it ends
 * when the member's actors stop. It is never reopened, because the caller would not notice that the
 * first session had ended.
 */
final class MemberSession implements RaftSession {

  private final MemberRequests member;
  private final Duration timeToLive;
  private final EpochBinding ofView;

  private @Nullable RaftGroup openedIn;
  private @Nullable RaftSession session;
  private boolean closed;

  MemberSession(MemberRequests member, Duration timeToLive, EpochBinding ofView) {
    if (timeToLive.isNegative() || timeToLive.isZero()) {
      throw new IllegalArgumentException(
          "a session's time to live must be positive, not " + timeToLive);
    }
    this.member = member;
    this.timeToLive = timeToLive;
    this.ofView = ofView;
  }

  @Override
  public synchronized long id() {
    return session == null ? 0 : session.id();
  }

  @Override
  public synchronized long epoch() {
    return session == null ? 0 : session.epoch();
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    return propose(command.clone(), timeout, () -> {});
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout, Runnable afterWait) {
    Objects.requireNonNull(command, "command");
    Objects.requireNonNull(timeout, "timeout");
    RaftSession present;
    synchronized (this) {
      RaftGroup running = member.running();
      if (closed) {
        return refused(Refusals.SESSION_CLOSED);
      }
      if (running != openedIn && id() != 0) {
        return refused(
            Refusals.sessionEnded(
                "session " + id() + " is over: the member that opened it has ended"));
      }
      if (running == null) {
        return refused(member.withoutGroup());
      }
      if (!ofView.admits(running.epoch())) {
        return refused(Refusals.otherEpoch(running.epoch()));
      }
      if (session == null || running != openedIn) {
        openedIn = running;
        session = running.session(timeToLive);
      }
      present = session;
    }
    return present.propose(command, timeout, afterWait);
  }

  private static CompletionStage<Outcome> refused(Outcome why) {
    return CompletableFuture.completedFuture(why);
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (session != null) {
      session.close();
    }
  }

  @Override
  public synchronized CompletionStage<Boolean> closeAsync() {
    closed = true;
    return session == null ? CompletableFuture.completedFuture(true) : session.closeAsync();
  }
}
