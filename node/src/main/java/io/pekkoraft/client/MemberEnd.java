package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a client's member has stopped. Such a member says {@code NoLeader} too, but
 * waiting does not help there. All waiting requests share one question. Thread-safe.
 */
final class MemberEnd {
  private static final long ASK_EVERY_NANOS = Duration.ofMillis(250).toNanos();

  private final RaftClient client;
  private final LongSupplier clock;
  private final AtomicLong askedNanos;
  private volatile @Nullable Outcome end;

  MemberEnd(RaftClient client, LongSupplier clock) {
    this.client = client;
    this.clock = clock;
    this.askedNanos = new AtomicLong(clock.getAsLong() - ASK_EVERY_NANOS);
  }

  /**
   * The outcome for requests if the member is known to have ended, or else null. This does not wait
   * for the member's answer, because a busy member is slow to give it.
   */
  @Nullable Outcome ifKnown() {
    long now = clock.getAsLong();
    long asked = askedNanos.get();
    if (now - asked >= ASK_EVERY_NANOS && askedNanos.compareAndSet(asked, now)) {
      end = null; // a member that has failed may have returned since
      var unused = client.whenReady(Duration.ZERO).whenComplete((ready, thrown) -> note(thrown));
    }
    return end;
  }

  private void note(@Nullable Throwable thrown) {
    Throwable why = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    if (why instanceof IllegalStateException) {
      end = new Outcome.MemberFailed(String.valueOf(why.getMessage()));
    }
  }
}
