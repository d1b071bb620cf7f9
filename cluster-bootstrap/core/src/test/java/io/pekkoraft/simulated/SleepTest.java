package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.WakeUp;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Flight;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An idle group sleeps, which means that it stops its heartbeats. Requests, timers and failures
 * wake it.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class SleepTest extends SleepFixture {

  // --- falling asleep

  @Test
  void a_sleeping_group_sends_nothing_holds_no_lease_and_stays_ready() {
    ApplicationCluster cluster = startAsleep();
    long before = messages;

    cluster.elapse(Duration.ofSeconds(10));
    for (String name : cluster.names()) {
      assertThat(call(name, RaftMember::status).leader()).hasToString(leader());
      assertThat(call(name, RaftMember::why).status().reason()).isEmpty();
      assertThat(call(name, member -> PekkoRaft.get(cluster.system(name)).health()).ready())
          .isTrue();
    }
    cluster.elapse(Duration.ofSeconds(10));

    assertThat(messages).isEqualTo(before);
    assertThat(holdsLease()).isFalse();
  }

  @Test
  void a_sleeping_follower_does_not_become_stale_between_periodic_wake_ups() {
    ApplicationCluster cluster = startAsleep();
    cluster.elapse(Duration.ofMinutes(4));
    assertThat(call(follower(), RaftMember::status).age()).isLessThan(Duration.ofMillis(300));
  }

  /**
   * A follower is ready only if its state is recent, and the reported age of that state does not
   * change during sleep. So a follower must not fall asleep with a stale state, or it would stay
   * unready.
   */
  @Test
  void a_follower_whose_replies_were_late_is_ready_while_it_sleeps() {
    ApplicationCluster cluster = start(kit(""));
    String follower = follower();
    cluster
        .network()
        .delay(
            flight -> flight.is(HeartbeatReply.class) && flight.from().name().equals(follower),
            Duration.ofSeconds(3));
    cluster.elapse(Duration.ofSeconds(10));
    cluster.calm();
    cluster.elapse(Duration.ofSeconds(5));

    awaitSleepOf(cluster.names());
    assertThat(RaftHealth.of(call(follower, RaftMember::status))).isEqualTo(RaftHealth.GOOD);
  }

  @Test
  void a_group_with_a_long_heartbeat_interval_sleeps() {
    ApplicationCluster cluster =
        start(kit("pekko-raft { heartbeat-interval = 1 s, election-timeout = 3 s }"));
    cluster.elapse(Duration.ofSeconds(20));
    long before = messages;
    cluster.elapse(Duration.ofSeconds(20));
    assertThat(messages).isEqualTo(before);
  }

  @Test
  void a_sleeping_group_keeps_its_leader_with_only_three_heartbeats_per_election_timeout() {
    ApplicationCluster cluster =
        start(kit("pekko-raft { heartbeat-interval = 100 ms, election-timeout = 300 ms }"));
    awaitSleepOf(cluster.names());
    long term = leadership().term();
    cluster.elapse(Duration.ofSeconds(25));
    assertThat(leadership().term()).isEqualTo(term);
  }

  @Test
  void a_sleeping_group_wakes_about_twice_a_minute_and_keeps_its_leader() {
    ApplicationCluster cluster = startAsleep();
    cluster.elapse(Duration.ofSeconds(32)); // the first wake-up also renews the start numbers
    long term = leadership().term();
    long before = messages;

    cluster.elapse(Duration.ofSeconds(65));

    // Each of the two wake-ups takes six messages for each of the two followers:
    // WakeUp, two heartbeats, their replies, and Sleep.
    assertThat(messages - before).isEqualTo(2 * 6 * 2);
    assertThat(leadership().term()).isEqualTo(term);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pekko-raft.sleep.after = off",
        "pekko-raft.sleep.except = [counts]",
        "pekko-raft.sleep.except = [\"cou*\"]",
        "pekko-raft.lane.enabled = off",
        "pekko-raft.autopilot.replace-after = 10 s"
      })
  void some_settings_keep_the_group_awake(String setting) {
    ApplicationCluster cluster = start(kit(setting));
    cluster.always("no member sleeps", asleep::isEmpty);
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(holdsLease()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pekko-raft.without-features = [sleep]",
        "pekko-raft.sleep.after = off",
        "pekko-raft.lane.enabled = off"
      })
  void one_member_that_cannot_sleep_keeps_all_awake(String setting) {
    ApplicationCluster cluster = start(kit("").config("c", setting));
    cluster.always("no member sleeps", asleep::isEmpty);
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(holdsLease()).isTrue();
  }

  @Test
  void the_coordination_group_stays_awake() {
    ApplicationCluster cluster = start(kit("pekko-raft.sleep.except = [counts]"));
    for (String name : cluster.names()) {
      var unused = cluster.on(name, system -> PekkoRaft.get(system).session());
    }
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(groupsThatSlept).isEmpty();
  }

  @Test
  void a_sleep_delay_that_is_not_positive_is_refused() {
    assertThatThrownBy(() -> start(kit("pekko-raft.sleep.after = 0 s")))
        .hasStackTraceContaining("pekko-raft.sleep.after")
        .hasStackTraceContaining("must be positive, or off");
  }

  @Test
  void the_group_stays_awake_until_a_slow_follower_has_caught_up() {
    ApplicationCluster cluster = startAsleep();
    String slow = follower();
    cluster.machine(slow).disk().setLatency(Duration.ofSeconds(4), Duration.ofSeconds(4));
    write(leader(), ADD, LIMIT);

    awaitSleepOf(List.of(leader()));

    assertThat(call(slow, RaftMember::status).durableIndex())
        .isEqualTo(call(leader(), RaftMember::status).lastIndex());
  }

  /**
   * With such a long round trip, the replies to the last heartbeats arrive after the leader has
   * fallen asleep.
   */
  @Test
  void the_group_sleeps_although_a_round_trip_takes_longer_than_the_heartbeat_interval() {
    ApplicationCluster cluster = start(kit(""));
    cluster.delay(PeerMessage.class, Duration.ofMillis(60));
    cluster.elapse(Duration.ofSeconds(4));
    long before = messages;

    cluster.elapse(Duration.ofSeconds(5));

    assertThat(messages).isEqualTo(before);
    write(follower(), ADD, Duration.ofSeconds(1));
  }

  @Test
  void a_group_with_a_single_member_sleeps_and_wakes() {
    ApplicationCluster cluster = start(kit("").processes(1));
    awaitSleepOf(cluster.names());
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(RaftHealth.of(call(leader(), RaftMember::status)).ready()).isTrue();
    write(leader(), ADD, Duration.ofMillis(100));
  }

  @Test
  void the_reported_silence_of_a_crashed_member_includes_the_time_that_the_group_slept() {
    ApplicationCluster cluster = startAsleep();
    String leader = leader();
    cluster.crash(follower());

    cluster.elapse(Duration.ofSeconds(40));

    assertThat(call(leader, RaftMember::status).progress())
        .filteredOn(member -> !member.answers())
        .map(MemberProgress::silence)
        .singleElement()
        .satisfies(silence -> assertThat(silence.toSeconds()).isBetween(38L, 40L));
  }

  // --- waking on requests

  @Test
  void each_sleeping_member_serves_writes_and_reads_without_delay() {
    ApplicationCluster cluster = startAsleep();
    long term = leadership().term();
    byte count = 0;
    for (String name : cluster.names()) {
      cluster.elapse(Duration.ofSeconds(5));
      assertThat(asleep).hasSize(3);
      write(name, ADD, Duration.ofMillis(100));
      count++;
      for (ReadConsistency consistency :
          List.of(
              ReadConsistency.linearizable(),
              ReadConsistency.lease(),
              ReadConsistency.atMost(Duration.ofSeconds(1)),
              ReadConsistency.local())) {
        cluster.elapse(Duration.ofSeconds(5));
        assertThat(asleep).hasSize(3);
        ReadOutcome read =
            call(name, member -> member.read(ADD, consistency, Duration.ofMillis(100)));
        assertThat(((ReadOutcome.Answered) read).answer()).containsExactly(count);
      }
    }
    assertThat(leadership().term()).isEqualTo(term);
  }

  @Test
  void a_member_is_ready_as_soon_as_it_wakes() {
    ApplicationCluster cluster = startAsleep();
    String follower = follower();
    cluster.await("the follower wakes", Duration.ofMinutes(1), () -> !asleep.contains(follower));
    assertThat(RaftHealth.of(call(follower, RaftMember::status)).ready()).isTrue();
  }

  @Test
  void a_read_with_a_staleness_limit_counts_the_time_asleep_as_staleness() {
    ApplicationCluster cluster = startAsleep();
    String follower = follower();
    cluster.elapse(Duration.ofSeconds(5));
    cluster
        .network()
        .hold(flight -> flight.peerMessage() != null && flight.to().name().equals(follower));
    write(leader(), ADD, LIMIT);

    ReadConsistency recent = ReadConsistency.atMost(Duration.ofSeconds(1));
    cluster.elapse(Duration.ofSeconds(2));
    ReadOutcome read = call(follower, member -> member.read(ADD, recent, Duration.ofMillis(100)));

    assertThat(read).isNotInstanceOf(ReadOutcome.Answered.class);
  }

  @Test
  void a_sleeping_leader_can_hand_over() {
    ApplicationCluster cluster = startAsleep();
    cluster.elapse(Duration.ofSeconds(5));
    TransferOutcome outcome = call(leader(), member -> member.transferLeadership(null, LIMIT));
    assertThat(outcome).isInstanceOf(TransferOutcome.Transferred.class);
  }

  @Test
  void a_timer_of_the_state_machine_is_due_on_time() {
    ApplicationCluster cluster = startAsleep();
    write(leader(), new byte[] {20}, LIMIT);

    cluster.elapse(Duration.ofMillis(1500));
    assertThat(asleep).hasSize(3);
    cluster.elapse(Duration.ofMillis(18_400));
    assertThat(dueTimers).isZero();
    cluster.elapse(Duration.ofMillis(300));

    assertThat(dueTimers).isEqualTo(3);
  }

  @Test
  void a_follower_stays_awake_to_repeat_a_lost_request() {
    ApplicationCluster cluster = startAsleep();
    String follower = follower();
    for (Class<?> lost : List.of(ForwardProposal.class, ReadIndexRequest.class)) {
      cluster.hold(lost);
      CompletionStage<?> answer =
          cluster.on(
              follower,
              system ->
                  lost == ForwardProposal.class
                      ? member(follower).propose(ADD, LIMIT)
                      : member(follower).read(ADD, ReadConsistency.linearizable(), LIMIT));
      cluster.elapse(Duration.ofSeconds(3));
      cluster.network().holdNothing();
      cluster.network().dropHeld();

      assertThat(cluster.await("an answer", Duration.ofSeconds(10), answer))
          .isInstanceOfAny(Outcome.Committed.class, ReadOutcome.Answered.class);
    }
  }

  // --- waking on failures

  @ParameterizedTest
  @ValueSource(strings = {"kill", "power loss", "pause", "cut"})
  void the_loss_of_the_leaders_process_starts_an_election(String how) {
    ApplicationCluster cluster = startAsleep();
    String leader = leader();
    cluster.elapse(Duration.ofSeconds(2));
    switch (how) {
      case "kill" -> cluster.crash(leader);
      case "power loss" -> cluster.losePower(leader);
      case "pause" -> cluster.pause(leader);
      default -> cluster.isolate(leader);
    }
    awaitSuccessorOf(leader, FAILOVER);
  }

  @Test
  void a_leader_that_is_cut_off_steps_down() {
    ApplicationCluster cluster = startAsleep();
    String leader = leader();
    cluster.isolate(leader);
    cluster.await("it steps down", FAILOVER, () -> member(leader).leadership() == null);
  }

  /**
   * The network holds back all Raft messages, so the followers learn of the restart only from the
   * transport.
   */
  @Test
  void a_quick_restart_of_the_leaders_process_starts_an_election() {
    ApplicationCluster cluster = startAsleep();
    String leader = leader();
    cluster.hold(PeerMessage.class);
    cluster.losePower(leader);
    cluster.start(leader);
    cluster.await("the followers wake", FAILOVER, () -> asleep.equals(Set.of(leader)));
    cluster.calm();
    cluster.await("a leader", FAILOVER, () -> leaderAmong(cluster.names()) != null);
  }

  @Test
  void a_leader_that_is_stopped_without_a_handover_wakes_its_followers() {
    startAsleep();
    String leader = leader();
    stopActorOfMember(leader);
    awaitSuccessorOf(leader, FAILOVER);
  }

  @Test
  void a_follower_that_stops_wakes_its_leader() {
    ApplicationCluster cluster = startAsleep();
    String leader = leader();
    stopActorOfMember(follower());
    cluster.await("the leader wakes", FAILOVER, () -> !asleep.contains(leader));
  }

  @Test
  void followers_wake_their_leader_if_they_stop_before_its_sleep_message_arrives() {
    ApplicationCluster cluster = start(kit(""));
    String leader = leader();
    cluster.hold(Sleep.class);
    awaitSleepOf(List.of(leader));

    for (String follower : cluster.others(leader)) {
      stopActorOfMember(follower);
    }

    cluster.await(
        "it steps down", PATIENCE.plus(FAILOVER), () -> member(leader).leadership() == null);
  }

  @Test
  void followers_wake_by_their_own_timers_when_the_wake_up_message_is_lost() {
    ApplicationCluster cluster = startAsleep();
    String leader = leader();
    cluster
        .network()
        .hold(flight -> flight.peerMessage() != null && flight.from().name().equals(leader));
    stopActorOfMember(leader);
    cluster.elapse(Duration.ofSeconds(30));
    assertThat(leaderAmong(cluster.others(leader))).isNull();

    awaitSuccessorOf(leader, Duration.ofSeconds(5).plus(PATIENCE).plus(FAILOVER));
  }

  @Test
  void a_follower_that_misses_the_sleep_message_does_not_depose_the_leader() {
    ApplicationCluster cluster = start(kit(""));
    String follower = follower();
    long term = leadership().term();
    cluster.network().hold(flight -> flight.is(Sleep.class) && flight.to().name().equals(follower));

    cluster.elapse(Duration.ofSeconds(10));

    assertThat(cluster.network().held()).hasSizeGreaterThan(2);
    assertThat(leadership().term()).isEqualTo(term);
  }

  /**
   * A read wakes one follower, but its WakeUp message to the leader is lost. That follower then
   * asks for pre-votes, and its request reaches the other follower before the leader's next
   * heartbeat does.
   */
  @Test
  void a_follower_whose_wake_up_is_lost_does_not_depose_the_leader() {
    ApplicationCluster cluster = startAsleep();
    String leader = leader();
    String follower = follower();
    long term = leadership().term();
    cluster.elapse(Duration.ofSeconds(2));
    cluster.network().hold(flight -> flight.is(WakeUp.class));
    cluster
        .network()
        .delay(
            flight -> flight.peerMessage() != null && flight.to().name().equals(leader),
            Duration.ofMillis(100));
    var unused =
        cluster.on(follower, system -> member(follower).read(ADD, ReadConsistency.local(), LIMIT));

    cluster.elapse(PATIENCE.plus(FAILOVER));

    assertThat(leadership().term()).isEqualTo(term);
  }

  @Test
  void a_sleep_message_that_arrives_after_a_later_write_is_ignored() {
    ApplicationCluster cluster = start(kit(""));
    cluster.hold(Sleep.class);
    awaitSleepOf(List.of(leader()));
    write(leader(), ADD, LIMIT);
    cluster.elapse(Duration.ofMillis(200));
    List<Flight> late = cluster.network().held();
    assertThat(late).hasSize(2);
    AtomicBoolean isWatched = new AtomicBoolean(true);
    cluster.always("no member sleeps", () -> !isWatched.get() || asleep.isEmpty());

    late.forEach(cluster.network()::release);

    cluster.elapse(Duration.ofMillis(200));
    isWatched.set(false); // the idle group falls asleep again in the last checks of the kit
  }

  @Test
  void the_group_sleeps_while_a_process_is_paused_and_wakes_when_it_resumes() {
    ApplicationCluster cluster = startAsleep();
    String leader = leader();
    String away = follower();
    cluster.pause(away);
    cluster.elapse(FAILOVER);
    write(leader, ADD, LIMIT);
    awaitSleepOf(cluster.others(away));

    // Hold back the messages of the returning member. The leader must wake without them, because a
    // returning learner would not send any.
    cluster
        .network()
        .hold(flight -> flight.peerMessage() != null && flight.from().name().equals(away));
    cluster.resume(away);
    cluster.await("the leader wakes", FAILOVER, () -> !asleep.contains(leader));
    cluster.calm();
    cluster.elapse(FAILOVER);

    assertThat(call(away, RaftMember::status).appliedIndex())
        .isEqualTo(call(leader, RaftMember::status).lastIndex());
  }
}
