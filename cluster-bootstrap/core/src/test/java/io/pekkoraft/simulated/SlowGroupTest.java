package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests replies and flushes that take longer than the election timeout of 500 ms. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class SlowGroupTest extends SleepFixture {
  private static final String AWAKE = "pekko-raft.sleep.after = off";
  private static final Duration TEN_SECONDS = Duration.ofSeconds(10);

  // --- elections

  @Test
  void a_leader_is_elected_although_pre_votes_are_answered_after_1100_ms() {
    ApplicationCluster cluster = start(kit(AWAKE));
    cluster.delay(PreVoteReply.class, Duration.ofMillis(1100));

    replaceLeader(TEN_SECONDS);
  }

  /**
   * The candidate must wait for a slow voter instead of starting a new term. Otherwise the term
   * would change while the voter is still writing its vote to disk. Every vote would then arrive
   * for an old term, and none would count.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void a_leader_is_elected_although_flushes_take_1500_ms(int slowFollowers) {
    ApplicationCluster cluster = start(kit(AWAKE));
    cluster.elapse(Duration.ofSeconds(1));
    Duration step = Duration.ofMillis(500); // a log write takes three disk operations
    for (String name : cluster.others(leader()).subList(0, slowFollowers)) {
      cluster.machine(name).disk().setLatency(step, step);
    }
    Duration began = cluster.now();
    write(leader(), ADD, LIMIT);
    assertThat(cluster.now().minus(began).toMillis() / 100).isEqualTo(slowFollowers == 2 ? 15 : 0);

    replaceLeader(LIMIT);
  }

  private void replaceLeader(Duration limit) {
    String leader = leader();
    List<String> others = cluster().others(leader);
    cluster().crash(leader);
    awaitSuccessorOf(leader, limit);
    write(others.get(0), ADD, LIMIT);
  }

  // --- a sleeping group whose messages are delayed

  @ParameterizedTest
  @ValueSource(ints = {150, 300, 1000, 2000})
  void a_write_with_delayed_messages_needs_no_election_and_few_extra_messages(int lateMillis) {
    ApplicationCluster cluster = startAsleep();
    long term = leadership().term();
    long inTime = messagesOfOneWrite();

    cluster.delay(PeerMessage.class, Duration.ofMillis(lateMillis));
    long late = messagesOfOneWrite();

    assertThat(leadership().term()).isEqualTo(term);
    // The group needs three round trips (six delays) to fall asleep. Until then, it sends 16
    // heartbeats and replies per second. The write also makes the members renew their start
    // numbers, which costs twelve messages at any delay.
    assertThat(late).isLessThanOrEqualTo(Math.max(inTime, 42 + 16 * 6L * lateMillis / 1000));
  }

  private long messagesOfOneWrite() {
    long before = messages;
    write(leader(), ADD, LIMIT);
    cluster().elapse(LIMIT);
    assertThat(asleep).containsExactlyInAnyOrderElementsOf(cluster().names());
    return messages - before;
  }

  /**
   * Heartbeats must not stop entirely, because a follower of an older version starts an election
   * after only one election timeout without a heartbeat.
   */
  @Test
  void late_replies_reduce_the_heartbeat_rate() {
    ApplicationCluster cluster = startAsleep();
    write(leader(), ADD, LIMIT);
    cluster.hold(HeartbeatReply.class);
    cluster.elapse(Duration.ofMillis(200));
    long before = messages;

    cluster.elapse(Duration.ofSeconds(2));

    long toEachFollower = (messages - before) / 4;
    assertThat(toEachFollower).as("heartbeats, one every 200 to 250 ms").isBetween(8L, 10L);
  }

  @Test
  void all_members_accept_writes_while_their_messages_are_stalled() {
    ApplicationCluster cluster = startAsleep();
    write(leader(), ADD, LIMIT);
    cluster.hold(PeerMessage.class);
    cluster.elapse(Duration.ofSeconds(3));

    List<CompletionStage<Outcome>> writes =
        cluster.names().stream()
            .map(name -> cluster.on(name, system -> member(name).propose(ADD, LIMIT)))
            .toList();
    cluster.elapse(Duration.ofSeconds(1));
    cluster.network().holdNothing();
    cluster.network().releaseAll();

    for (CompletionStage<Outcome> write : writes) {
      assertThat(cluster.await("an answer", LIMIT, write)).isInstanceOf(Outcome.Committed.class);
    }
  }

  @Test
  void members_give_up_on_a_silent_peer_after_ten_election_timeouts_even_if_its_process_is_alive() {
    ApplicationCluster cluster = startAsleep();
    write(leader(), ADD, LIMIT);
    cluster.hold(PeerMessage.class);

    cluster.elapse(PATIENCE.plusMillis(200));

    for (String name : cluster.names()) {
      Outcome outcome = call(name, member -> member.propose(ADD, LIMIT));
      assertThat(outcome).isInstanceOf(Outcome.NoLeader.class);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "pause", "cut", "stop"})
  void a_woken_group_replaces_a_lost_leader_without_waiting_for_ten_election_timeouts(String how) {
    ApplicationCluster cluster = startAsleep();
    String leader = leader();
    write(leader, ADD, LIMIT);
    switch (how) {
      case "kill" -> cluster.crash(leader);
      case "pause" -> cluster.pause(leader);
      case "cut" -> cluster.isolate(leader);
      default -> stopActorOfMember(leader);
    }

    awaitSuccessorOf(leader, Duration.ofMillis(1500));
  }
}
