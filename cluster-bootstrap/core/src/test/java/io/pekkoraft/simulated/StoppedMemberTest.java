package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.GROUP;
import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
final class StoppedMemberTest {

  private static CompletionStage<String> failure(CompletionStage<?> stage) {
    return stage.handle((result, failure) -> String.valueOf(failure));
  }

  @Test
  void requests_to_a_stopped_member_fail_at_once_with_the_reason() {
    try (ThreeMembers group =
        new ThreeMembers(
            ApplicationTestKit.of(
                system -> PekkoRaft.get(system).start(GROUP, new Structures())))) {
      group.ask("a", member -> member.stop(TIMEOUT));
      Duration before = group.cluster.now();

      String snapshot = group.ask("a", member -> failure(member.snapshot(TIMEOUT)));
      String backup = group.ask("a", member -> failure(member.backup(TIMEOUT)));
      TransferOutcome transfer = group.ask("a", member -> member.transferLeadership(null, TIMEOUT));
      String status = group.ask("a", RaftMember::status).reason();
      String why = group.ask("a", RaftMember::why).status().reason();

      assertThat(group.cluster.now().minus(before)).isLessThan(Duration.ofMillis(100));
      assertThat(new String[] {snapshot, backup, transfer.toString(), status, why})
          .allSatisfy(reason -> assertThat(reason).contains("has stopped"));
    }
  }
}
