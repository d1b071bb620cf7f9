package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.GroupEvent.LeaderChanged;
import io.pekkoraft.api.GroupEvent.LeadershipGranted;
import io.pekkoraft.api.GroupEvent.LeadershipRevoked;
import io.pekkoraft.api.GroupEvent.MemberFailed;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.log.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class ListenersTest {
  private static final NodeId A = NodeId.of("a");
  private static final NodeId B = NodeId.of("b");

  /** The tasks submitted to the executor that have not run yet. */
  private final Deque<Runnable> threads = new ArrayDeque<>();

  private final Listeners listeners = new Listeners(threads::add);
  private final List<GroupEvent> heard = new ArrayList<>();

  private void runAll() {
    while (!threads.isEmpty()) {
      threads.remove().run();
    }
  }

  @Test
  void a_listener_receives_events_in_order_on_one_thread_at_a_time() {
    Runnable unused = listeners.add(heard::add);
    listeners.leaderKnown(A, 1);
    listeners.roleChanged(Role.FOLLOWER, Role.PRE_CANDIDATE, 1, "");
    listeners.leaderKnown(B, 2);
    assertThat(threads).hasSize(1);
    runAll();
    assertThat(heard)
        .containsExactly(
            new LeaderChanged(A, 1), new LeaderChanged(null, 1), new LeaderChanged(B, 2));
  }

  @Test
  void a_late_listener_first_receives_the_current_state() {
    Leadership leadership = new Leadership(3, 0, false, 0, 1, 0);
    listeners.leaderKnown(B, 2);
    listeners.leaderKnown(A, 3);
    listeners.leading(leadership);
    Runnable end = listeners.add(heard::add);
    runAll();
    assertThat(heard).containsExactly(new LeaderChanged(A, 3), new LeadershipGranted(leadership));
    heard.clear();
    listeners.leading(null);
    runAll();
    assertThat(heard).containsExactly(new LeadershipRevoked(3));
    end.run();
    listeners.leaderKnown(B, 4);
    runAll();
    assertThat(heard).hasSize(1);
  }

  @Test
  void both_changes_are_published_when_a_member_loses_its_leader_and_finds_it_again() {
    listeners.leaderKnown(A, 1);
    Runnable unused = listeners.add(heard::add);
    listeners.roleChanged(Role.FOLLOWER, Role.PRE_CANDIDATE, 1, "");
    listeners.roleChanged(Role.PRE_CANDIDATE, Role.FOLLOWER, 1, "");
    listeners.leaderKnown(A, 1);
    listeners.leaderKnown(A, 1);
    runAll();
    assertThat(heard)
        .containsExactly(
            new LeaderChanged(A, 1), new LeaderChanged(null, 1), new LeaderChanged(A, 1));
  }

  @Test
  void a_listener_that_throws_or_hangs_does_not_affect_the_others() {
    Runnable unusedThrowing =
        listeners.add(event -> {
          if (event instanceof MemberFailed) {
            throw new IllegalStateException("simulated");
          }
        });
    Runnable unusedHanging = listeners.add(event -> {});
    Runnable unused = listeners.add(heard::add);
    listeners.failed("its disk is full");
    threads.remove().run();
    Runnable hangs = threads.remove();
    for (int i = 1; i <= Listeners.MOST_WAITING + 1; i++) {
      listeners.leaderKnown(A, i);
      runAll();
    }
    assertThat(heard)
        .hasSize(Listeners.MOST_WAITING + 2)
        .startsWith(new MemberFailed("its disk is full"), new LeaderChanged(A, 1));
    hangs.run();
    assertThat(threads).isEmpty();
  }
}
