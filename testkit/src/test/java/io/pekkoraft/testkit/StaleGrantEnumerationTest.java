package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.testkit.quality.QualityFigures;
import io.pekkoraft.testkit.scenario.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks every delivery order of the race in {@link StaleGrantTest}.
 *
 * <p>A follower has asked for pre-votes. Both the grants and some messages from the leader are in
 * flight. Any of them may be lost, and a grant may be duplicated or belong to the previous round. A
 * grant may count only if it belongs to the current round and arrives before any message from the
 * leader (thesis 9.6). Each order runs in a new group, and is compared with {@link
 * #expectsElection}.
 */
@Tag("sweep")
class StaleGrantEnumerationTest {
  private static final String LEADER = "a";
  private static final String ASKER = "b";

  /** A message in flight to the member that asks for pre-votes. */
  private enum InFlight {
    GRANT_C("c", true),
    GRANT_D("d", true),
    GRANT_E("e", true),
    /** The old grants belong to the previous round. */
    OLD_GRANT_C("c", false),
    OLD_GRANT_D("d", false),
    HEARTBEAT("", false),
    APPEND("", false),
    SNAPSHOT_PART("", false);

    final String voter;
    final boolean counts;

    InFlight(String voter, boolean counts) {
      this.voter = voter;
      this.counts = counts;
    }

    boolean isLeaderContact() {
      return voter.isEmpty();
    }
  }

  /** The model: an election starts if a majority grants before any message from the leader. */
  private static boolean expectsElection(int size, List<InFlight> order) {
    Set<String> granted = new HashSet<>();
    for (InFlight flight : order) {
      if (flight.isLeaderContact()) {
        return false;
      }
      if (flight.counts) {
        granted.add(flight.voter);
      }
      if (granted.size() + 1 > size / 2) {
        return true;
      }
    }
    return false;
  }

  /**
   * A group in which b has begun its second pre-vote round. The network holds the grants of both
   * rounds, and the leader's messages.
   */
  private static final class Run {
    final Stage stage;
    final long term;
    final HardState onDisk;
    final long firstRound;

    Run(int size) {
      stage = new Stage(size, Cluster.SETTINGS, 0, "an order of stale grants");
      stage.timeouts(ASKER, List.of(Duration.ofMillis(1200), Duration.ofMillis(1000)));
      for (String other : stage.cluster().members().subList(2, size)) {
        stage.timeouts(other, List.of(Duration.ofMillis(1950)));
      }
      stage.cluster().members().forEach(stage.cluster()::start);
      must(
          "a leads",
          stage.await(() -> stage.cluster().member(LEADER).isLeader(), Cluster.ELECTION_LIMIT));
      must(
          "all members converge",
          stage.await(() -> stage.isConverged(stage.cluster().members()), Duration.ofSeconds(1)));
      stage.messages().hold(e -> isFrom(e, LEADER) && isLeaderContact(e.message()));
      stage.messages().hold(e -> e.message() instanceof PreVoteReply);
      stage.cluster().elapse(Duration.ofMillis(150));
      stage.propose(LEADER, 16, Duration.ofSeconds(30), outcome -> {});
      must("b starts a pre-vote", stage.await(this::isPreCandidate, Duration.ofSeconds(2)));
      firstRound = latestRound();
      must(
          "b starts a second pre-vote",
          stage.await(() -> latestRound() > firstRound, Duration.ofSeconds(2)));
      stage.cluster().elapse(Duration.ofMillis(3));
      term = stage.cluster().term(ASKER);
      onDisk = stage.cluster().member(ASKER).disk().hardState();
    }

    private static void must(String what, boolean holds) {
      assertThat(holds).as(what).isTrue();
    }

    private boolean isPreCandidate() {
      return stage.cluster().role(ASKER) == RaftStatus.Role.PRE_CANDIDATE;
    }

    private long latestRound() {
      return stage.messages().sent(e -> isFrom(e, ASKER)).stream()
          .filter(e -> e.message() instanceof PeerMessage.PreVoteRequest)
          .mapToLong(e -> ((PeerMessage.PreVoteRequest) e.message()).round())
          .max()
          .orElse(0);
    }

    private static boolean isFrom(Envelope envelope, String from) {
      return envelope.header().from().value().equals(from);
    }

    private static boolean isLeaderContact(PeerMessage message) {
      return message instanceof Heartbeat || message instanceof AppendEntries;
    }

    void deliver(InFlight flight) {
      if (flight == InFlight.SNAPSHOT_PART) {
        LogPosition position = new LogPosition(term, 100);
        SnapshotDescriptor snapshot =
            new SnapshotDescriptor(
                position, 1, stage.simulation().configuration(), "100-1", 64, "0");
        stage
            .messages()
            .inject(
                LEADER,
                ASKER,
                new InstallSnapshot(term, snapshot, 0, new Bytes(new byte[32]), 1, 0),
                null);
        return;
      }
      List<Envelope> matching = stage.messages().held(e -> matches(e, flight));
      must(flight + " is on its way", !matching.isEmpty());
      stage.cluster().deliver(matching.get(0)); // stays held, so it can be delivered twice
    }

    private boolean matches(Envelope envelope, InFlight flight) {
      if (!envelope.header().to().equals(NodeId.of(ASKER))) {
        return false;
      }
      PeerMessage message = envelope.message();
      if (flight.isLeaderContact()) {
        return flight == InFlight.HEARTBEAT
            ? message instanceof Heartbeat
            : message instanceof AppendEntries append && !append.slice().isEmpty();
      }
      return message instanceof PreVoteReply reply
          && reply.verdict().granted()
          && isFrom(envelope, flight.voter)
          && (reply.round() > firstRound) == flight.counts;
    }

    boolean stoodForElection() {
      return !stage
          .messages()
          .sent(e -> isFrom(e, ASKER) && e.message() instanceof VoteRequest)
          .isEmpty();
    }
  }

  /** Runs one delivery order, and returns whether it led to an election. */
  private static boolean play(int size, List<InFlight> order) {
    Run run = new Run(size);
    order.forEach(run::deliver);
    boolean promoted = expectsElection(size, order);
    assertThat(run.stoodForElection()).as("%s of %s", order, size).isEqualTo(promoted);
    if (promoted) {
      assertThat(run.stage.cluster().term(ASKER)).isEqualTo(run.term + 1);
    } else {
      boolean heard = order.stream().anyMatch(InFlight::isLeaderContact);
      if (heard) {
        assertThat(run.stage.cluster().role(ASKER)).isEqualTo(RaftStatus.Role.FOLLOWER);
        run.stage.cluster().elapse(Duration.ofMillis(999)); // just under the election timeout
        assertThat(run.stoodForElection()).as("%s of %s, later", order, size).isFalse();
      }
      assertThat(run.stage.cluster().term(ASKER)).isEqualTo(run.term);
      assertThat(run.stage.cluster().member(ASKER).disk().hardState()).isEqualTo(run.onDisk);
    }
    run.stage.messages().dropHeld(e -> true);
    run.stage.messages().holdNoMore();
    boolean led =
        run.stage.await(
            () ->
                run.stage.cluster().members().stream()
                    .anyMatch(m -> run.stage.cluster().member(m).isLeader()),
            Cluster.ELECTION_LIMIT);
    assertThat(led).as("%s of %s: the group has a leader afterwards", order, size).isTrue();
    return promoted;
  }

  /**
   * Runs each distinct order of each subset of the remaining messages. Counts the runs without an
   * election in {@code counts[0]}, and the others in {@code counts[1]}.
   */
  private static void enumerate(
      int size, List<InFlight> chosen, SortedMap<InFlight, Integer> left, long[] counts) {
    counts[play(size, chosen) ? 1 : 0]++;
    for (InFlight next : List.copyOf(left.keySet())) {
      TreeMap<InFlight, Integer> rest = new TreeMap<>(left);
      rest.merge(next, -1, (one, other) -> one + other == 0 ? null : one + other);
      List<InFlight> longer = new ArrayList<>(chosen);
      longer.add(next);
      enumerate(size, longer, rest, counts);
    }
  }

  private static long[] enumerate(int size, InFlight... flights) {
    TreeMap<InFlight, Integer> left = new TreeMap<>();
    for (InFlight flight : flights) {
      left.merge(flight, 1, Integer::sum);
    }
    long[] counts = new long[2];
    enumerate(size, List.of(), left, counts);
    return counts;
  }

  private static long[] sum(long[]... all) {
    long[] sum = new long[2];
    for (long[] counts : all) {
      sum[0] += counts[0];
      sum[1] += counts[1];
    }
    assertThat(sum).doesNotContain(0);
    return sum;
  }

  @Test
  void in_every_order_only_current_grants_that_arrive_before_leader_contact_count() {
    long[] three = ofThreeMembers();
    long[] five = ofFiveMembers();
    QualityFigures.of("Stale pre-vote grants")
        .add("delivery orders, three members", three[0] + three[1])
        .add("orders that lead to an election, three members", three[1])
        .add("delivery orders, five members", five[0] + five[1])
        .add("orders that lead to an election, five members", five[1])
        .add("elections by a grant that came after the leader was heard", 0)
        .write();
  }

  private static long[] ofThreeMembers() {
    return sum(
        enumerate(
            3,
            InFlight.GRANT_C,
            InFlight.GRANT_C,
            InFlight.OLD_GRANT_C,
            InFlight.HEARTBEAT,
            InFlight.APPEND),
        enumerate(
            3,
            InFlight.GRANT_C,
            InFlight.GRANT_C,
            InFlight.OLD_GRANT_C,
            InFlight.SNAPSHOT_PART,
            InFlight.HEARTBEAT));
  }

  private static long[] ofFiveMembers() {
    return sum(
        enumerate(
            5,
            InFlight.GRANT_C,
            InFlight.GRANT_D,
            InFlight.GRANT_E,
            InFlight.HEARTBEAT,
            InFlight.APPEND),
        enumerate(
            5,
            InFlight.GRANT_C,
            InFlight.GRANT_C,
            InFlight.GRANT_D,
            InFlight.OLD_GRANT_D,
            InFlight.HEARTBEAT),
        enumerate(
            5,
            InFlight.GRANT_C,
            InFlight.GRANT_C,
            InFlight.GRANT_D,
            InFlight.OLD_GRANT_D,
            InFlight.APPEND),
        enumerate(
            5,
            InFlight.GRANT_C,
            InFlight.GRANT_C,
            InFlight.GRANT_D,
            InFlight.OLD_GRANT_D,
            InFlight.SNAPSHOT_PART),
        enumerate(
            5,
            InFlight.GRANT_C,
            InFlight.OLD_GRANT_C,
            InFlight.GRANT_D,
            InFlight.OLD_GRANT_D,
            InFlight.HEARTBEAT));
  }
}
