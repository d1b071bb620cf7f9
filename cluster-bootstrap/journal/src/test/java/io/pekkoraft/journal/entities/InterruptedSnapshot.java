package io.pekkoraft.journal.entities;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Imitates a process that recovers an entity, saves the first part of a snapshot, and then dies.
 */
public final class InterruptedSnapshot {
  private InterruptedSnapshot() {}

  public static CompletionStage<Outcome> leave(RaftMember partition, String id, String part) {
    List<JournalOperation> operations =
        List.of(
            new JournalOperation.Open(id, 1),
            new JournalOperation.AddPart(id, 2, 0, part.getBytes(UTF_8)));
    long bootId = id.hashCode();
    return partition.propose(
        new JournalBatch(bootId, 0, 0, 0, operations).encode(), SimulatedEntities.LIMIT);
  }
}
