package io.pekkoraft.journal.client;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.SnapshotHeader;
import java.io.ByteArrayOutputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Reads one snapshot of an entity, part by part. If the snapshot is deleted or replaced meanwhile,
 * the search starts again.
 */
final class SnapshotLoad {
  private record Found(SnapshotHeader header, ByteArrayOutputStream content) {
    static Found read(FieldInput in) {
      Found found = new Found(SnapshotHeader.read(in), new ByteArrayOutputStream());
      found.content.writeBytes(in.getBytes());
      return found;
    }
  }

  private final GroupLink link;
  private final PageReader reader;
  private final String id;
  private final SnapshotCriteria criteria;
  private final CompletableFuture<Optional<FoundSnapshot>> result = new CompletableFuture<>();
  private final long deadline;

  SnapshotLoad(GroupLink link, PageReader reader, String id, SnapshotCriteria criteria) {
    this.link = link;
    this.reader = reader;
    this.id = id;
    this.criteria = criteria;
    this.deadline = link.newDeadline();
  }

  CompletionStage<Optional<FoundSnapshot>> start() {
    search(criteria);
    return result;
  }

  private void search(SnapshotCriteria rest) {
    then(
        reader.read(
            () -> new PageQuery.SnapshotOf(id, rest), ReadConsistency.linearizable(), Found::read),
        page -> {
          if (!page.items().isEmpty()) {
            fetch(page, 1);
          } else if (page.atEnd()) {
            result.complete(Optional.empty());
          } else {
            search(rest.withMaxSequenceNr(page.next()));
          }
        });
  }

  private void fetch(JournalPage<Found> first, int part) {
    Found found = first.items().get(0);
    SnapshotHeader header = found.header;
    if (part == header.parts()) {
      byte[] content = found.content.toByteArray();
      EntitySnapshot snapshot = EntitySnapshot.of(header.sequenceNr(), header.timestamp(), content);
      result.complete(Optional.of(new FoundSnapshot(snapshot, first.epoch())));
      return;
    }
    then(
        reader.read(
            () -> new PageQuery.PartOf(header.blob(), part),
            ReadConsistency.notBefore(first.index()),
            FieldInput::getBytes),
        page -> {
          if (page.epoch() == first.epoch() && !page.items().isEmpty()) {
            found.content.writeBytes(page.items().get(0));
            link.execute(() -> guarded(() -> fetch(first, part + 1)));
          } else if (link.nanosUntil(deadline) > 0) {
            search(criteria);
          } else {
            fail(JournalRequestException.Reason.UNAVAILABLE, "was replaced while it was read.");
          }
        });
  }

  private <T> void then(CompletableFuture<T> read, Consumer<T> next) {
    var unused =
        read.whenComplete((page, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          } else {
            guarded(() -> next.accept(page));
          }
        });
  }

  private void guarded(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      fail(JournalRequestException.Reason.INVALID, "cannot be read: " + e);
    }
  }

  private void fail(JournalRequestException.Reason reason, String problem) {
    result.completeExceptionally(
        new JournalRequestException(reason, false, "The snapshot of '" + id + "' " + problem));
  }
}
