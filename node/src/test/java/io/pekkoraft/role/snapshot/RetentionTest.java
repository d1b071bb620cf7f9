package io.pekkoraft.role.snapshot;

import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.role.RoleUnderTest;
import io.pekkoraft.role.context.NodePorts.Kept;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how much of the log stays on disk for members that are catching up. */
class RetentionTest {
  private static final long LIMIT = RoleUnderTest.SETTINGS.snapshots().keptLogBytes();

  private final RoleUnderTest node =
      RoleUnderTest.recovered(new RoleUnderTest(RoleUnderTest.SETTINGS, 0, "a"), 1, terms(1));
  private final Retention retention = new Retention(node.runtime, () -> 0);

  private SnapshotDescriptor snapshot(long index) {
    return new SnapshotDescriptor(
        new LogPosition(1, index), 0, node.state().configuration(), "snapshot-" + index, 10, "ab");
  }

  @Test
  void repeated_requests_do_not_extend_the_retention_limit() {
    retention.needs(NodeId.of("b"), snapshot(10));
    assertThat(retention.cut(snapshot(20), LIMIT)).isEqualTo(new Kept(11, Set.of(10L)));
    retention.needs(NodeId.of("b"), snapshot(10));
    assertThat(retention.cut(snapshot(30), 1)).isEqualTo(new Kept(31, Set.of()));
  }

  @Test
  void the_log_retained_for_one_member_does_not_count_against_another_members_limit() {
    retention.needs(NodeId.of("b"), snapshot(10));
    retention.cut(snapshot(20), LIMIT);
    retention.needs(NodeId.of("c"), snapshot(20));
    assertThat(retention.cut(snapshot(30), 1)).isEqualTo(new Kept(21, Set.of(20L)));
  }

  @Test
  void space_is_scarce_if_over_half_of_the_limit_is_used_or_the_limit_was_recently_exceeded() {
    NodeId member = NodeId.of("b");
    retention.needs(member, snapshot(10));
    retention.cut(snapshot(20), LIMIT / 2);
    assertThat(retention.isScarce()).isFalse();
    retention.cut(snapshot(30), 1);
    assertThat(retention.isScarce()).isTrue();

    retention.cut(snapshot(40), LIMIT / 2);
    retention.needs(member, snapshot(40));
    retention.cut(snapshot(50), 1);
    assertThat(retention.isScarce()).isTrue();
    retention.caughtUp(member);
    retention.cut(snapshot(60), 1);
    assertThat(retention.isScarce()).isFalse();
  }

  @Test
  void members_that_fetch_the_same_snapshot_share_the_limit() {
    retention.needs(NodeId.of("b"), snapshot(10));
    retention.cut(snapshot(20), LIMIT);
    retention.needs(NodeId.of("c"), snapshot(10));
    assertThat(retention.cut(snapshot(30), 1)).isEqualTo(new Kept(31, Set.of()));
  }
}
