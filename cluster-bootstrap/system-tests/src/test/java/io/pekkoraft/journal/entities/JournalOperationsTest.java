package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.LIMIT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.member;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.metrics.RaftMetrics;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests monitoring and recovery of the journal while entities run on a node without a member. */
@Tag("slow")
class JournalOperationsTest {
  private static final String CLIENT = PATIENT + "pekko-raft.node { id = \"\", data-dir = \"\" }\n";

  @TempDir Path directory;

  @Test
  void health_checks_metrics_and_status_pages_cover_the_journal_on_a_member_and_on_a_client()
      throws Exception {
    try (Systems systems = new Systems(directory, "a")) {
      ActorSystem<?> a = ready(systems.start("a", PATIENT));
      ActorSystem<?> client = ready(systems.start("client", CLIENT));
      MeterRegistry ofMember = new SimpleMeterRegistry();
      MeterRegistry ofClient = new SimpleMeterRegistry();
      RaftMetrics.bind(a, ofMember);
      RaftMetrics.bind(client, ofClient);
      Systems.await(
          "the client is ready",
          () -> PekkoRaft.get(client).health().toCompletableFuture().join().ready());
      Systems.await(
          "both pages are healthy",
          () -> page(a).contains("Healthy") && page(client).contains("Healthy"));

      Diary deposed = new Diary(client, "1");
      await(deposed.append(new BigInteger(1_600_000, new Random(1)).toString(16)));
      await(new Diary(a, "1").read());
      var unused = deposed.append("late");
      Systems.await("the deposed entity stops", deposed::isStopped);
      assertThat(
              ofClient
                  .get("pekko.raft.journal.failed")
                  .tag("reason", "fenced")
                  .functionCounter()
                  .count())
          .isEqualTo(1);
      await(member(a).snapshot(LIMIT));
      assertThat(ofMember.get("pekko.raft.journal.store.size").gauge().value())
          .isGreaterThan(200_000);
      assertThat(ofClient.find("pekko.raft.journal.store.size").gauge()).isNull();

      Diary waiting = new Diary(client, "2");
      await(waiting.read());
      Gauge bytes = ofClient.get("pekko.raft.journal.waiting").gauge();
      assertThat(bytes.value()).isZero();
      systems.kill("a");
      var unusedWrite = waiting.append("x".repeat(1000));
      Systems.await("the write waits", () -> bytes.value() > 1000);
      var health = await(PekkoRaft.get(client).health());
      assertThat(health.alive()).isTrue();
      assertThat(health.ready()).isFalse();
      assertThat(page(client)).contains("No member answers");
    }
  }

  @Test
  void a_client_keeps_working_after_a_recovery_a_member_replacement_and_a_restore()
      throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      systems.start("a", PATIENT + systems.members("a", "b"));
      systems.start("b", PATIENT + systems.members("a", "b"));
      ActorSystem<?> client = ready(systems.start("client", CLIENT));
      await(new Diary(client, "1").append("one"));

      systems.kill("a");
      systems.kill("b");
      PrintStream warnings = System.err;
      try (LostMajority lost = LostMajority.of(List.of(systems.data("a")), warnings)) {
        lost.recoverInPlace(new Random(1)::nextLong);
      }
      ActorSystem<?> a = ready(systems.start("a", PATIENT + systems.members("a")));
      Diary diary = recovered(client);
      assertThat(await(diary.append(" two"))).isEqualTo("one two");
      await(member(a).snapshot(LIMIT));

      String joining =
          """
          pekko-raft.node.join = true
          pekko-raft.backup { every = 2 s, keep = 1000, directory = "%s" }
          """
              .formatted(backups);
      ActorSystem<?> c = ready(systems.start("c", PATIENT + systems.members("a", "c") + joining));
      Systems.awaitVoter(member(c), "c");
      Systems.await(
          "a is removed",
          () -> PekkoRaft.get(c).removeMember("a", LIMIT).toCompletableFuture().join().isDone());
      Systems.await("there is a backup", () -> firstBackup(backups).isPresent());
      systems.kill("a");
      assertThat(await(diary.append(" lost"))).isEqualTo("one two lost");

      systems.kill("c");
      BackedUpGroups.of(List.of(firstBackup(backups).orElseThrow()), why -> {})
          .restore(NodeId.of("c"), "", systems.data("c"), true, new Random(2)::nextLong);
      ready(systems.start("c", PATIENT + systems.members("c")));
      assertThat(await(recovered(client).append(" three"))).isEqualTo("one two three");
      Systems.await(
          "the client is ready",
          () -> PekkoRaft.get(client).health().toCompletableFuture().join().ready());
    }
  }

  /**
   * Starts the entity, and retries once. The first attempt may fail if the client does not yet know
   * that the journal was recovered or restored.
   */
  private static Diary recovered(ActorSystem<?> client) {
    Diary first = new Diary(client, "1");
    CompletableFuture<String> text = first.read();
    Systems.await("the recovery ends", () -> text.isDone() || first.isStopped());
    return text.isDone() ? first : new Diary(client, "1");
  }

  private static Optional<Path> firstBackup(Path backups) {
    try {
      return BackupSets.in(backups).finished().stream()
          .map(BackupSet::directory)
          .sorted()
          .findFirst();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static String page(ActorSystem<?> system) {
    var response =
        new StatusPage(system, List.of("journal")).handle(HttpRequest.GET("/raft?groups"));
    return ((HttpEntity.Strict) response.toCompletableFuture().join().entity())
        .getData()
        .utf8String();
  }
}
