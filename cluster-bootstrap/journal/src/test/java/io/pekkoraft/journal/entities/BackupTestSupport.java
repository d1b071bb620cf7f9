package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;

/** Helpers for the tests of backup sets. */
final class BackupTestSupport {
  static final int PARTITIONS = 4;
  static final List<String> GROUPS = new Partitioning("journal", PARTITIONS).groups();
  static final ApplicationTestKit FOUR =
      KIT.config("pekko-raft { journal.partitions = 4, coordination.start = at-once }");

  private BackupTestSupport() {}

  static String schedule(Path backups, String every) {
    return "pekko-raft.backup { every = %s, keep = 2, directory = \"%s\" }"
        .formatted(every, backups);
  }

  static RaftMember member(ActorSystem<?> system, String group) {
    return PekkoRaft.get(system).group(group).orElseThrow();
  }

  static String leader(ApplicationCluster cluster, String group) {
    Supplier<Optional<String>> leader =
        () ->
            cluster.names().stream()
                .filter(cluster::isRunning)
                .filter(id -> member(cluster.system(id), group).leadership() != null)
                .findFirst();
    cluster.await("a leader of " + group, LIMIT, () -> leader.get().isPresent());
    return leader.get().orElseThrow();
  }

  static void lead(SimulatedEntities entities, String group, String id) {
    ApplicationCluster cluster = entities.cluster();
    while (!leader(cluster, group).equals(id)) {
      entities.await(
          cluster.on(
              leader(cluster, group),
              system -> member(system, group).transferLeadership(NodeId.of(id), LIMIT)));
      cluster.elapse(Duration.ofMillis(100));
    }
  }

  /** Delays the requests of the node that coordinates a backup set, and the replies to them. */
  static void delayDriver(ApplicationCluster cluster, Duration delay)
      throws ClassNotFoundException {
    cluster.delay(Class.forName("io.pekkoraft.cluster.remote.AdminMessage"), delay);
  }

  static List<BackupSet> setsIn(Path backups) {
    try {
      return BackupSets.in(backups).finished();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  static String reasons(SimulatedEntities entities) {
    ApplicationCluster cluster = entities.cluster();
    return cluster.names().stream()
        .filter(cluster::isRunning)
        .flatMap(id ->
            RaftJournal.get(cluster.system(id)).members().stream()
                .map(member -> entities.await(cluster.on(id, system -> member.status())).reason()))
        .collect(Collectors.joining());
  }
}
