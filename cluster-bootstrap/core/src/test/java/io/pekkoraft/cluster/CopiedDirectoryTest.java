package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.Disk;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how long a member stays in doubt after its data directory was copied. */
@Tag("slow")
class CopiedDirectoryTest {
  private static final String MARKER = "COPIED-counter";

  private final OperatedGroup group = new OperatedGroup(3, "");

  @AfterEach
  void close() {
    group.close();
  }

  private Disk disk(String machine) {
    return group.cluster.machine(machine).disk();
  }

  private void stopAndCopy(String machine) {
    group.cluster.crash(machine);
    disk(machine).settle();
    disk(machine).putBackFiles(disk(machine).copy());
  }

  private void copyBesideADeadVoter() {
    group.form("a", "b", "c");
    group.cluster.crash("a");
    stopAndCopy("b");
  }

  private void assertInDoubt() {
    group.elapse(5);
    assertThat(group.status("c").leader()).isNull();
    assertThat(group.status("b").reason())
        .contains("is a copy", "start [a]", "/data/COPIED-* and /data/origin");
  }

  @Test
  void the_doubt_survives_a_restart_and_ends_when_the_operator_deletes_the_marker() {
    copyBesideADeadVoter();
    group.cluster.start("b");
    assertInDoubt();
    group.restart("b");
    assertInDoubt();

    group.cluster.crash("b");
    disk("b").lose("/data", MARKER);
    group.cluster.start("b");

    group.write("b");
  }

  @Test
  void the_doubt_survives_a_start_that_could_not_store_it() {
    copyBesideADeadVoter();
    disk("b").failDirectorySyncAfter(1);
    group.cluster.start("b");
    assertThat(disk("b").failedFlushes()).isOne();
    assertThat(disk("b").hasCopiedFiles()).isTrue();
    group.cluster.machine("b").losePower();

    group.cluster.start("b");

    assertInDoubt();
  }

  @Test
  void a_group_whose_members_were_all_moved_returns_and_then_tolerates_a_failure()
      throws IOException {
    List<String> all = List.of("a", "b", "c");
    group.form("a", "b", "c");
    String members = group.status("a").configuration().toString();
    all.forEach(this::stopAndCopy);

    all.forEach(group.cluster::start);
    all.forEach(group::write);
    group.elapse(1);

    for (String machine : all) {
      assertThat(disk(machine).durable("/data").list()).doesNotContain(MARKER);
    }
    assertThat(group.status("a").configuration()).hasToString(members);
    group.cluster.crash("a");
    group.restart("b");
    group.write("b");
  }
}
