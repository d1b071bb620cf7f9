package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.invariant.Invariants;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A write that the follower {@code b} of a journal partition has forwarded to the leader {@code a}.
 * The caller chooses when each flush of this write ends, and when each message about it arrives.
 * The simulator's invariants check the commits and the reads.
 */
final class ForwardedWrite {
  enum Group {
    THREE_VOTERS(3, true),
    TWO_VOTERS(2, true),
    FOUR_VOTERS(4, false),
    C_IS_WITNESS(3, true),
    B_IS_LEARNER(3, false),
    B_IS_OF_OLDER_RELEASE(3, false),
    /** The disk of b ends with an uncommitted entry of an earlier term. */
    FIGURE_8(3, true);

    private final int size;
    final boolean commitsAtFollower;

    Group(int size, boolean commitsAtFollower) {
      this.size = size;
      this.commitsAtFollower = commitsAtFollower;
    }
  }

  enum Event {
    NONE,
    READS,
    C_WRITES,
    A_RESTARTS,
    B_RESTARTS,
    ALL_LOSE_POWER,
    A_LOSES_ITS_DISK,
    B_LOSES_ITS_DISK,
    A_IS_CUT_OFF,
    ELECTION_WITHOUT_B,
    TRANSFER_TO_C,
    B_IS_REMOVED
  }

  enum Move {
    A_FLUSHES("a"),
    B_GETS_ENTRY("b"),
    B_FLUSHES("b"),
    B_GETS_NOTICE("b"),
    B_ACKNOWLEDGES("a"),
    C_STORES_AND_ACKNOWLEDGES("a"),
    EVENT("a", "b");

    /** The members that can observe this move: {@code a}, {@code b} or both. */
    @SuppressWarnings("ImmutableEnumChecker") // the set is unmodifiable
    final Set<String> members;

    Move(String... members) {
      this.members = Set.of(members);
    }
  }

  /** Long enough for two round trips and a flush. */
  private static final Duration PAUSE = Duration.ofMillis(5);

  private static final Duration ELECTION = Duration.ofMillis(2_100);

  /**
   * The maximum age of the state for a read that accepts stale data. It is long enough that a
   * follower with regular heartbeats can answer such a read.
   */
  private static final Duration AGE = Cluster.SETTINGS.heartbeatInterval().multipliedBy(4);

  private static final List<ReadConsistency> READS =
      List.of(
          ReadConsistency.lease(),
          ReadConsistency.linearizable(),
          ReadConsistency.atMost(AGE),
          ReadConsistency.local());

  private final Simulator simulation;
  private final Cluster cluster;
  private final Event event;
  private final Set<Move> left = EnumSet.allOf(Move.class);

  ForwardedWrite(Group group, Event event, String description) {
    this.event = event;
    int witnesses = group == Group.C_IS_WITNESS ? 1 : 0;
    simulation = CheckedSimulator.of(group.size, witnesses, 0, Cluster.SETTINGS, 0, 1, description);
    cluster = new Cluster(simulation);
    form(group);
    long term = cluster.term("a");
    simulation.network().hold(sent -> sent.message().term() == term && isHeld(sent));
    cluster.holdWrites("a");
    cluster.holdWrites("b");
    cluster.propose("b");
    cluster.elapse(PAUSE);
  }

  private void form(Group group) {
    simulation.options().usePolicy(GroupPolicy.PARTITION);
    if (group == Group.B_IS_OF_OLDER_RELEASE) {
      long older = Feature.FOLLOWER_COMMIT.removeFrom(Feature.ALL);
      simulation.options().giveFeatures(node -> node.index() == 1 ? older : Feature.ALL);
    }
    cluster.members().forEach(cluster::start);
    electA();
    if (group == Group.B_IS_LEARNER) {
      cluster.awaitChanged(cluster.changeMembers("a", List.of("a", "c"), List.of("b")));
    }
    cluster.elapse(250);
    if (group == Group.FIGURE_8) {
      cluster.holdTo(AppendEntries.class, "c");
      cluster.hold(AppendReply.class);
      cluster.propose("a");
      cluster.elapse(PAUSE);
      cluster.restart("a");
      electA();
      cluster.holdTo(AppendEntries.class, "c");
      cluster.holdWrites("b");
      cluster.elapse(150);
    }
  }

  private void electA() {
    cluster.onlyMayWin("a");
    assertThat(cluster.awaitLeader()).isEqualTo("a");
    cluster.holdNoMore();
    cluster.discardHeld();
  }

