package io.pekkoraft.journal.group;

import io.pekkoraft.cluster.SystemService.Meters;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.placement.PlacementAgent;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Registers the journal's own meters, in addition to those that every group has. */
final class JournalMeters {
  private JournalMeters() {}

  static void add(JournalPartition partition, JournalClient client, Meters meters) {
    Map<String, String> tags = Map.of("group", partition.name());
    meters.bytes(
        "pekko.raft.journal.waiting",
        "Writes of this process's entities that wait for an answer",
        tags,
        client::waitingBytes);
    for (JournalRequestException.Reason reason : JournalRequestException.Reason.values()) {
      meters.counter(
          "pekko.raft.journal.failed",
          "Requests of this process that the journal has refused or not answered",
          Map.of("group", partition.name(), "reason", reason.name().toLowerCase(Locale.ROOT)),
          () -> client.failures(reason));
    }
    partition
        .storeDirectory()
        .ifPresent(directory ->
            meters.bytes(
                "pekko.raft.journal.store.size",
                "Disk space of this member's store",
                tags,
                () -> size(directory)));
  }

  static void add(String placementGroup, PlacementAgent agent, Meters meters) {
    Map<String, String> tags = Map.of("group", placementGroup);
    meters.seconds(
        "pekko.raft.journal.move.stalled",
        "How long the current move of a replica has made no progress. It is 0 except on the"
            + " placement group's leader",
        tags,
        () -> (double) agent.stalled().toSeconds());
    meters.counter(
        "pekko.raft.journal.moves.abandoned",
        "Moves of replicas that this node has given up because they did not advance",
        tags,
        agent::movesGivenUp);
  }

  /**
   * Returns the size of a store's directory. The store's commits (checkpoints on disk) share files
   * through hard links, and each such file counts once.
   */
  static double size(Path directory) {
    Map<Object, Long> sizes = new HashMap<>();
    try {
      Files.walkFileTree(
          directory,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              sizes.put(
                  Objects.requireNonNullElse(attributes.fileKey(), file.getFileName()),
                  attributes.size());
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException deletedMeanwhile) {
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException unreadable) {
      return Double.NaN;
    }
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }
}
