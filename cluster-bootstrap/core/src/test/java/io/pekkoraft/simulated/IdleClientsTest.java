package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.MEMBERS;
import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static io.pekkoraft.simulated.Tallies.bytes;
import static io.pekkoraft.simulated.Tallies.count;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests how many messages and timers idle remote clients need, and how their first request is
 * served after an event such as a change of leader. An idle client "rests", which means that it
 * polls the members less often.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class IdleClientsTest {
  private static final byte[] ADD = bytes("add");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** With this many idle clients, the poll interval reaches its maximum of 30 s. */
  private static final int MANY = 20;

  private static final Duration UNTIL_RESTING = Duration.ofSeconds(4);

  /**
   * Enough time for a few round trips and a write, but not enough to wait for the next round of
   * polls.
   */
  private static final Duration AT_ONCE = Duration.ofMillis(90);

  private final Tallies tallies =
      new Tallies(kit ->
          kit.config("pekko-raft.sleep { after = 500 ms, clients = on }")
              .config("d", "pekko-raft.node.members = [{id = d, host = d, port = 2551}]"));
  private final ApplicationCluster cluster = tallies.cluster;
  private long clientMessages;

  @BeforeEach
  void countMessages() {
    cluster
        .network()
        .onSend(flight -> clientMessages += flight.message() instanceof ClientEnvelope ? 1 : 0);
  }

  @AfterEach
  void end() {
    tallies.close();
  }

  private List<DistantGroup> restingClients(int count) {
    List<DistantGroup> clients = Stream.generate(tallies::client).limit(count).toList();
    cluster.elapse(UNTIL_RESTING);
    return clients;
  }

  private DistantGroup oneOfManyResting() {
    return restingClients(MANY).get(0);
  }

  private Outcome add(RaftClient client) {
    return tallies.in("d", () -> client.propose(ADD, PATIENCE));
  }

  private long inOneMinute(LongSupplier counter) {
    long before = counter.getAsLong();
    cluster.elapse(MINUTE);
    return counter.getAsLong() - before;
  }

  @Test
  void a_thousand_idle_clients_poll_twice_a_minute_and_have_no_timers_of_their_own() {
    restingClients(1);
    long stepsOfOne = inOneMinute(cluster.world()::steps);
    long messagesOfOne = inOneMinute(() -> clientMessages);
    restingClients(999);
    long steps = inOneMinute(cluster.world()::steps);
    long messages = inOneMinute(() -> clientMessages);

    System.out.printf(
        "in a minute, 1 and 1,000 idle clients: %d and %d messages, %d and %d steps%n",
        messagesOfOne, messages, stepsOfOne, steps);
    assertThat(messages).isLessThanOrEqualTo(1000 * 2 * 2L * MEMBERS.size());
    // A step of the simulation fires a timer, delivers a message or runs a mailbox. So each message
    // takes a few steps.
    assertThat(steps - stepsOfOne).isLessThan(5 * messages);
  }

  @Test
  void closed_clients_leave_no_timer_behind() {
    cluster.machine("d").run(tallies.client()::close); // opens the connections
    cluster.elapse(UNTIL_RESTING);
    long stepsBefore = inOneMinute(cluster.world()::steps);

    restingClients(MANY).forEach(client -> cluster.machine("d").run(client::close));
    cluster.elapse(UNTIL_RESTING);

    assertThat(inOneMinute(() -> clientMessages)).isZero();
    assertThat(inOneMinute(cluster.world()::steps)).isLessThan(stepsBefore + 300);
    assertThat(count(add(tallies.client()))).isEqualTo(1);
  }

  enum Event {
    NOTHING,
    TRANSFER,
    LEADER_KILLED,
    LEADER_CUT_OFF,
    LEADER_STOPPED,
    ALL_RESTARTED,
    FORMED_AGAIN,
    FORMED_AGAIN_IN_RUNNING_PROCESSES,
    CLIENT_CUT_OFF,
    CLIENT_PAUSED
  }

  private void inject(Event event) {
    String leader = tallies.leader();
    switch (event) {
      case NOTHING -> {}
      case TRANSFER -> {
        NodeId next = NodeId.of(cluster.others(leader).get(0));
        tallies.in(leader, () -> tallies.member(leader).transferLeadership(next, PATIENCE));
      }
      case LEADER_KILLED -> cluster.crash(leader);
      case LEADER_CUT_OFF -> cluster.isolate(leader);
      case LEADER_STOPPED -> tallies.in(leader, () -> tallies.member(leader).stop(PATIENCE));
      case ALL_RESTARTED -> {
        MEMBERS.forEach(cluster::crash);
        MEMBERS.forEach(cluster::start);
      }
      case FORMED_AGAIN -> tallies.formAgain();
      case FORMED_AGAIN_IN_RUNNING_PROCESSES -> tallies.deleteAndFormAgain();
      case CLIENT_CUT_OFF -> {
        cluster.isolate("d");
        cluster.elapse(MINUTE.multipliedBy(3));
        cluster.heal();
      }
      case CLIENT_PAUSED -> {
        cluster.pause("d");
        cluster.elapse(MINUTE);
        cluster.resume("d");
      }
    }
    cluster.elapse(Duration.ofSeconds(5));
  }

  /**
   * The first command has no session, so its outcome would be unknown if the client sent it to a
   * leader that is gone.
   */
  @ParameterizedTest
  @EnumSource(Event.class)
  void the_first_request_of_an_idle_client_is_served_at_once_in_the_current_epoch(Event event) {
    List<DistantGroup> clients = restingClients(MANY);
    inject(event);
    Duration begin = cluster.now();

    RaftClient view = clients.get(0).withoutSession().inEpoch(0);
    assertThat(count(add(view))).isEqualTo(1);
    assertThat(view.epoch()).isEqualTo(tallies.member(tallies.leader()).epoch());
    assertThat(count(add(clients.get(1).inEpoch(view.epoch())))).isEqualTo(2);
    assertThat(tallies.in("d", () -> clients.get(2).read(ADD, ReadConsistency.lease(), PATIENCE)))
        .isInstanceOf(ReadOutcome.Answered.class);
    tallies.in("d", () -> clients.get(3).whenReady(Duration.ZERO));

    assertThat(cluster.now().minus(begin)).isLessThan(AT_ONCE);
  }

  @Test
  void a_resting_client_learns_of_a_new_epoch_without_a_request() {
    DistantGroup client = oneOfManyResting();
    tallies.deleteAndFormAgain();
    long epoch = tallies.member("a").epoch();
    assertThat(client.epoch()).isNotEqualTo(epoch);

    cluster.await("the new epoch", Duration.ofSeconds(30), () -> client.epoch() == epoch);
  }

  @Test
  void an_idle_client_keeps_its_session_when_a_member_of_another_epoch_answers_first() {
    oneOfManyResting();
    DistantGroup client =
        cluster.on(
            "d",
            system ->
                DistantGroup.at(
                    system, "tally", "pekko://application@a:2551", "pekko://application@d:2551"));
    RaftSession session = client.session(Duration.ofHours(1));
    assertThat(count(tallies.in("d", () -> session.propose(ADD, PATIENCE)))).isEqualTo(1);
    cluster.machine("d").run(() -> tallies.startMember("d", cluster.system("d")));
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(tallies.member("d").leadership()).isNotNull();

    assertThat(count(tallies.in("d", () -> session.propose(ADD, PATIENCE)))).isEqualTo(2);
  }

  @Test
  void a_resting_client_is_not_ready_once_the_group_has_lost_its_majority() {
    DistantGroup client = oneOfManyResting();
    for (String follower : cluster.others(tallies.leader(), "d")) {
      tallies.in(follower, () -> tallies.member(follower).stop(PATIENCE));
    }
    cluster.elapse(Duration.ofSeconds(5));

    assertIsNotReady(client);
  }

  @Test
  void a_resting_client_is_not_ready_once_it_is_cut_off() {
    DistantGroup client = oneOfManyResting();
    cluster.isolate("d");
    cluster.elapse(Duration.ofSeconds(5));

    assertIsNotReady(client);
    cluster.heal();
    tallies.in("d", () -> client.whenReady(Duration.ofSeconds(5)));
  }

  private void assertIsNotReady(DistantGroup client) {
    assertThatThrownBy(() -> tallies.in("d", () -> client.whenReady(Duration.ofSeconds(1))))
        .hasCauseInstanceOf(TimeoutException.class)
        .hasMessageContaining("no leader of the group 'tally' is found");
  }

  @Test
  void the_request_of_an_idle_client_times_out_at_its_deadline() {
    DistantGroup client = oneOfManyResting();
    cluster.isolate("d");
    cluster.elapse(Duration.ofSeconds(5));
    Duration begin = cluster.now();
    Duration timeout = Duration.ofSeconds(1);

    assertThat(tallies.in("d", () -> client.withoutSession().propose(ADD, timeout)))
        .isInstanceOf(Outcome.NoLeader.class);
    assertThat(cluster.now().minus(begin)).isBetween(timeout, timeout.plusMillis(20));
  }
}
