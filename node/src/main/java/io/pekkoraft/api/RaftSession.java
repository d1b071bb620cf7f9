package io.pekkoraft.api;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * Commands that take effect once (thesis 6.3), though they are asked again until their result is
 * known: the group remembers the answer to each until this client has it. Safe to use from any
 * thread.
 *
 * <p>The group ends a session that it has not heard of for its time to live. It is told by itself
 * that this one is there, as long as the process lives and reaches the group. A session also ends
 * with its {@linkplain RaftClient#epoch epoch}, and when the member that opened it has to come back
 * as a new one. A session that has ended stays so: it never continues under another id.
 */
@DoNotInherit
public interface RaftSession extends AutoCloseable {

  /**
   * By which state machines know it ({@link CommandContext#session}); unique in its epoch. 0 until
   * the first command is answered: that opens the session.
   */
  long id();

  /** The {@linkplain RaftClient#epoch epoch} that {@link #id} belongs to; 0 while it is unknown. */
  default long epoch() {
    return 0;
  }

  /**
   * Proposes a command, and asks again within {@code timeout} when there is no leader, or when
   * nobody can say what became of it. Any number may wait for their answers; they take effect in
   * any order.
   *
   * @return as for {@link RaftGroup#propose}. {@code Indeterminate} only when the time is over, or
   *     when the session is, and the command was tried: it may have taken effect, once at most.
   *     {@code Rejected} if the session was over before that: open another, and propose it there
   */
  CompletionStage<Outcome> propose(byte[] command, Duration timeout);

  /**
   * Takes no more commands, and ends the session when those that wait have their answers. Does not
   * block.
   */
  @Override
  void close();
}
