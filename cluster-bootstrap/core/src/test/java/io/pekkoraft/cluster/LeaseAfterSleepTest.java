package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.context.NodeObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * In an application with many groups, idle groups sleep by default: they send no heartbeats, so the
 * leader's lease runs out. The application must still be able to use the lease.
 */
@Tag("slow")
final class LeaseAfterSleepTest {
  /** This timeout is so long that the lease does not expire merely because the machine is busy. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(4);

  private final Map<String, Long> asleepSince = new ConcurrentHashMap<>();

  @Test
  void the_first_check_of_a_sleeping_leaders_lease_succeeds(@TempDir Path directory) {
    try (Systems systems = new Systems(directory, "a", "b")) {
      List<RaftGroup> members = new ArrayList<>();
      for (String id : List.of("a", "b")) {
        ActorSystem<Void> system =
            systems.start(id, "pekko-raft.election-timeout = " + ELECTION_TIMEOUT.toMillis());
        NodeObservers.add(system, (group, self) -> observer(group.group() + "/" + id));
        members.add(PekkoRaft.get(system).start("job", new Journal()));
        for (int i = 0; i < 32; i++) {
          var unused = PekkoRaft.get(system).start("other-" + i, new Journal());
        }
      }
      Systems.await("the lease has ended", () -> hasSleptLong("job/a") && hasSleptLong("job/b"));
      Leadership leadership =
          members.stream()
              .map(RaftGroup::leadership)
              .filter(Objects::nonNull)
              .findAny()
              .orElseThrow();

      assertThat(leadership.holds(System.nanoTime())).isTrue();
    }
  }

  private boolean hasSleptLong(String member) {
    Long since = asleepSince.get(member);
    return since != null && System.nanoTime() - since > ELECTION_TIMEOUT.toNanos();
  }

  private NodeObserver observer(String member) {
    return new NodeObserver() {
      @Override
      public void sleeps(boolean now) {
        asleepSince.compute(member, (same, before) -> now ? System.nanoTime() : null);
      }
    };
  }
}
