package io.pekkoraft.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.pekkoraft.cluster.JournalGroup;
import io.pekkoraft.cluster.JournalPartition;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException;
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

/** The meters of the replicated journal, besides those that it has like any group. */
final class JournalMeters {
  private JournalMeters() {}

  static void bind(JournalGroup journal, MeterRegistry registry, String cluster) {
    for (int i = 0; i < journal.partitions().size(); i++) {
      bind(journal.partitions().get(i), journal.clients().all().get(i), registry, cluster);
    }
  }

  private static void bind(
      JournalPartition partition, JournalClient client, MeterRegistry registry, String cluster) {
    Tags tags = Tags.of(RaftMetrics.CLUSTER, cluster, "group", partition.name());
    Gauge.builder("pekko.raft.journal.waiting", client::waitingBytes)
        .description("Writes of this process's entities that wait for an answer")
        .baseUnit("bytes")
        .tags(tags)
        .register(registry);
    for (JournalRequestException.Reason reason : JournalRequestException.Reason.values()) {
      FunctionCounter.builder("pekko.raft.journal.failed", client, it -> it.failures(reason))
          .description("Requests of this process that the journal has refused or not answered")
          .tags(tags)
          .tag("reason", reason.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
    partition
        .storeDirectory()
        .ifPresent(
            directory ->
                Gauge.builder("pekko.raft.journal.store.size", () -> size(directory))
                    .description("Disk space of this member's store")
                    .baseUnit("bytes")
                    .tags(tags)
                    .register(registry));
  }

  /** The store's commits share files through hard links, and each of those counts once. */
  private static double size(Path directory) {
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
