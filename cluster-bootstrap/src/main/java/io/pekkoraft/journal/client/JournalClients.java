package io.pekkoraft.journal.client;

import io.pekkoraft.api.RaftClient;
import io.pekkoraft.journal.protocol.Partitioning;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;

/** A process's clients of all partitions of the journal. Thread-safe. */
public final class JournalClients implements AutoCloseable {
  private final Partitioning partitioning;
  private final List<JournalClient> clients;

  /**
   * Creates the clients, which send nothing until they are used.
   *
   * @param groups the group of each partition, in their order
   * @param settings those of each client
   */
  public JournalClients(
      ActorSystem<?> system,
      Partitioning partitioning,
      List<RaftClient> groups,
      JournalClientSettings settings) {
    this.partitioning = partitioning;
    this.clients =
        groups.stream()
            .<JournalClient>map(group -> new BatchingJournalClient(system, group, settings))
            .toList();
  }

  /** Returns the client of the partition that stores an id. */
  public JournalClient of(String persistenceId) {
    return clients.get(partitioning.ofId(persistenceId));
  }

  /** Returns the clients in the order of their partitions. */
  public List<JournalClient> all() {
    return clients;
  }

  /** Returns the client of a journal that has one partition. */
  public JournalClient only() {
    if (clients.size() > 1) {
      throw new IllegalStateException("this needs " + Partitioning.SETTING + " = 1");
    }
    return clients.get(0);
  }

  @Override
  public void close() {
    clients.forEach(JournalClient::close);
  }
}
