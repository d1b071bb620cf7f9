package io.pekkoraft.product;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.product.JournalHistory.Stored;
import java.util.Optional;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * A query offset from an earlier {@link Era}. The journal must reject the offset if and only if the
 * event at that offset was lost when the journal was replaced.
 */
record FormerOffset(Run run, int era, Offset offset, Stored origin) {

  /**
   * @param query a query that starts from this offset
   */
  void tryAt(AppProcess process, Source<?, ?> query) {
    int asked = run.journal.era();
    process.then(
        query
            .runWith(Sink.headOption(), process.system)
            .handleAsync((first, failure) -> Optional.ofNullable(failure), Runnable::run),
        failure -> {
          if (failure.isEmpty()) {
            judge(process, asked, false);
          } else if (Completions.cause(failure.get()) instanceof JournalQueryException refusal
              && refusal.lastKeptOffset().isPresent()) {
            judge(process, asked, true);
          }
        });
  }

  /**
   * Checks the journal's answer to the query, as soon as a recovery of the entity has shown whether
   * the event was kept.
   */
  private void judge(AppProcess process, int asked, boolean isRefused) {
    JournalHistory history = run.journal;
    if (asked != history.era()) {
      return;
    }
    if (!history.isRecovered(origin.id())) {
      process.after(500, () -> judge(process, asked, isRefused));
      return;
    }
    String what = "%s of %s, from era %d, at %s".formatted(offset, origin, era, process.node);
    if (history.stored(origin.id()).includes(origin.event())) {
      run.require(!isRefused, Invariant.KEPT_OFFSETS_STAY, () -> what + " is refused");
      run.story.reached(Situation.KEPT_OFFSET_ACCEPTED);
    } else if (history.knowsLossesSince(era)) {
      run.require(isRefused, Invariant.LOST_OFFSETS_FAIL, () -> what + " is accepted");
      run.story.reached(Situation.LOST_OFFSET_REFUSED);
    }
  }
}
