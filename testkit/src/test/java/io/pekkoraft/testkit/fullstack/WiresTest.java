package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the members' direct connections in the simulated network. As in production, Raft messages
 * use these connections instead of Artery.
 */
class WiresTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final FullStackCluster cluster = FullStackCluster.of(3, 1, RegisterMachine::new);
  private final VirtualWorld world = cluster.world();
  private final String leader = cluster.awaitLeader();
  private long byArtery;
  private long byConnection;

  private void count() {
    world
        .network()
        .onSend(flight -> {
          if (flight.wire() == null) {
            byArtery++;
          } else {
            byConnection++;
          }
        });
  }

  @Test
  void artery_is_not_needed_once_there_are_connections() {
    cluster.commit(new byte[] {1}, TIMEOUT);
    cluster.elapse(Duration.ofSeconds(1));
    count();
    cluster.commit(new byte[] {2}, TIMEOUT);
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(byArtery).isZero();
    assertThat(byConnection).isGreaterThan(100);
  }

  @Test
  void a_leader_stays_when_connections_break_or_fall_silent_one_after_the_other() {
    cluster.elapse(Duration.ofSeconds(1));
    List<String> others = cluster.others(leader);
    for (int i = 0; i < 10; i++) {
      String other = others.get(i % 2);
      if (i % 3 == 0) {
        world.network().breakConnections(leader, other);
      } else {
        world.network().silence(leader, other);
        world.network().silence(other, leader);
      }
      cluster.commit(new byte[] {(byte) i}, TIMEOUT);
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(cluster.leader()).isEqualTo(leader);
    }
    count();
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(byArtery).isZero();
  }

  @Test
  void held_messages_arrive_even_after_their_connection_has_closed() {
    cluster.elapse(Duration.ofSeconds(1));
    world.network().hold(flight -> flight.is(AppendEntries.class));
    cluster.group(leader).propose(new byte[] {1}, TIMEOUT);
    cluster.elapse(Duration.ofMillis(50));
    world.network().holdNothing();
    assertThat(world.network().held()).isNotEmpty().allMatch(flight -> flight.wire() != null);
    cluster.others(leader).forEach(other -> world.network().breakConnections(leader, other));
    long[] arrived = new long[1];
    world
        .network()
        .onArrival((flight, message) -> arrived[0] += flight.is(Heartbeat.class) ? 0 : 1);
    int held = world.network().held().size();
    world.network().releaseAll();
    cluster.elapse(Duration.ofMillis(10));
    assertThat(arrived[0]).isGreaterThanOrEqualTo(held);
  }
}
