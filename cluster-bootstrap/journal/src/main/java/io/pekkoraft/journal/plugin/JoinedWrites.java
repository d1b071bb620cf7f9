package io.pekkoraft.journal.plugin;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.FieldOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Joins the atomic writes of one Pekko request into as few writes to the replicated journal as the
 * size limit allows. An actor that uses {@code persistAsync} sends many atomic writes, and each
 * would otherwise cost a round trip.
 */
final class JoinedWrites {
  private record Write(String id, long follows, List<EntityEvent> events) {}

  private final JournalClients clients;
  private final List<Write> writes = new ArrayList<>(1);
  private long bytesOfLast;

  JoinedWrites(JournalClients clients) {
    this.clients = clients;
  }

  /**
   * Adds an atomic write.
   *
   * @throws JournalRequestException if it is too large; it is then left out
   */
  void add(String id, long follows, List<EntityEvent> events) {
    JournalClient client = clients.of(id);
    long bytes = 0;
    for (EntityEvent event : events) {
      bytes += event.sizeBound();
    }
    if (bytes > client.maxWriteBytes()) {
      requireFits(client, id, events);
    }
    Write last = writes.isEmpty() ? null : writes.get(writes.size() - 1);
    if (last != null && last.id().equals(id) && bytesOfLast + bytes <= client.maxWriteBytes()) {
      last.events().addAll(events);
      bytesOfLast += bytes;
    } else {
      writes.add(new Write(id, follows, new ArrayList<>(events)));
      bytesOfLast = bytes;
    }
  }

  /**
   * Throws if the events are too large. It computes their exact size, which is needed only if the
   * cheap estimate exceeds the limit.
   */
  private static void requireFits(JournalClient client, String id, List<EntityEvent> events) {
    long payloads = events.stream().mapToLong(event -> event.payload().bytes().length).sum();
    requireAtMost(client.maxWriteBytes(), payloads, id, "");
    long encoded = 0;
    for (EntityEvent event : events) {
      FieldOutput out = new FieldOutput(event.sizeBound());
      event.write(out);
      encoded += out.toBytes().length;
    }
    requireAtMost(
        client.maxEncodedWriteBytes(), encoded, id, " with their headers, manifests and tags");
  }

  private static void requireAtMost(int limit, long bytes, String id, String including) {
    if (bytes > limit) {
      throw new JournalRequestException(
          Reason.TOO_LARGE,
          false,
          ("The events of one write of '%s' take %d bytes%s, and the limit is %d. Persist fewer or"
                  + " smaller events at once, or raise pekko-raft.max-command-bytes on all nodes.")
              .formatted(id, bytes, including, limit));
    }
  }

  /**
   * Sends each write after the previous one is stored, so that a failure leaves no gap in the
   * sequence numbers.
   *
   * @param allSent runs when the last write has been passed to the client
   * @param afterBurst see {@link JournalClient#write(String, long, List, Executor)}
   */
  CompletionStage<Void> send(Runnable allSent, Executor afterBurst) {
    CompletionStage<Void> all = CompletableFuture.completedFuture(null);
    for (int i = 0; i < writes.size(); i++) {
      Write write = writes.get(i);
      boolean isLast = i == writes.size() - 1;
      all =
          all.thenCompose(before -> {
            var stored =
                clients
                    .of(write.id())
                    .write(write.id(), write.follows(), write.events(), afterBurst);
            if (isLast) {
              allSent.run();
            }
            return stored;
          });
    }
    return all;
  }
}
