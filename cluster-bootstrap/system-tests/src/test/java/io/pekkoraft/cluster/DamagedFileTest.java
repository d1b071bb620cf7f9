package io.pekkoraft.cluster;

import static io.pekkoraft.cluster.ReadmissionTest.count;
import static io.pekkoraft.cluster.ReadmissionTest.status;
import static io.pekkoraft.cluster.ReadmissionTest.votes;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.directory.DamagedEverywhereTest;
import io.pekkoraft.cluster.directory.LostMajorityTest;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.process.SimulatedStorageProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a member returns to its groups after a file in its data directory is damaged. */
class DamagedFileTest {
  private static final SimulatedStorageProvider DISK = new SimulatedStorageProvider();
  private static final Path DATA = Path.of("/data");

  /**
   * Enough commands to trigger a snapshot of the group 'counter'. The group 'other' has no
   * snapshot.
   */
  private static final int COMMANDS = 30;

  /** Actions that run when a process next starts, before that process opens any file. */
  private final Queue<Runnable> atStart = new ArrayDeque<>();

  private final List<OperatorException> refusals = new ArrayList<>();

  private void run(ActorSystem<?> system) {
    while (!atStart.isEmpty()) {
      atStart.remove().run();
    }
    try {
      PekkoRaft.get(system).start("counter", new Counter());
      PekkoRaft.get(system).start("other", new Counter());
    } catch (OperatorException refused) {
      refusals.add(refused);
    }
  }

  private ApplicationCluster cluster(int processes, String settings) {
    ApplicationCluster cluster =
        ApplicationTestKit.of(this::run)
            .config("include classpath(\"pekko-raft-application.conf\")")
            .config("pekko-raft.retained-log-bytes = 1 KiB")
            .config("pekko-raft.persistence.journal.segment-size = 16 KiB")
            .config(settings)
            .processes(processes)
            .seed(1)
            .start();
    count(cluster, "a", "other", "one");
    for (int i = 0; i < COMMANDS; i++) {
      count(cluster, "a", "counter", "command " + i);
    }
    settleFiles(cluster);
    return cluster;
  }

  /** Crashes node a, syncs its disk so that deleted files are no longer listed, and starts it. */
  private static void settleFiles(ApplicationCluster cluster) {
    cluster.elapse(Duration.ofSeconds(1));
    cluster.crash("a");
    cluster.machine("a").disk().settle();
    cluster.start("a");
    cluster.elapse(Duration.ofSeconds(2));
  }

  /** Reads all files below a directory of a running process. */
  private static Map<Path, byte[]> files(ApplicationCluster cluster, String name, Path directory)
      throws IOException {
    Map<Path, byte[]> files = new TreeMap<>();
    try (Storage here = cluster.machine(name).disk().durable(directory.toString())) {
      for (String file : here.list()) {
        files.put(directory.resolve(file), Damage.read(here, file));
      }
    }
    for (String below : cluster.on(name, system -> DISK.directories(directory))) {
      files.putAll(files(cluster, name, directory.resolve(below)));
    }
    return files;
  }

  private void restart(ApplicationCluster cluster, String name, Path file, Damage damage) {
    cluster.crash(name);
    atStart.add(() -> damage.to(DISK, file));
    cluster.start(name);
    cluster.elapse(Duration.ofSeconds(2));
  }

  private void votesAgain(ApplicationCluster cluster) {
    assertThat(refusals).isEmpty();
    for (String group : List.of("counter", "other")) {
      for (int i = 0; i < 200 && !votes(cluster, "b", "a", group); i++) {
        cluster.elapse(Duration.ofMillis(100));
      }
      assertThat(votes(cluster, "b", "a", group)).as("%s", status(cluster, "a", group)).isTrue();
    }
  }

  private void countsAgain(ApplicationCluster cluster) {
    votesAgain(cluster);
    cluster.elapse(Duration.ofMillis(500));
    cluster.crash("c");
    assertThat(count(cluster, "a", "counter", "last")).isEqualTo(COMMANDS + 1);
    assertThat(count(cluster, "a", "other", "last")).isEqualTo(2);
  }

  @Test
  void a_member_with_a_damaged_identity_or_incarnations_file_rejoins_as_a_new_member() {
    try (ApplicationCluster cluster = cluster(3, "")) {
      restart(cluster, "a", DATA.resolve("IDENTITY"), Damage.FLIPPED);
      votesAgain(cluster);
      restart(cluster, "a", DATA.resolve("INCARNATIONS"), Damage.TRUNCATED);
      votesAgain(cluster);
      restart(cluster, "a", DATA.resolve("INCARNATIONS"), Damage.REMOVED);
      countsAgain(cluster);
    }
  }

