package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;

/**
 * A client session, which retries each command until its result is known and applies it at most
 * once (thesis 6.3). The group remembers the answer to each command until this client has received
 * it. A session is thread-safe.
 *
 * <pre>{@code
 * RaftSession session = client.session(Duration.ofMinutes(1));
 * session.propose(command, Duration.ofSeconds(30)).thenAccept(System.out::println);
 * session.close(); // the command above is still answered
 * }</pre>
 *
 * <p>The group ends a session that has been silent for its whole time to live. The session sends
 * heartbeats automatically, so it stays open while its client is open and can reach the group. A
 * session also ends when the group's {@linkplain RaftClient#epoch epoch} changes, and when the
 * member that opened it has to rejoin as a new member. A session that has ended never continues
 * under another id.
 */
@StableApi
@DoNotInherit
public interface RaftSession extends AutoCloseable {

  /**
   * Returns the id that state machines see in {@link CommandContext#session}. The id is unique
   * within its epoch. It is 0 until the first command is answered, because that command opens the
   * session.
   */
  long id();

  /**
   * Returns the {@linkplain RaftClient#epoch epoch} that {@link #id} belongs to, or 0 while it is
   * unknown.
   */
  long epoch();

  /**
   * Proposes a command, and retries it within {@code timeout} while there is no leader or its
   * outcome is unknown. Several commands may be pending at once, and they may take effect in any
   * order. If {@code pekko-raft.max-requests} commands are already pending, a further command ends
   * with {@code Overloaded}.
   *
   * @return the same as {@link RaftGroup#propose}. The outcome is {@code Indeterminate} only if the
   *     command was sent and then the timeout passed or the session ended; the command may have
   *     taken effect, but at most once. The outcome is {@code Rejected} if the session had ended
   *     before the command was sent. In that case, propose the command through a new session
   */
  CompletionStage<Outcome> propose(byte[] command, Duration timeout);

  /**
   * Like {@link #propose(byte[], Duration)}, for a caller that needs the actual send time in order
   * to compute the session's expiry time. The command is not copied, so the caller must never
   * change it.
   *
   * @param afterWait runs just before the command is first sent, but only if the command had to
   *     wait in a queue
   */
  @InternalApi
  default CompletionStage<Outcome> propose(byte[] command, Duration timeout, Runnable afterWait) {
    return propose(command, timeout);
  }

  /**
   * Refuses new commands, and ends the session once the pending commands are answered. This method
   * does not block.
   */
  @Override
  void close();

  /**
   * Like {@link #close}, but lets the caller wait until the session has ended.
   *
   * @return a stage that completes with true when the group has ended the session. It completes
   *     with false if no confirmation arrives within one time to live after the last command; the
   *     session then expires by itself
   */
  CompletionStage<Boolean> closeAsync();
}
