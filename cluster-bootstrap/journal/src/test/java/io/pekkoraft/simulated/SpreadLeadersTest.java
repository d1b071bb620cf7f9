package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ManyGroups.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.host.SettingsReader;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Six groups on three processes. At the start of each test, process a leads all of them. */
@ExtendWith(QuietLog.class)
@SuppressWarnings("NullAway.Init") // each test calls start with its own settings
@Tag("slow")
class SpreadLeadersTest {
  private static final String ON = "pekko-raft.spread-leaders { enabled = on, steady-for = 4 s }\n";
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(15);

  private ManyGroups groups;
  private ApplicationCluster cluster;

  /**
   * The number of leadership transfers that have started. It is measured by counting how often a
   * leadership ends, which happens even if the transfer fails.
   */
  private int transfers;

  private int wakeUps;

  private void start(String config) {
    NodeObserver counting =
        new NodeObserver() {
          @Override
          public void leading(@Nullable Leadership leadership) {
            transfers += leadership == null ? 1 : 0;
          }

          @Override
          public void sleeps(boolean asleep) {
            wakeUps += asleep ? 0 : 1;
          }
        };
    groups =
        new ManyGroups(6, config, system -> NodeObservers.add(system, (group, self) -> counting));
    cluster = groups.cluster;
    groups.handOver("b", "a");
    groups.handOver("c", "a");
    assertThat(groups.counts()).containsExactly(6, 0, 0);
    transfers = 0;
  }

  @AfterEach
  void close() {
    if (groups != null) {
      groups.close();
    }
  }

  private void awaitCounts(Integer... counts) {
    cluster.await(
        "the processes lead " + List.of(counts),
        LIMIT,
        () -> groups.counts().equals(List.of(counts)));
  }

  @Test
  void leaders_spread_and_then_the_groups_sleep_undisturbed() {
    start(ON);
    awaitCounts(2, 2, 2);
    cluster.elapse(Duration.ofSeconds(2));
    wakeUps = 0;
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(wakeUps).isZero();
    cluster.elapse(Duration.ofMinutes(1));
    assertThat(transfers).isEqualTo(4);
  }

  @Test
  void a_process_begins_one_transfer_in_each_interval() {
    start(ON + "pekko-raft.spread-leaders.interval = 3 s");
    cluster.await("the first transfer", LIMIT, () -> transfers == 1);
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(transfers).isEqualTo(2);
  }

  @Test
  void no_request_fails_while_the_leaders_move() {
    start(ON);
    cluster.elapse(Duration.ofSeconds(3));
    List<CompletionStage<?>> requests = new ArrayList<>();
    for (int i = 0; i < 500 && !groups.counts().equals(List.of(2, 2, 2)); i++) {
      String process = cluster.names().get(i % 3);
      for (String group : groups.names) {
        RaftMember member = groups.member(process, group);
        requests.add(cluster.on(process, system -> member.propose(new byte[1], LIMIT)));
        requests.add(
            cluster.on(
                process,
                system -> member.read(new byte[1], ReadConsistency.linearizable(), LIMIT)));
      }
      cluster.elapse(Duration.ofMillis(transfers == 0 ? 50 : 5));
    }
    assertThat(groups.counts()).containsExactly(2, 2, 2);
    for (CompletionStage<?> request : requests) {
      Object outcome = cluster.await("an answer", LIMIT, request);
      assertThat(outcome).isInstanceOfAny(Outcome.Committed.class, ReadOutcome.Answered.class);
    }
  }

  @Test
  void a_process_that_keeps_restarting_gets_leaderships_only_after_it_has_stayed_up() {
    start(ON);
    for (int i = 0; i < 5; i++) {
      cluster.crash("c");
      cluster.start("c");
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(groups.ledBy("c")).isEmpty();
    }
    assertThat(groups.counts()).containsExactly(3, 3, 0);
    awaitCounts(2, 2, 2);
  }

  @Test
  void an_isolated_process_gets_no_leadership_until_it_is_back() {
    start(ON);
    cluster.isolate("c");
    cluster.elapse(LONG_ENOUGH);
    assertThat(groups.counts()).containsExactly(3, 3, 0);
    assertThat(transfers).isEqualTo(3);
    cluster.heal();
    awaitCounts(2, 2, 2);
  }

  @Test
  void a_member_that_has_stopped_applying_gets_no_leadership() {
    start(ON);
    cluster.expectError(IllegalStateException.class);
    for (String group : groups.names) {
      groups.ask("a", system -> groups.member("a", group).propose(ManyGroups.FAILS_ON_C, LIMIT));
    }
    cluster.elapse(LONG_ENOUGH);
    assertThat(groups.counts()).containsExactly(3, 3, 0);
    assertThat(transfers).isEqualTo(3);
  }

