package io.pekkoraft.session;

import io.pekkoraft.coordination.SessionId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.annotation.InternalApi;

/**
 * This process's session with the leader of the coordination group. It tracks which names the
 * process holds, and whether it may act under them now. A name identifies a singleton or a lease.
 * Most applications should use {@code RaftSingleton} or {@code RaftLease}, which are built on this
 * interface. This session is unrelated to {@link io.pekkoraft.api.RaftSession}, which deduplicates
 * commands.
 *
 * <p>Each actor system has one session for as long as it runs. The session is thread-safe, and no
 * method blocks. Callbacks are called one at a time, in the order of the events, so a callback that
 * blocks delays the later ones. Such a callback does not delay singletons, the renewal of leases,
 * or the completion stages that these methods return.
 */
@InternalApi
public interface Session {

  SessionId id();

  /**
   * Returns true if this process is certainly the only one that may act under the name at this
   * instant: the name was granted with this token, and the lease has not expired. Call it just
   * before each action. It only reads memory and the clock.
   */
  boolean holds(String name, long token);

  /**
   * Returns a human-readable reason why the session cannot hold any name now, or an empty string if
   * it can.
   */
  String reason();

  // --- names that the leader assigns to one of the processes that offer to host them

  /**
   * Offers to host the name until {@link #withdraw} is called. The leader assigns the name to one
   * of the processes that offer it. A second offer of the same name is refused.
   */
  void offer(String name, Offer offer);

  /** Withdraws the offer. If this process holds the name, {@link Offer#handOver} is called next. */
  void withdraw(String name);

  /**
   * The callbacks for an offered name. If {@code assigned}, {@code resumed} or {@code handOver}
   * throws, the offer is withdrawn and the name is released, so that another process can host it.
   */
  interface Offer {
    /**
     * The name is now assigned to this process, which may act while {@link Session#holds} returns
     * true.
     */
    void assigned(long token);

    /**
     * The name is to move to another process. Stop the instance that runs under the name, and call
     * {@link Session#released} when it has stopped.
     */
    void handOver(long token);

    /**
     * This process no longer has the name. Stop the instance at once; there is nothing to release.
     */
    void lost(long token);

    /**
     * The lease has expired, but the name is still assigned to this process. Pause the instance.
     * This call is only a hint: {@link Session#holds} decides whether the instance may act.
     */
    void lapsed(long token);

    /** The lease is valid again, so the instance may continue. */
    void resumed(long token);
  }

  /**
   * Reports that the instance of an assigned name has started and can be reached at {@code
   * actorPath}.
   */
  void acting(String name, long token, String actorPath);

  /** Reports that the instance of a name has stopped and will not act again. */
  void released(String name, long token);

  // --- locating instances

  /** The location of an instance: its token and its actor path, including the address. */
  record Location(long token, String actorPath) {}

  /**
   * Reports the location of the name's instance to {@code watcher}, now and after each change. The
   * value is empty while no instance is known to be active.
   *
   * @return an action that cancels the watch
   */
  Runnable watch(String name, Consumer<Optional<Location>> watcher);

  // --- leases that an owner asks for

  /**
   * Tries to acquire a lease. If the same owner already holds it in this session, it is granted
   * again.
   *
   * @param owner a name for the requester, which is shown to others whose requests are refused
   * @param timeToLive how long this process keeps the lease after the leader last heard from it
   * @param lost called at most once, when a granted lease is certainly lost
   * @return a stage that completes within the timeout, and never completes exceptionally
   */
  CompletionStage<Acquired> acquire(
      String name, String owner, Duration timeToLive, Duration timeout, Consumer<String> lost);

  /** The result of {@link #acquire}. */
  sealed interface Acquired {
    /** The lease was granted with this fencing token. */
    record Granted(long token) implements Acquired {}

    /** The lease was certainly not granted, because another owner holds it. */
    record HeldBy(String owner) implements Acquired {}

    /**
     * No answer arrived in time. The lease may still be granted later; release it to be sure that
     * it is not held.
     */
    record Unknown(String reason) implements Acquired {}
  }

  /**
   * Releases a lease, including one whose acquisition had an unknown result.
   *
   * @return a stage that completes with true once this owner certainly does not hold the lease in
   *     this session, or with false if that is still unknown at the timeout
   */
  CompletionStage<Boolean> release(String name, String owner, Duration timeout);

  // --- shutdown

  /**
   * Hands over all assigned names and accepts no new ones. Leases are kept until they are released.
   *
   * @return a stage that completes when this process holds no assigned name, or when the timeout
   *     has passed
   */
  CompletionStage<Void> leave(Duration timeout);
}
