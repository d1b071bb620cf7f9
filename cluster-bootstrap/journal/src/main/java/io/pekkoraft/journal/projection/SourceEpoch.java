package io.pekkoraft.journal.projection;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.Stamps;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.projection.BySlicesSourceProvider;

/**
 * Keeps a projection from storing an offset after a partition that it reads was restored. With
 * version 1 of the journal's state machine, new events in the restored partition could get offsets
 * below the stored offset, and the projection would skip them. {@link OffsetRecord} already detects
 * a restore of the partition that stores the offset. Watching one source partition is enough (see
 * {@link #of}), so this class is needed only if the projection reads no events from the partition
 * that stores its offset.
 */
final class SourceEpoch {
  private final JournalClient source;
  private volatile long epoch;

  private SourceEpoch(JournalClient source) {
    this.source = source;
  }

  /**
   * Returns a {@code SourceEpoch} if the projection needs one. It watches only one of the
   * partitions that the projection reads. That is enough, because an offset is a time, and a query
   * emits it only after the clocks of all its partitions have passed that time. Unless the watched
   * partition is restored, its clock therefore stays ahead of the stored offset.
   */
  static Optional<SourceEpoch> of(Object provider, JournalClients clients, JournalClient storing) {
    List<JournalClient> sources =
        provider instanceof BySlicesSourceProvider range && isValid(range)
            ? clients.ofSlices(range.minSlice(), range.maxSlice())
            : clients.all();
    return sources.contains(storing)
        ? Optional.empty()
        : Optional.of(new SourceEpoch(sources.get(0)));
  }

  /**
   * Checks the slice range. An invalid range causes no error here, because the query reports it.
   */
  private static boolean isValid(BySlicesSourceProvider range) {
    return 0 <= range.minSlice()
        && range.minSlice() <= range.maxSlice()
        && range.maxSlice() < Stamps.SLICES;
  }

  CompletionStage<Void> begin() {
    return read(ReadConsistency.linearizable()).thenAccept(present -> epoch = present);
  }

  CompletionStage<Void> requireSame() {
    return read(source.seenSoFar())
        .thenAccept(present -> OffsetRecord.requireEpoch(present, epoch));
  }

  private CompletionStage<Long> read(ReadConsistency consistency) {
    return source.persistenceIds(0, 0, 1, consistency).thenApply(JournalPage::epoch);
  }
}