  @ParameterizedTest
  @CsvSource({"3, pekko-raft.node.readmission = by-operator", "1, ''"})
  void a_damaged_member_needs_an_operator_if_readmission_is_manual_or_the_group_has_no_other_member(
      int processes, String settings) throws IOException {
    try (ApplicationCluster cluster = cluster(processes, settings)) {
      Set<Path> before = files(cluster, "a", DATA).keySet();
      restart(cluster, "a", DATA.resolve("IDENTITY"), Damage.FLIPPED);
      assertThat(refusals).hasSize(1);
      assertThat(refusals.get(0)).hasMessageContainingAll("NEEDS_READMISSION", "damaged IDENTITY");
      assertThat(refusals.get(0).exitCode()).isEqualTo(OperatorException.REFUSED);
      assertThat(files(cluster, "a", DATA).keySet()).isEqualTo(before);
    }
  }

  /**
   * Each member detects the damage at startup, and sets its data aside before an operator can act.
   */
  @ParameterizedTest
  @ValueSource(strings = {"IDENTITY", "journal/store"})
  void if_all_members_are_damaged_the_groups_are_recovered_from_the_set_aside_data(
      String file, @TempDir Path copies) throws IOException {
    List<Path> survivors = new ArrayList<>();
    Map<String, String> sound;
    try (ApplicationCluster cluster = cluster(3, "")) {
      sound = DamagedEverywhereTest.ends(copy(cluster, "b", copies.resolve("sound")), 0);
      cluster.names().forEach(cluster::crash);
      for (String name : cluster.names()) {
        atStart.add(() -> Damage.FLIPPED.to(DISK, DATA.resolve(file)));
        cluster.start(name);
      }
      cluster.elapse(Duration.ofSeconds(3));
      for (String name : cluster.names()) {
        assertThat(status(cluster, name, "counter").reason())
            .contains("is trying to rejoin", "bin/raft recover");
        survivors.add(copy(cluster, name, copies.resolve(name)));
      }
    }
    Path recovered = copies.resolve("recovered");
    try (LostMajority lost = LostMajorityTest.inspectSurvivors(survivors.toArray(Path[]::new))) {
      lost.recoverInto(recovered, new Random(1)::nextLong);
    }
    assertThat(LostMajorityTest.verificationErrors(recovered)).isEmpty();
    assertThat(DamagedEverywhereTest.ends(recovered, 1)).hasSize(2).isEqualTo(sound);
  }

  private static Path copy(ApplicationCluster cluster, String name, Path into) throws IOException {
    for (Map.Entry<Path, byte[]> file : files(cluster, name, DATA).entrySet()) {
      Path copy = into.resolve(DATA.relativize(file.getKey()));
      Files.createDirectories(copy.getParent());
      Files.write(copy, file.getValue());
    }
    return into;
  }

  @Tag("sweep")
  @ParameterizedTest
  @EnumSource
  void a_founder_votes_again_after_one_of_its_files_is_damaged(Damage damage) throws IOException {
    damageEachFile(damage, cluster -> {});
  }

  @Tag("sweep")
  @ParameterizedTest
  @EnumSource
  void a_readmitted_member_votes_again_after_one_of_its_files_is_damaged(Damage damage)
      throws IOException {
    damageEachFile(
        damage,
        cluster -> {
          restart(cluster, "a", DATA.resolve("IDENTITY"), Damage.FLIPPED);
          votesAgain(cluster);
          settleFiles(cluster);
        });
  }

  /**
   * Damages one file of node a at a time, each in a new cluster. Skips set-aside data and the
   * directory of the coordination group. The marker files STARTED and RETURNED are only removed.
   */
  private void damageEachFile(Damage damage, Consumer<ApplicationCluster> before)
      throws IOException {
    SoftAssertions all = new SoftAssertions();
    for (int i = 0, count = 1; i < count; i++) {
      refusals.clear();
      try (ApplicationCluster cluster = cluster(3, "pekko-raft.coordination.start = at-once")) {
        before.accept(cluster);
        List<Path> files =
            files(cluster, "a", DATA).keySet().stream()
                .filter(file -> !file.toString().matches(".*/(set-aside-|group-coordination).*"))
                .filter(file ->
                    damage == Damage.REMOVED
                        || !(file.endsWith("STARTED") || file.endsWith("RETURNED")))
                .toList();
        count = files.size();
        restart(cluster, "a", files.get(i), damage);
        all.assertThatCode(() -> countsAgain(cluster))
            .as("%s", files.get(i))
            .doesNotThrowAnyException();
      }
    }
    all.assertAll();
  }

  @Tag("sweep")
  @Test
  void a_member_survives_a_power_loss_while_it_replaces_its_damaged_identity_file() {
    for (int calls = 1; calls <= 25; calls++) {
      try (ApplicationCluster cluster = cluster(3, "")) {
        int more = calls;
        cluster.crash("a");
        atStart.add(() -> Damage.FLIPPED.to(DISK, DATA.resolve("IDENTITY")));
        atStart.add(() -> cluster.machine("a").disk().losePowerAfter(more));
        cluster.start("a");
        cluster.await("the power loss", Duration.ofSeconds(20), () -> !cluster.isRunning("a"));
        refusals.clear();
        cluster.start("a");
        cluster.elapse(Duration.ofSeconds(2));
        countsAgain(cluster);
      }
    }
  }
}
