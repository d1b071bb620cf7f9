package io.pekkoraft.journal.query;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.OffsetGap;
import io.pekkoraft.journal.protocol.PartitionCondition;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.log.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.query.Offset;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the start offset of a query. The <em>issuer</em> of an offset is the partition that stored
 * the event or state change at that offset. An {@link OffsetGap} is a range of offsets that a
 * restore, a recovery or an import has made invalid. An offset in a gap of its issuer is refused.
 * An offset in a gap of another partition causes only a warning, because the issuer may have kept
 * working while that partition was down.
 */
final class OffsetCheck<T> {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCheck.class);

  private final JournalClients clients;
  private final List<JournalClient> partitions;
  private final PagedQuery<T> query;
  private final QueryStart start;
  private final OffsetGap.Cause ofImport;

  /**
   * @param partitions the partitions that the query reads
   * @param ofImport the kind of gap that invalidates this query's offsets after an import: {@code
   *     IMPORTED_EVENTS} or {@code IMPORTED_STATES}
   */
  OffsetCheck(
      JournalClients clients,
      List<JournalClient> partitions,
      PagedQuery<T> query,
      QueryStart start,
      OffsetGap.Cause ofImport) {
    this.clients = clients;
    this.partitions = partitions;
    this.query = query;
    this.start = start;
    this.ofImport = ofImport;
  }

  /**
   * Returns a query that checks the offset when it first reads from the issuer. This method
   * recognizes the first read of a partition by its consistency, because only that read is
   * linearizable. If the query never reads from the issuer, nothing is checked, so the query never
   * waits for an unrelated partition. The check runs after the read, so that a restore just before
   * the read cannot go unnoticed.
   */
  PagedQuery<T> checkedQuery() {
    return query.withReader((partition, position, end, max, consistency) -> {
      var page = query.reader().read(partition, position, end, max, consistency);
      boolean isFirst = consistency instanceof ReadConsistency.Linearizable;
      boolean isIssuer = isFirst && issuers().contains(partition);
      if (isFirst && !isIssuer && hasSlice() && start.reached() != 0) {
        var unused = page.thenCompose(answer -> warnIfSetBack(partition));
      }
      return isIssuer
          ? page.thenCompose(answer ->
              partition
                  .condition()
                  .thenCompose(it -> check(partition, it))
                  .thenApply(passed -> answer))
          : page;
    });
  }

  private List<JournalClient> issuers() {
    long stamp = start.reached();
    if (stamp == 0) {
      return List.of();
    } else if (!start.seen().isEmpty()) {
      return start.seen().keySet().stream().sorted().map(clients::of).distinct().toList();
    }
    return hasSlice() ? clients.ofSlices(Stamps.slice(stamp), Stamps.slice(stamp)) : partitions;
  }

  /**
   * Returns whether the offset contains the slice of its item. An offset imported from another
   * plug-in has no slice. It needs no check against restores, because a restore cannot lose an
   * imported item.
   */
  private boolean hasSlice() {
    return Stamps.offsetOf(start.reached()) == start.reached();
  }

  private CompletionStage<?> check(JournalClient issuer, JournalPage<PartitionCondition> page) {
    for (OffsetGap gap : gapsOf(page)) {
      boolean concernsQuery =
          gap.cause() == ofImport || (gap.cause() == OffsetGap.Cause.RESTORE && hasSlice());
      if (concernsQuery && gap.contains(Stamps.micros(start.reached()))) {
        return refuseUnlessWithinEvent(refusal(issuer, gap));
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Warns if the offset lies in a gap that a restore or a recovery has left in a partition other
   * than the issuer. The query's consumer may have seen events that this partition has lost. The
   * consumer may also miss an event: a recovery can keep an unconfirmed event that the partition
   * had discarded, and that event can lie before the offset.
   */
  private CompletionStage<?> warnIfSetBack(JournalClient other) {
    long offset = Stamps.micros(start.reached());
    return restoresOf(other)
        .thenAccept(gaps ->
            gaps.stream()
                .filter(gap -> gap.contains(offset))
                .forEach(gap -> warnUnlessIssuedLater(other, gap)));
  }

  /**
   * Warns unless the offset was issued after the restore. Such an offset can lie in the gap,
   * because the gaps of partitions that are restored together end at different times.
   */
  private void warnUnlessIssuedLater(JournalClient other, OffsetGap lost) {
    long offset = Stamps.micros(start.reached());
    var unused =
        restoresOf(issuers().get(0))
            .thenAccept(gaps -> {
              if (gaps.stream().noneMatch(it -> lost.contains(it.upTo()) && it.upTo() < offset)) {
                LOG.warn(
                    "The query of {} continues from an offset that partition {} of the journal"
                        + " had not reached when the partition was restored or recovered. The"
                        + " query may have delivered events that are now lost. It may also skip"
                        + " unconfirmed events that a recovery has kept. Check the read model,"
                        + " or rebuild it.",
                    Printable.of(query.name()),
                    clients.all().indexOf(other));
              }
            });
  }

  private static CompletionStage<List<OffsetGap>> restoresOf(JournalClient partition) {
    return partition
        .condition()
        .thenApply(page ->
            gapsOf(page).stream().filter(it -> it.cause() == OffsetGap.Cause.RESTORE).toList());
  }

  /**
   * Returns the partition's gaps. After a restore, the new gap is not recorded until the partition
   * applies its next command. If there has been no such command yet, this method adds that gap to
   * the result.
   */
  private static List<OffsetGap> gapsOf(JournalPage<PartitionCondition> page) {
    List<OffsetGap> gaps = new ArrayList<>();
    for (PartitionCondition condition : page.items()) {
      gaps.addAll(condition.gaps());
      if (condition.lastEpoch() != 0 && condition.lastEpoch() != page.epoch()) {
        gaps = OffsetGap.withLost(gaps, Stamps.micros(page.last()), Long.MAX_VALUE);
      }
    }
    return gaps;
  }

  private JournalQueryException refusal(JournalClient issuer, OffsetGap gap) {
    if (gap.cause() != OffsetGap.Cause.RESTORE) {
      return QueryFailures.offsetBeforeImport(query.name());
    }
    Offset kept =
        start.seen().isEmpty()
            ? Offset.sequence(Stamps.offsetOf(Stamps.of(gap.after(), clients.lastSliceOf(issuer))))
            : Offset.timestamp(Stamps.timeOf(Stamps.of(gap.after() + 1, 0)));
    return QueryFailures.lostOffset(query.name(), kept);
  }

  /**
   * Throws the refusal, unless the offset lies between the parts of an event that an event adapter
   * has split. Such an offset is the event's {@linkplain Stamps stamp} minus one. So it contains
   * the preceding slice, and the wrong partition may have been taken for its issuer.
   */
  private CompletionStage<?> refuseUnlessWithinEvent(JournalQueryException refusal) {
    long offset = start.reached();
    if (!start.seen().isEmpty() || offset == Long.MAX_VALUE) {
      throw refusal;
    }
    int slice = Stamps.slice(offset + 1);
    return query
        .reader()
        .read(
            clients.ofSlices(slice, slice).get(0),
            offset,
            offset + 1,
            1,
            ReadConsistency.linearizable())
        .thenAccept(next -> {
          if (next.items().isEmpty()) {
            throw refusal;
          }
        });
  }
}
