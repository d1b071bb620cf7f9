package io.pekkoraft.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.DamageFoundException;
import io.pekkoraft.machine.PassingDamage;
import io.pekkoraft.machine.StateLostException;
import io.pekkoraft.message.NodeCommand.Applied;
import io.pekkoraft.message.NodeCommand.StateMachineFailed;
import io.pekkoraft.persistence.file.FailedReads;
import io.pekkoraft.role.apply.Applying;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a member whose store counts as damaged for as long as its reads fail. */
class PassingDamageTest {
  private static final class Outage extends IOException implements PassingDamage {
    private static final long serialVersionUID = 1;
    private boolean isOver;

    @Override
    public boolean hasPassed() {
      return isOver;
    }
  }

  private final Outage outage = new Outage();
  private final StateLostException lost = new StateLostException("unreadable", outage);

  private static RoleUnderTest memberOf(String... members) {
    LogEntry first = RoleUnderTest.terms(1)[0];
    var commit =
        new SnapshotDescriptor(
            first.position(), first.hash(), RoleUnderTest.configuration(members), "", 0, "");
    RoleUnderTest node = new RoleUnderTest(RoleUnderTest.SETTINGS, 0, members);
    node.recover(List.of(new LogBatch(new HardState(1, null), commit, 0, List.of())));
    node.ports.restored.clear();
    return node;
  }

  /** Lets the member run its checks, as it does after each message. */
  private static void check(RoleUnderTest node) {
    node.deliver(new Applied(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_stopped_member_asks_for_a_snapshot_only_until_its_reads_work_again(boolean afterOffer) {
    RoleUnderTest node = memberOf("a", "b", "c");
    Applying applying = node.subsystems.applying;
    node.deliver(new StateMachineFailed(1, afterOffer ? new DamageFoundException(lost) : lost));
    applying.stateIsOffered();
    node.elapse(60_000);
    check(node);
    assertThat(applying.awaitsStateAt()).isOne();
    assertThat(node.ports.restored).isEmpty();

    outage.isOver = true;
    check(node);
    check(node);

    assertThat(node.ports.restored).hasSize(1);
    assertThat(applying.stopped()).isNull();
    assertThat(applying.awaitsStateAt()).isZero();
  }

  /** The member that sent the snapshot may be gone, and the third one may be a witness. */
  @Test
  void a_member_tries_an_unreadable_snapshot_again_if_no_other_one_comes(@TempDir Path directory) {
    FailedReads.Read read =
        () -> {
          throw new IOException("Input/output error");
        };
    IOException block =
        catchIOException(() -> FailedReads.repeat(read, directory.resolve("f"), 0, Duration.ZERO));
    RoleUnderTest node = memberOf("a", "b", "c");
    node.deliver(new StateMachineFailed(1, new StateLostException("unreadable", block)));
    check(node);
    assertThat(node.subsystems.applying.awaitsStateAt()).isOne();
    assertThat(node.ports.restored).isEmpty();

    node.elapse(60_000);
    check(node);

    assertThat(node.ports.restored).hasSize(1);
  }

  @Test
  void a_running_member_offers_snapshots_again_without_a_rollback() {
    RoleUnderTest node = memberOf("a", "b", "c");
    node.deliver(new StateMachineFailed(1, new DamageFoundException(lost)));
    assertThat(node.subsystems.applying.isDamaged()).isTrue();

    outage.isOver = true;
    check(node);

    assertThat(node.subsystems.applying.isDamaged()).isFalse();
    assertThat(node.ports.restored).isEmpty();
  }

  @Test
  void a_sole_member_keeps_trying_and_does_not_advise_a_recovery() {
    RoleUnderTest node = memberOf("a");
    node.deliver(new StateMachineFailed(1, lost));
    assertThat(String.valueOf(node.subsystems.applying.stopped()))
        .contains("goes on by itself", "do not skip")
        .doesNotContain("recover");

    node.elapse(60_000);
    check(node);

    assertThat(node.ports.restored).hasSize(1);
  }
}
