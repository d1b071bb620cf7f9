package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An idle group can sleep, which means that it sends no heartbeats. By default, it does so only if
 * its processes run many groups and the application does not check the leader's lease.
 */
@Tag("slow")
final class AutomaticSleepTest extends SleepFixture {
  private static final List<String> ALL = List.of("a", "b", "c");
  private static final int FEW = 32;

  private ApplicationCluster startAlone() {
    return start(kit("pekko-raft.sleep.after = auto"));
  }

  /** Starts further groups, until each process runs {@code count} groups. */
  private void growTo(int count) {
    growTo(count, cluster().names());
  }

  private void growTo(int count, List<String> processes) {
    for (String process : processes) {
      var unused =
          cluster()
              .on(
                  process,
                  system -> {
                    PekkoRaft raft = PekkoRaft.get(system);
                    for (int i = 1; i < count; i++) {
                      if (raft.group("other-" + i).isEmpty()) {
                        var unusedMember = raft.start("other-" + i, new Count());
                      }
                    }
                    return raft;
                  });
    }
  }

  @Test
  void a_group_sleeps_once_there_are_33_groups_and_still_detects_a_silent_leader() {
    ApplicationCluster cluster = startAlone();
    growTo(FEW);
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(asleep).isEmpty();

    growTo(FEW + 1);
    awaitSleepOf(ALL);
    write(follower(), ADD, LIMIT);
    awaitSleepOf(ALL);

    String leader = leader();
    cluster.isolate(leader);
    awaitSuccessorOf(leader, FAILOVER);
  }

  @Test
  void a_group_whose_leader_lease_was_checked_stays_awake_when_many_groups_are_added() {
    ApplicationCluster cluster = startAlone();
    assertThat(holdsLease()).isTrue();

    growTo(FEW + 1);
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(asleep).isEmpty();
    assertThat(holdsLease()).isTrue();
  }

  @Test
  void a_check_of_the_lease_wakes_the_group_permanently() {
    ApplicationCluster cluster = startAlone();
    growTo(FEW + 1);
    awaitSleepOf(ALL);
    cluster.elapse(Duration.ofSeconds(1));

    assertThat(holdsLease())
        .as("in a simulation, the check cannot wait until the woken leader has renewed its lease")
        .isFalse();
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(asleep).isEmpty();
    assertThat(holdsLease()).isTrue();
  }

  @Test
  void a_restarted_process_keeps_the_group_awake_until_it_runs_many_groups_again() {
    ApplicationCluster cluster = startAlone();
    growTo(FEW + 1);
    awaitSleepOf(ALL);
    String restarted = follower();

    cluster.crash(restarted);
    asleep.remove(restarted);
    cluster.start(restarted);
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(asleep).isEmpty();

    growTo(FEW + 1, List.of(restarted));
    awaitSleepOf(ALL);
  }

  @Test
  void a_sole_member_keeps_its_lease_among_many_groups_if_direct_tcp_connections_are_disabled() {
    ApplicationCluster cluster =
        start(kit("pekko-raft { sleep.after = auto, lane.enabled = off }").processes(1));
    growTo(FEW + 1);
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(holdsLease()).isTrue();
  }

  @Test
  void the_time_for_which_a_lease_check_blocks_is_subtracted_from_the_remaining_lease() {
    Leadership until400 = new Leadership(1, 0, false, 0, 400, 0);

    assertThat(until400.shown(() -> 49).holds(350)).isTrue();
    assertThat(until400.shown(() -> 50).holds(350)).isFalse();
  }
}
