package io.pekkoraft.journal.client;

import io.pekkoraft.client.EpochRoute;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.time.TimeAndChance;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/** The clients of this process, one for each partition of the journal. Thread-safe. */
public final class JournalClients implements AutoCloseable {
  private final Partitioning partitioning;
  private final List<JournalClient> clients;

  /**
   * Creates the clients, which send nothing until they are used.
   *
   * @param groups the routes to the groups, in partition order
   */
  public JournalClients(
      ActorSystem<?> system,
      Partitioning partitioning,
      List<? extends EpochRoute> groups,
      JournalClientSettings settings) {
    this.partitioning = partitioning;
    TimeAndChance time = TimeAndChance.of(system);
    SeenClock seen = new SeenClock(groups.size());
    List<JournalClient> created = new ArrayList<>();
    for (int own = 0; own < groups.size(); own++) {
      Map<String, EpochRoute> others = new LinkedHashMap<>();
      for (int i = 0; i < groups.size(); i++) {
        others.put(partitioning.group(i), groups.get(i));
      }
      others.remove(partitioning.group(own));
      EpochRoute aligned = new AlignedPartition(groups.get(own), others, time);
      created.add(new BatchingJournalClient(system, aligned, settings, seen));
    }
    this.clients = List.copyOf(created);
  }

  /** Returns the client of the partition that stores the given persistence id. */
  public JournalClient of(String persistenceId) {
    return clients.get(partitioning.ofId(persistenceId));
  }

  /** Returns the clients in the order of their partitions. */
  public List<JournalClient> all() {
    return clients;
  }

  /** Returns the clients of the partitions that store an inclusive range of slices. */
  public List<JournalClient> ofSlices(int minSlice, int maxSlice) {
    return clients.subList(partitioning.ofSlice(minSlice), partitioning.ofSlice(maxSlice) + 1);
  }

  public int lastSliceOf(JournalClient partition) {
    return (clients.indexOf(partition) + 1) * (Stamps.SLICES / clients.size()) - 1;
  }

  /**
   * Reads the highest {@linkplain Stamps stamp} (position in the journal) that any partition has
   * reached. The reads are linearizable.
   */
  public CompletionStage<Long> lastStamp() {
    CompletionStage<Long> highest = CompletableFuture.completedFuture(0L);
    for (JournalClient client : clients) {
      highest =
          highest.thenCombine(
              client.read(new PageQuery.LastStamp(), FieldInput::getByte),
              (others, page) -> Math.max(others, page.last()));
    }
    return highest;
  }

  @Override
  public void close() {
    clients.forEach(JournalClient::close);
  }
}
