package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group in real actor systems detects a state machine that is not deterministic. */
@Tag("slow")
class DifferentResultsTest {
  @TempDir Path temp;

  /** A counter that can be made to return a wrong result for the command "fifth". */
  private static final class DivergingCounter extends Counter {
    private final boolean diverges;

    DivergingCounter(boolean diverges) {
      this.diverges = diverges;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      byte[] result = super.apply(index, command);
      return diverges && new String(command, UTF_8).equals("fifth") ? new byte[] {1} : result;
    }
  }

  private static RaftStatus status(RaftMember member) {
    return member.status().toCompletableFuture().join();
  }

  @Test
  void the_leader_reports_the_first_command_whose_results_differ() throws IOException {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      Map<String, RaftMember> members = new HashMap<>();
      for (String id : new String[] {"a", "b", "c"}) {
        members.put(
            id,
            PekkoRaft.get(systems.start(id, ""))
                .start("counter", new DivergingCounter(id.equals("c"))));
      }
      RaftMember first = Objects.requireNonNull(members.get("a"));
      Systems.count(first, "the group is formed");
      long fifth = 0;
      for (String word : new String[] {"1", "2", "3", "4", "fifth", "6", "7"}) {
        Outcome outcome =
            first
                .propose(word.getBytes(UTF_8), Duration.ofSeconds(60))
                .toCompletableFuture()
                .join();
        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        fifth = word.equals("fifth") ? ((Outcome.Committed) outcome).index() : fifth;
      }
      long expected = fifth;
      Systems.await(
          "the leader reports the index of the divergence",
          () ->
              members.values().stream()
                  .map(DifferentResultsTest::status)
                  .filter(status -> status.role() == RaftStatus.Role.LEADER)
                  .anyMatch(status ->
                      status.progress().stream()
                          .mapToLong(MemberProgress::differsAt)
                          .anyMatch(at -> at == expected)));
      assertThat(Systems.count(first, "more")).isPositive(); // the group goes on
    }
  }
}
