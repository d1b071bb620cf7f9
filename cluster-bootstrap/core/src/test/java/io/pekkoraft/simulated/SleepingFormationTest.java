package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.formation.FormationMessage;
import io.pekkoraft.cluster.formation.MembersReply;
import io.pekkoraft.cluster.formation.MembersRequest;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Flight;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests two kinds of periodic {@link FormationMessage} in a sleeping group, which is an idle group
 * that has stopped its heartbeats. First, learners and witnesses poll for the member list. Second,
 * if a group grew from a single founder, the other members keep telling that founder that the group
 * exists. Without these announcements, the founder would form a second group after losing its disk.
 * A sleeping group suspends these messages only while they are not needed.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class SleepingFormationTest extends SleepFixture {
  private static final String JOIN = "pekko-raft.node.join = true\n";
  private static final String LEARN = JOIN + "pekko-raft.node.learner = true\n";

  /**
   * The kind of group. If there is a learner or witness, it is member c. A grown group was founded
   * by member a alone, and the others joined later.
   */
  enum Shape {
    LEARNER,
    WITNESS,
    GROWN,
    GROWN_WITH_LEARNER
  }

  private final List<Flight> formationMessages = new ArrayList<>();

  private static String listed(String... entries) {
    return Stream.of(entries)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  private static String entry(String name) {
    return "{ id = %1$s, host = %1$s, port = 2551 }".formatted(name);
  }

  private ApplicationTestKit kit(Shape shape) {
    String both = listed(entry("a"), entry("b"));
    ApplicationTestKit grown = kit("").config("a", listed(entry("a"))).config("b", JOIN);
    return switch (shape) {
      case LEARNER -> kit("").config("a", both).config("b", both).config("c", LEARN);
      case WITNESS -> {
        String all = listed(entry("a"), entry("b"), entry("c").replace("}", ", witness = true }"));
        yield kit("").config("a", all).config("b", all).config("c", all);
      }
      case GROWN -> grown.config("c", JOIN);
      case GROWN_WITH_LEARNER -> grown.config("c", LEARN);
    };
  }

  private ApplicationCluster startAsleep(Shape shape, String leader) {
    return startAsleep(kit(shape), leader);
  }

  private ApplicationCluster startAsleep(ApplicationTestKit kit, String leader) {
    ApplicationCluster cluster = start(kit);
    awaitSleepOf(cluster.names());
    var unused = call(leader(), member -> member.transferLeadership(NodeId.of(leader), LIMIT));
    write(leader, ADD, LIMIT);
    awaitSleepOf(cluster.names());
    assertThat(leader()).isEqualTo(leader);
    cluster
        .network()
        .onSend(flight -> {
          if (flight.message() instanceof FormationMessage) {
            formationMessages.add(flight);
          }
        });
    return cluster;
  }

  /**
   * Runs for five seconds, and returns the nodes that sent a message of the given kind to {@code
   * process} in that time.
   */
  private List<String> sendersTo(String process, Class<? extends FormationMessage> kind) {
    formationMessages.clear();
    cluster().elapse(Duration.ofSeconds(5));
    return formationMessages.stream()
        .filter(flight -> kind.isInstance(flight.message()) && flight.to().name().equals(process))
        .map(flight -> flight.from().name())
        .distinct()
        .sorted()
        .toList();
  }

  @ParameterizedTest
  @EnumSource(Shape.class)
  void a_sleeping_group_sends_only_its_periodic_heartbeats(Shape shape) {
    ApplicationCluster cluster = startAsleep(shape, "b");
    cluster.elapse(Duration.ofSeconds(40)); // the first wake-up also renews the start numbers
    formationMessages.clear();
    long before = messages;

    cluster.elapse(Duration.ofSeconds(65));

    assertThat(formationMessages).isEmpty();
    assertThat(messages - before)
        .as("two wake-ups with six messages for each follower")
        .isEqualTo(24);
  }

  @ParameterizedTest
  @EnumSource(names = {"LEARNER", "WITNESS"})
  void a_learner_or_witness_resumes_polling_when_it_loses_its_sleeping_leader(Shape shape) {
    ApplicationCluster cluster = startAsleep(shape, "b");
    cluster.elapse(Duration.ofSeconds(2));

    cluster.cut("b", "c");
    cluster.elapse(FAILOVER);

    assertThat(sendersTo("a", MembersRequest.class)).containsExactly("c");
  }

  @ParameterizedTest
  @EnumSource(names = {"LEARNER", "WITNESS"})
  void a_learner_or_witness_that_misses_the_order_to_sleep_wakes_its_leader(Shape shape) {
    ApplicationCluster cluster = startAsleep(shape, "b");
    cluster.network().hold(flight -> flight.is(Sleep.class) && flight.to().name().equals("c"));
    call("b", member -> member.propose(ADD, LIMIT));
    awaitSleepOf(List.of("b"));
    assertThat(cluster.network().held()).isNotEmpty();
    cluster.network().holdNothing();
    cluster.network().dropHeld();

    cluster.elapse(Duration.ofSeconds(5));

    assertThat(call("c", RaftMember::status).leader()).hasToString("b");
  }

  /** The founder restarts at once, so the others have no time to notice its absence. */
  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void a_founder_forms_no_second_group_if_it_loses_its_disk_while_the_group_sleeps(String leader) {
    ApplicationCluster cluster = startAsleep(Shape.GROWN, leader);
    long epoch = member("b").epoch();
    cluster.elapse(Duration.ofSeconds(2));

    cluster.losePower("a");
    cluster.machine("a").disk().wipe();
    cluster.start("a");

    requireReturnOfFounderTo(epoch);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void a_sleeping_group_keeps_announcing_itself_to_an_absent_founder(String leader) {
    ApplicationCluster cluster = startAsleep(Shape.GROWN, leader);
    long epoch = member("b").epoch();
    cluster.crash("a");
    cluster.elapse(FAILOVER);
    awaitSleepOf(cluster.others("a"));

    assertThat(sendersTo("a", MembersReply.class)).containsExactly("b", "c");

    cluster.machine("a").disk().wipe();
    cluster.start("a");
    requireReturnOfFounderTo(epoch);
  }

  /**
   * The founder's member stops, but its process stays connected to follower c. So only the leader
   * can tell c that the founder is absent.
   */
  @Test
  void a_follower_announces_the_group_when_its_leader_cannot_reach_the_founder() {
    ApplicationCluster cluster = startAsleep(Shape.GROWN, "b");
    cluster.cut("a", "b");
    var unused = call("a", member -> member.stop(LIMIT));
    cluster.elapse(FAILOVER);
    awaitSleepOf(cluster.others("a"));

    assertThat(sendersTo("a", MembersReply.class)).contains("c");
  }

  /**
   * Only the leader is connected to the founder, so follower c cannot notice when the founder goes
   * away.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void a_follower_without_a_connection_to_the_founder_announces_the_group_in_time(int seed) {
    ApplicationCluster cluster = startAsleep(kit(Shape.GROWN).seed(seed), "b");
    cluster.cut("a", "c");
    cluster.elapse(Duration.ofSeconds(10));
    awaitSleepOf(cluster.names());
    cluster.elapse(Duration.ofMillis(3000 + 137L * seed));

    cluster.losePower("b");
    cluster.losePower("a");
    cluster.heal();

    requireNoWriteAfterLossOfFoundersDisk();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pekko-raft.formation.ask-again-after = 10 s",
        "pekko-raft { election-timeout = 150 ms, heartbeat-interval = 15 ms }"
      })
  void the_group_is_announced_within_an_election_timeout_whatever_the_settings(String settings) {
    ApplicationCluster cluster = startAsleep(kit(Shape.GROWN).config(settings), "b");
    cluster.losePower("b");
    cluster.losePower("a");
    cluster.elapse(Duration.ofMillis(2100));

    requireNoWriteAfterLossOfFoundersDisk();
  }

  /**
   * Restarts the founder on an empty disk, and checks that it confirms no write. While b is down,
   * the original group has no majority, so only a second group could confirm one.
   */
  private void requireNoWriteAfterLossOfFoundersDisk() {
    cluster().machine("a").disk().wipe();
    cluster().start("a");
    List<Outcome> outcomes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      var unused =
          cluster().on("a", system -> member("a").propose(ADD, FAILOVER).thenAccept(outcomes::add));
      cluster().elapse(Duration.ofMillis(20));
    }
    assertThat(outcomes).noneMatch(Outcome.Committed.class::isInstance);
  }

  @Test
  void announcements_resume_when_the_sleeping_founder_stops() {
    ApplicationCluster cluster = startAsleep(Shape.GROWN, "b");
    cluster.elapse(Duration.ofSeconds(2));

    var unused = call("a", member -> member.stop(LIMIT));

    assertThat(sendersTo("a", MembersReply.class)).containsExactly("b", "c");
  }

  @Test
  void the_absence_of_another_member_causes_no_announcement_to_the_founder() {
    ApplicationCluster cluster = startAsleep(Shape.GROWN, "b");
    cluster.crash("c");
    cluster.elapse(FAILOVER);
    awaitSleepOf(cluster.others("c"));

    assertThat(sendersTo("a", FormationMessage.class)).isEmpty();
  }

  private void requireReturnOfFounderTo(long epoch) {
    RaftMember founder = member("a");
    cluster()
        .always(
            "a leads no second group",
            () -> founder.leadership() == null || founder.epoch() == epoch);
    cluster().elapse(FAILOVER);
    awaitSleepOf(cluster().names());
    RaftStatus status = call("a", RaftMember::status);
    assertThat(status.group().incarnation()).isEqualTo(epoch);
    assertThat(status.configuration().isVoter(status.node())).isTrue();
    assertThat(sendersTo("a", FormationMessage.class)).isEmpty();
  }
}