  @Test
  void a_witness_gets_no_leadership() {
    start(
        ON
            + """
            pekko-raft.node.members = [
              { id = a, host = a, port = 2551 }
              { id = b, host = b, port = 2551 }
              { id = c, host = c, port = 2551, witness = true }
            ]
            """);
    cluster.elapse(LONG_ENOUGH);
    assertThat(groups.counts()).containsExactly(3, 3, 0);
    assertThat(transfers).isEqualTo(3);
  }

  @Test
  void a_learner_gets_no_leadership() {
    start(ON);
    for (String group : groups.names) {
      RaftMember leader = groups.member("a", group);
      Configuration now = groups.ask("a", system -> leader.status()).configuration();
      Configuration wanted = now.withLearner(Objects.requireNonNull(now.member(NodeId.of("c"))));
      groups.ask("a", system -> leader.changeMembers(now, wanted, LIMIT));
    }
    cluster.elapse(LONG_ENOUGH);
    assertThat(groups.counts()).containsExactly(3, 3, 0);
    assertThat(transfers).isEqualTo(3);
  }

  @Test
  void a_process_that_has_just_handed_its_leaderships_over_gets_no_new_ones_for_a_while() {
    start(ON);
    awaitCounts(2, 2, 2);
    cluster.elapse(LONG_ENOUGH);
    groups.handOver("c", "a");
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(groups.ledBy("c")).isEmpty();
    awaitCounts(2, 2, 2);
  }

  @Test
  void failing_transfers_back_off() {
    start(ON);
    cluster.hold(PeerMessage.TimeoutNow.class);
    cluster.elapse(Duration.ofSeconds(50));
    assertThat(transfers).isBetween(2, 6);
  }

  @Test
  void transfers_to_a_process_back_off_if_it_keeps_losing_its_leaderships() {
    start(ON);
    cluster.crash("b");
    for (int pauseSeconds : List.of(8, 16)) {
      awaitCounts(3, 0, 3);
      groups.handOver("c", "a");
      cluster.elapse(Duration.ofSeconds(pauseSeconds - 1));
      assertThat(groups.ledBy("c")).isEmpty();
    }
    awaitCounts(3, 0, 3);

    // The backoff is reset once process c has kept its leaderships for a while.
    cluster.elapse(LONG_ENOUGH);
    for (int i = 0; i < 2; i++) {
      groups.handOver("c", "a");
      cluster.await("c leads again", LONG_ENOUGH, () -> groups.ledBy("c").size() == 3);
    }
  }

  @Test
  void journal_partitions_are_balanced_apart_from_other_groups_and_the_coordination_leader_stays() {
    start(
        ON
            + """
            include classpath("pekko-raft-journal.conf")
            pekko-raft.journal.partitions = 2
            pekko-raft.coordination.start = at-once
            pekko-raft.spread-leaders.except = [g1, g2, g3, g4, g5]
            """);
    List<String> own = List.of("coordination", "journal-0-of-2", "journal-1-of-2");
    cluster.elapse(Duration.ofSeconds(1));
    for (String group : own) {
      for (String from : cluster.others("a")) {
        groups.ask(
            from, system -> groups.member(from, group).transferLeadership(NodeId.of("a"), LIMIT));
      }
    }
    cluster.elapse(LONG_ENOUGH);
    assertThat(own)
        .filteredOn(group -> groups.member("a", group).leadership() != null)
        .containsExactly("coordination", "journal-1-of-2");
    assertThat(groups.counts()).containsExactly(6, 0, 0);
  }

  @Test
  void nothing_moves_by_default() {
    assertNothingMoves("pekko-raft.spread-leaders.steady-for = 4 s");
  }

  @Test
  void excepted_groups_are_neither_moved_nor_counted() {
    assertNothingMoves(ON + "pekko-raft.spread-leaders.except = [g0, g1, g2, g3, \"g4*\"]");
  }

  @Test
  void a_preferred_leader_keeps_its_groups() {
    assertNothingMoves(ON + "pekko-raft.autopilot.preferred-leaders = [a]");
  }

  private void assertNothingMoves(String config) {
    start(config);
    cluster.elapse(LONG_ENOUGH);
    assertThat(transfers).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "spread-leaders.interval = 0",
        "spread-leaders.steady-for = 2 d",
        "max-logged-groups = 0"
      })
  void the_error_names_the_setting_that_is_out_of_range(String setting) {
    Config config =
        ConfigFactory.parseString(setting)
            .withFallback(ConfigFactory.defaultReference().getConfig("pekko-raft"));
    assertThatThrownBy(() -> SettingsReader.protocol(config))
        .hasMessageContainingAll(
            "pekko-raft." + setting.substring(0, setting.indexOf(' ')), "must be");
  }
}
