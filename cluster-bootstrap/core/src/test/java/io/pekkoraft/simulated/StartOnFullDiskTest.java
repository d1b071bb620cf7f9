package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Disk;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a process that cannot open its write-ahead log until disk space is freed. */
@Tag("slow")
class StartOnFullDiskTest {
  private final Tallies tallies = new Tallies();
  private final ApplicationCluster cluster = tallies.cluster;
  private final Disk disk = cluster.machine("a").disk();

  @BeforeEach
  void restartOnFullDisk() {
    awaitReady();
    cluster.crash("a");
    disk.setCopiesOnWrite(true);
    disk.setUsable(0);
    cluster.start("a");
    cluster.elapse(Duration.ofMinutes(1));
    assertThat(WalStores.get(cluster.system("a").classicSystem()).waitsForRoom()).isTrue();
  }

  @AfterEach
  void end() {
    tallies.close();
  }

  @Test
  void the_process_can_shut_down_while_it_waits_for_disk_space() {
    cluster.terminate("a");
    cluster.await("the end", Duration.ofSeconds(5), () -> !cluster.isRunning("a"));

    disk.heal();
    cluster.start("a");
    awaitReady();
  }

  @Test
  void a_member_can_be_stopped_and_started_again_while_the_disk_is_full() {
    stop("a");
    cluster.machine("a").run(() -> tallies.startMember("a", cluster.system("a")));

    disk.heal();
    awaitReady();
  }

  @Test
  void deleting_the_group_fails_on_the_full_disk_and_succeeds_once_there_is_room() {
    Tallies.MEMBERS.forEach(this::stop);
    PekkoRaft raft = PekkoRaft.get(cluster.system("a"));
    Throwable failure =
        tallies.in("a", () -> raft.delete("tally", PATIENCE).handle((done, failed) -> failed));
    assertThat(failure).hasStackTraceContaining("No space left");

    disk.heal();
    cluster.elapse(PATIENCE);
    Tallies.MEMBERS.forEach(name ->
        tallies.in(name, () -> PekkoRaft.get(cluster.system(name)).delete("tally", PATIENCE)));
    Tallies.MEMBERS.forEach(
        name -> cluster.machine(name).run(() -> tallies.startMember(name, cluster.system(name))));
    awaitReady();
  }

  private void stop(String name) {
    tallies.in(name, () -> tallies.member(name).stop(PATIENCE));
  }

  private void awaitReady() {
    tallies.in("a", () -> tallies.member("a").whenReady(PATIENCE));
  }
}
