package io.pekkoraft.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks linearizability, like {@link MembersIT}, while a member restarts with a lost, stale or
 * damaged disk, and while the group grows and shrinks.
 */
@Tag("extended")
class LostDiskIT {
  private static final List<String> IDS = List.of("a", "b", "c", "d", "e");
  private static final int FOUNDERS = 3;
  private static final int CLIENTS = 6;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private static void awaitVoter(MemberProcesses members, int node) throws Exception {
    assertThat(members.raft(node, MembersIT.PATIENCE, "add", IDS.get(node)))
        .as("the member's output: %s", Clients.tail(members.log(node)))
        .contains(IDS.get(node) + " votes");
  }

  private static void awaitDataLossDetected(MemberProcesses members, int node) {
    await(
        "the data loss is detected",
        members.log(node),
        () -> Files.readString(members.log(node)).contains("comes back as a new one"));
  }

  private static void await(String what, Path log, Callable<Boolean> condition) {
    Waiting.until(
        Waiting.await(what).atMost(MembersIT.PATIENCE).pollInterval(Duration.ofMillis(100)),
        condition,
        () -> Clients.tail(log));
  }

  /**
   * A member restored from an old copy lacks entries that it has acknowledged, so it must not count
   * towards a majority.
   */
  @Test
  void under_load_nothing_is_lost_when_a_member_restarts_on_an_old_copy_of_its_disk()
      throws Exception {
    try (@Nullable Namespaces network = Namespaces.createIfAllowed(IDS);
        MemberProcesses members = new MemberProcesses(IDS, FOUNDERS, directory, network)) {
      for (int node = 0; node < FOUNDERS; node++) {
        members.start(node);
      }
      try (Clients clients = new Clients(members, 3, CLIENTS, directory)) {
        clients.ask("use 0 1 2", "noted");
        clients.awaitLeader();
        clients.awaitProgress(MembersIT.PROGRESS);
        members.kill(1);
        clients.ask("restarts 1", "noted");
        members.backUpData(1);
        members.start(1);
        awaitVoter(members, 1); // The member now acknowledges entries that the copy lacks.
        clients.awaitProgress(clients.acknowledged() + MembersIT.PROGRESS);

        members.kill(1);
        clients.ask("restarts 1", "noted");
        members.restoreData(1);
        members.start(1);
        awaitDataLossDetected(members, 1);
        awaitVoter(members, 1);
        members.kill(0);
        clients.ask("restarts 0", "noted");
        clients.awaitProgress(clients.acknowledged() + MembersIT.PROGRESS);
        members.start(0);
        Report verdict = clients.verdict();
        assertThat(verdict.number(0)).as("violations%s", clients.outputTail()).isZero();
        assertThat(verdict.number(4)).as("inconclusive linearizability checks").isZero();
      }
    }
  }

  /**
   * Waits until the member votes again and reports no problem, without any operator command to add
   * it.
   */
  private static void awaitRecovered(MemberProcesses members, int node) {
    String votes = "(?s).*\\b" + IDS.get(node) + " +(votes|leads) .*";
    await(
        "the member votes again",
        members.log(node),
        () ->
            members.raft(node, MembersIT.PATIENCE, "members").matches(votes)
                && members
                    .raft(node, MembersIT.PATIENCE, "status")
                    .matches("(?s).* leader [abc]\\s*"));
  }

  @Test
  void under_load_a_member_recovers_automatically_from_a_flipped_bit_in_its_log() throws Exception {
    try (@Nullable Namespaces network = Namespaces.createIfAllowed(IDS);
        MemberProcesses members = new MemberProcesses(IDS, FOUNDERS, directory, network)) {
      for (int node = 0; node < FOUNDERS; node++) {
        members.start(node);
      }
      try (Clients clients = new Clients(members, 4, CLIENTS, directory)) {
        clients.ask("use 0 1 2", "noted");
        clients.awaitLeader();
        clients.awaitProgress(MembersIT.PROGRESS);
        members.damageLog(1);
        clients.awaitProgress(clients.acknowledged() + MembersIT.PROGRESS);
        members.kill(1);
        clients.ask("restarts 1", "noted");
        members.start(1);
        awaitDataLossDetected(members, 1);
        awaitRecovered(members, 1);

        members.kill(0); // The other two have every acknowledged write.
        clients.ask("restarts 0", "noted");
        clients.awaitProgress(clients.acknowledged() + MembersIT.PROGRESS);
        members.start(0);
        Report verdict = clients.verdict();
        assertThat(verdict.number(0)).as("violations%s", clients.outputTail()).isZero();
        assertThat(verdict.number(4)).as("inconclusive linearizability checks").isZero();
      }
    }
  }

  /** Once the wiped member has recovered, the group of three tolerates another failure. */
  @Test
  void under_load_a_wiped_member_recovers_and_the_group_grows_to_five_and_shrinks_back()
      throws Exception {
    try (@Nullable Namespaces network = Namespaces.createIfAllowed(IDS);
        MemberProcesses members = new MemberProcesses(IDS, FOUNDERS, directory, network)) {
      for (int node = 0; node < FOUNDERS; node++) {
        members.start(node);
      }
      try (Clients clients = new Clients(members, 2, CLIENTS, directory)) {
        clients.ask("use 0 1 2", "noted");
        clients.awaitLeader();
        clients.awaitProgress(MembersIT.PROGRESS);

        members.kill(1);
        clients.ask("restarts 1", "noted");
        members.deleteData(1);
        members.start(1);
        awaitVoter(members, 1);
        members.kill(0);
        clients.ask("restarts 0", "noted");
        clients.awaitProgress(clients.acknowledged() + MembersIT.PROGRESS);
        members.start(0);

        members.start(3);
        members.start(4);
        awaitVoter(members, 3);
        awaitVoter(members, 4);
        clients.ask("use 0 1 2 3 4", "noted");
        clients.awaitProgress(clients.acknowledged() + MembersIT.PROGRESS);
        for (int more : List.of(3, 4)) {
          assertThat(members.raft(2, MembersIT.PATIENCE, "remove", IDS.get(more)))
              .contains(IDS.get(more) + " is no member any more");
        }
        clients.ask("use 0 1 2", "noted");
        clients.awaitProgress(clients.acknowledged() + MembersIT.PROGRESS);
        Report verdict = clients.verdict();
        assertThat(verdict.number(0)).as("violations%s", clients.outputTail()).isZero();
        assertThat(verdict.number(4)).as("inconclusive linearizability checks").isZero();
      }
    }
  }
}