  /**
   * Returns whether the network holds a message back. The heartbeat replies of b are held too,
   * because they would acknowledge the entry.
   */
  private static boolean isHeld(Envelope sent) {
    return sent.message() instanceof AppendEntries
        || to("b", FlushNotice.class).test(sent)
        || fromB(AppendReply.class).or(fromB(HeartbeatReply.class)).test(sent);
  }

  private static Predicate<Envelope> to(String member, Class<? extends PeerMessage> kind) {
    return sent -> kind.isInstance(sent.message()) && sent.header().to().value().equals(member);
  }

  private static Predicate<Envelope> fromB(Class<? extends PeerMessage> kind) {
    return sent -> kind.isInstance(sent.message()) && sent.header().from().value().equals("b");
  }

  private static Predicate<Envelope> messagesOf(Move move) {
    return switch (move) {
      case B_GETS_ENTRY -> to("b", AppendEntries.class);
      case B_GETS_NOTICE -> to("b", FlushNotice.class);
      case B_ACKNOWLEDGES -> fromB(AppendReply.class);
      case C_STORES_AND_ACKNOWLEDGES -> to("c", AppendEntries.class);
      case A_FLUSHES, B_FLUSHES, EVENT -> sent -> false;
    };
  }

  List<Move> possibleMoves() {
    return left.stream().filter(this::isPossible).toList();
  }

  private boolean isPossible(Move move) {
    return switch (move) {
      case A_FLUSHES -> isWriting(cluster.member("a"));
      case B_FLUSHES -> isWriting(cluster.member("b"));
      case EVENT -> event != Event.NONE;
      default -> simulation.network().held().stream().anyMatch(messagesOf(move));
    };
  }

  private static boolean isWriting(SimulatedMember member) {
    return member.state().log().lastHash() != member.disk().lastHash();
  }

  void play(Move move) {
    left.remove(move);
    switch (move) {
      case A_FLUSHES -> cluster.releaseWrites("a");
      case B_FLUSHES -> cluster.releaseWrites("b");
      case EVENT -> playEvent();
      default -> simulation.network().release(messagesOf(move), Integer.MAX_VALUE);
    }
    cluster.elapse(PAUSE);
  }

  private void playEvent() {
    switch (event) {
      case NONE -> {}
      case READS -> readEverywhere();
      case C_WRITES -> cluster.propose("c");
      case A_RESTARTS -> losePower("a");
      case B_RESTARTS -> losePower("b");
      case ALL_LOSE_POWER -> cluster.members().forEach(this::losePower);
      case A_LOSES_ITS_DISK -> loseDisk("a");
      case B_LOSES_ITS_DISK -> loseDisk("b");
      case A_IS_CUT_OFF -> {
        cluster.isolate("a");
        cluster.elapse(ELECTION);
      }
      case ELECTION_WITHOUT_B -> {
        cluster.isolate("b");
        losePower("a");
        cluster.elapse(ELECTION);
      }
      case TRANSFER_TO_C -> cluster.transfer("a", "c");
      case B_IS_REMOVED -> cluster.changeMembers("a", "a", "c");
    }
  }

  private void losePower(String member) {
    cluster.crash(member, false);
    cluster.start(member);
  }

  private void loseDisk(String member) {
    cluster.crash(member);
    cluster.wipe(member);
    cluster.start(member);
  }

  /**
   * Reads at every member while the heartbeat replies of b are held back, and again after they have
   * reached the leader. Then the other held messages are lost, and the group has to commit another
   * entry without losing any committed one.
   */
  void readAndRecover() {
    readEverywhere();
    cluster.elapse(AGE);
    readEverywhere();
    simulation.network().release(fromB(HeartbeatReply.class), Integer.MAX_VALUE);
    readEverywhere();
    cluster.discardHeld();
    cluster.holdNoMore();
    cluster.heal();
    cluster.members().forEach(cluster::releaseWrites);
    cluster.elapse(PAUSE);
    for (int attempt = 0; attempt < 5; attempt++) {
      Operation next = cluster.propose(cluster.awaitLeader());
      cluster.await("the write ends", Duration.ofSeconds(5), () -> next.outcome() != null);
      if (next.isCommitted()) {
        readEverywhere();
        return;
      }
      cluster.elapse(ELECTION);
    }
    throw new AssertionError(cluster.report("the group commits nothing"));
  }

  private void readEverywhere() {
    for (SimulatedMember member : simulation.nodes()) {
      for (ReadConsistency level : READS) {
        simulation.operations().read(member, new byte[0], level, ELECTION, outcome -> {});
      }
      cluster.elapse(PAUSE);
    }
  }

  boolean wasCommittedFirstAtFollower() {
    return Invariants.of(simulation).commits().firstAtFollowers() > 0;
  }
}
