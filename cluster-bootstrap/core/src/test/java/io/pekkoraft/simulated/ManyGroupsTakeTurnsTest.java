package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.testkit.fullstack.QuietLog;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A process spreads the starts and the elections of its groups over time. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class ManyGroupsTakeTurnsTest {
  private static final int GROUPS = 104;

  private record Change(Role from, Role to, long nanos) {}

  private final List<Change> changesInB = new ArrayList<>();

  private void observe(ActorSystem<?> system) {
    NodeObservers.add(
        system,
        (group, self) ->
            new NodeObserver() {
              @Override
              public void roleChanged(Role from, Role to, long term, String reason) {
                if (self.toString().equals("b")) {
                  changesInB.add(new Change(from, to, TimeAndChance.of(system).monotonicNanos()));
                }
              }
            });
  }

  /**
   * Considers all changes from role {@code from} to role {@code to} in the groups of process b, and
   * returns the time between the first and the last of them.
   */
  private Duration spanOf(Role from, Role to) {
    var times =
        changesInB.stream()
            .filter(change -> change.from() == from && change.to() == to)
            .mapToLong(Change::nanos)
            .summaryStatistics();
    assertThat(times.getCount()).isGreaterThan(GROUPS / 2);
    return Duration.ofNanos(times.getMax() - times.getMin());
  }

  @Test
  void elections_and_starts_are_spread_out_and_all_groups_get_their_turn() {
    try (ManyGroups groups = new ManyGroups(GROUPS, "", this::observe)) {
      groups.handOver("b", "a");
      groups.handOver("c", "a");
      groups.cluster.elapse(Duration.ofSeconds(2));
      changesInB.clear();

      groups.cluster.crash("a");
      groups.awaitLeaders();
      Duration elections = spanOf(Role.FOLLOWER, Role.PRE_CANDIDATE);

      groups.cluster.crash("b");
      groups.cluster.elapse(Duration.ofSeconds(3));
      groups.cluster.start("b");
      groups.awaitLeaders();
      Duration starts = spanOf(Role.RECOVERING, Role.FOLLOWER);

      assertThat(elections).isBetween(Duration.ofMillis(30), Duration.ofSeconds(1));
      assertThat(starts).isBetween(Duration.ofMillis(80), Duration.ofSeconds(1));
    }
  }
}
