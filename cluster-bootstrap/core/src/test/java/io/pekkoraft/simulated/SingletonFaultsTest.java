package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.PictureExtension;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Injects one fault at a time, and checks where the singleton runs and how long failover takes. */
@ExtendWith({QuietLog.class, PictureExtension.class})
@Tag("slow")
class SingletonFaultsTest {
  private static final Duration SOON = Duration.ofMillis(1500);

  private final Invoicing invoicing = new Invoicing(1);
  private final ApplicationCluster cluster = invoicing.cluster;
  private final String home = invoicing.awaitHost();
  private final long token = invoicing.instances.newestToken();

  private void assertMovesWithin(String fault, Duration limit) {
    Duration downtime = invoicing.awaitNext(token);
    System.out.printf("%s: the next instance acts after %d ms%n", fault, downtime.toMillis());
    assertThat(downtime).isLessThan(limit);
  }

  /** Ends all faults, and checks that exactly one instance remains. */
  private void healAndCheck() {
    cluster.heal();
    for (String name : cluster.names()) {
      cluster.resume(name);
      cluster.start(name);
    }
    String now = invoicing.awaitHost();
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(invoicing.instances.processes()).containsExactly(now);
    List<Long> tokens = invoicing.instances.tokens();
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  /**
   * Moves the leadership to a process that does not host the singleton, and returns that process.
   */
  private String leaderElsewhere() {
    String leader = cluster.others(home).get(0);
    invoicing.lead(leader);
    return leader;
  }

  private String third(String one, String other) {
    return cluster.others(one, other).get(0);
  }

  @Test
  void the_singleton_moves_when_its_host_is_isolated() {
    invoicing.lead(third(home, invoicing.awaitLeader()));
    cluster.isolate(home);
    assertMovesWithin("cut off", SOON);
    assertThat(invoicing.instances.processes()).hasSize(2).startsWith(home);
    healAndCheck();
    assertThat(invoicing.lateWritesRefused()).isPositive();
  }

  @Test
  void the_singleton_moves_when_its_host_is_the_leader_and_is_isolated() {
    invoicing.lead(home);
    cluster.isolate(home);
    assertMovesWithin("cut off with the leader", Duration.ofSeconds(3));
    healAndCheck();
  }

  @Test
  void the_singleton_moves_when_its_host_crashes() {
    cluster.crash(home);
    assertMovesWithin("crash", Duration.ofSeconds(3));
    healAndCheck();
  }

  @Test
  void in_a_graceful_shutdown_the_successor_waits_until_the_instance_has_stopped() {
    leaderElsewhere();
    cluster.always(
        "the next begins when the last instance has stopped",
        () -> invoicing.instances.newestToken() == token || invoicing.instances.alive() <= 1);
    Duration before = cluster.now();
    cluster.terminate(home);
    invoicing.awaitNext(token);
    System.out.printf("termination: after %d ms%n", cluster.now().minus(before).toMillis());
    healAndCheck();
  }

  /** The singleton's message handler runs for longer than the coordinated shutdown's timeouts. */
  @Test
  void the_successor_waits_for_a_long_handler_when_the_host_shuts_down() {
    leaderElsewhere();
    invoicing.terminateDuringHandler(home, Duration.ofSeconds(15));
    assertMovesWithin("termination in a long handler", Duration.ofSeconds(1));
    healAndCheck();
  }

  @Test
  void the_successor_waits_for_a_long_handler_when_the_host_is_the_leader_and_shuts_down() {
    invoicing.lead(home);
    invoicing.terminateDuringHandler(home, Duration.ofSeconds(15));
    assertMovesWithin("termination of the leader in a long handler", Duration.ofSeconds(1));
    healAndCheck();
  }

  @Test
  void the_singleton_stays_when_a_leader_on_another_process_is_cut_off() {
    String leader = leaderElsewhere();
    cluster.isolate(leader);
    cluster.elapse(Duration.ofSeconds(4));
    assertThat(invoicing.instances.newestToken()).isEqualTo(token);
    healAndCheck();
    assertThat(invoicing.instances.tokens()).containsExactly(token);
  }

  @Test
  void the_singleton_moves_when_only_the_link_between_host_and_leader_is_cut() {
    String leader = leaderElsewhere();
    cluster.cut(home, leader);
    assertMovesWithin("cut from the leader alone", Duration.ofSeconds(3));
    healAndCheck();
  }

  @Test
  void the_singleton_moves_when_messages_from_host_to_leader_are_lost() {
    String leader = leaderElsewhere();
    cluster.cutOneWay(home, leader);
    assertMovesWithin("cut one way, to the leader", Duration.ofSeconds(3));
    healAndCheck();
  }

  @Test
  void one_instance_remains_after_messages_from_leader_to_host_were_lost() {
    String leader = leaderElsewhere();
    cluster.cutOneWay(leader, home);
    cluster.elapse(Duration.ofSeconds(4));
    healAndCheck();
  }

  @Test
  void a_frozen_instance_is_replaced_and_handles_nothing_when_it_resumes() {
    cluster.pause(home);
    assertMovesWithin("pause", Duration.ofSeconds(3));
    healAndCheck();
  }

  @Test
  void one_instance_remains_after_the_hosts_link_has_flapped() {
    for (int i = 0; i < 10; i++) {
      cluster.isolate(home);
      cluster.elapse(Duration.ofMillis(60L * i));
      cluster.heal();
      cluster.elapse(Duration.ofMillis(150));
    }
    healAndCheck();
  }

  @Test
  void the_singleton_restarts_after_all_machines_lose_power() {
    cluster.world().losePower();
    cluster.elapse(Duration.ofSeconds(1));
    cluster.names().forEach(cluster::start);
    assertMovesWithin("loss of all power", Duration.ofSeconds(5));
    healAndCheck();
  }

  @Test
  void no_instance_is_active_without_a_majority() {
    cluster.others(home).forEach(cluster::crash);
    cluster.elapse(Duration.ofSeconds(2));
    long acts = invoicing.instances.acts();
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(invoicing.instances.acts()).isEqualTo(acts);
    healAndCheck();
  }
}
