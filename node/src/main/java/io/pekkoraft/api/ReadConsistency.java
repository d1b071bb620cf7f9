package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.time.Duration;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * Specifies which writes a read must see. You choose it for each call of {@link RaftClient#read};
 * if in doubt, use {@link #linearizable}. No kind of read needs a log entry or a disk flush.
 *
 * <p>Create values with the static methods.
 */
@StableApi
@DoNotInherit
public sealed interface ReadConsistency {

  /**
   * The read sees every write that any member confirmed before the read began (thesis 6.4). A
   * majority has to confirm that the leader is still the leader. That costs one round trip, which
   * concurrent reads share, and a second round trip if the member is not the leader.
   */
  static ReadConsistency linearizable() {
    return new Linearizable();
  }

  /**
   * The read sees the same as with {@link #linearizable}, but the leader answers at once while its
   * lease proves that there is no other leader (thesis 6.4.1). This is correct only if the rates of
   * all clocks stay within {@code pekko-raft.clock-drift-bound}.
   */
  static ReadConsistency lease() {
    return new Lease();
  }

  /**
   * The read sees every write that any member confirmed at least {@code age} before the read began.
   * The member answers from its own state, even without a leader, while it can prove that the state
   * is recent enough. Otherwise the read works like {@link #linearizable}.
   *
   * @throws IllegalArgumentException if {@code age} is negative
   */
  static ReadConsistency atMost(Duration age) {
    return new AtMost(age);
  }

  /**
   * The read sees whatever this member has applied, however old that is. Until the member restarts,
   * it never sees less than an earlier read at the same member.
   */
  static ReadConsistency local() {
    return new Local();
  }

  /**
   * The read sees the log at least up to {@code index}, and waits until this member has applied
   * that entry. To see your own write, pass its index. To see at least what an earlier read saw,
   * pass that read's index, even if another member answered it.
   *
   * @throws IllegalArgumentException if {@code index} is negative
   */
  static ReadConsistency notBefore(long index) {
    return new NotBefore(index);
  }

  /** The value that {@link #linearizable} returns. */
  record Linearizable() implements ReadConsistency {}

  /** The value that {@link #lease} returns. */
  record Lease() implements ReadConsistency {}

  /** The value that {@link #atMost} returns. */
  record AtMost(Duration age) implements ReadConsistency {
    public AtMost {
      if (age.isNegative()) {
        throw new IllegalArgumentException("the age must not be negative: " + age);
      }
    }
  }

  /** The value that {@link #local} returns. */
  record Local() implements ReadConsistency {}

  /** The value that {@link #notBefore} returns. */
  record NotBefore(long index) implements ReadConsistency {
    public NotBefore {
      if (index < 0) {
        throw new IllegalArgumentException("the index must not be negative: " + index);
      }
    }
  }
}
