package io.pekkoraft.journal.projection;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.StampedId;
import io.pekkoraft.journal.protocol.Stamps;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.TimestampOffset;
import org.apache.pekko.projection.BySlicesSourceProvider;

/**
 * Makes the partition that stores a projection's offset pass that offset first. A restored
 * partition takes over the time of the others, so its new events then lie after every stored
 * offset. This is needed only if the projection's query does not include the storing partition.
 */
final class SourceClock {
  private final JournalClient source;
  private final JournalClient storing;
  private volatile long epoch;

  private SourceClock(JournalClient source, JournalClient storing) {
    this.source = source;
    this.storing = storing;
  }

  /** All partitions of a query have passed its offsets, so it is enough to follow one of them. */
  static Optional<SourceClock> of(Object provider, JournalClients clients, JournalClient storing) {
    List<JournalClient> sources =
        provider instanceof BySlicesSourceProvider range && isValid(range)
            ? clients.ofSlices(range.minSlice(), range.maxSlice())
            : clients.all();
    return sources.contains(storing)
        ? Optional.empty()
        : Optional.of(new SourceClock(sources.get(0), storing));
  }

  /** The query itself reports a range that is not valid. */
  private static boolean isValid(BySlicesSourceProvider range) {
    return 0 <= range.minSlice()
        && range.minSlice() <= range.maxSlice()
        && range.maxSlice() < Stamps.SLICES;
  }

  CompletionStage<Void> begin() {
    return read(source, ReadConsistency.linearizable()).thenAccept(page -> epoch = page.epoch());
  }

  /** Fails if the source was restored before the storing partition had passed the offset. */
  CompletionStage<Void> pass(Object offset) {
    return read(source, source.seenSoFar())
        .thenCombine(
            read(storing, storing.seenSoFar()),
            (ofSource, own) -> {
              long needed = Math.min(ofSource.last(), highestStampOf(offset));
              return own.last() < needed ? storing.passStamp(needed) : OffsetRecord.NOTHING_TO_DO;
            })
        .thenCompose(passed -> passed)
        .thenCompose(passed -> read(source, source.seenSoFar()))
        .thenAccept(page -> OffsetRecord.requireEpoch(page.epoch(), epoch));
  }

  /** It spares a projection that is behind a command for each offset. */
  private static long highestStampOf(Object offset) {
    if (offset instanceof TimestampOffset time) {
      long micros = TimeUnit.SECONDS.toMicros(time.timestamp().getEpochSecond() + 1);
      return micros < Stamps.LATEST_MICROS ? Stamps.lastOf(micros) : Long.MAX_VALUE;
    }
    return offset instanceof Sequence stamp ? Stamps.passedBy(stamp.value()) : Long.MAX_VALUE;
  }

  private static CompletionStage<JournalPage<StampedId>> read(
      JournalClient partition, ReadConsistency consistency) {
    return partition.persistenceIds(0, 0, 1, consistency);
  }
}
