package io.pekkoraft.journal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.journal.machine.JournalMachine;
import io.pekkoraft.journal.placement.PlacementTable.Progress;
import io.pekkoraft.journal.placement.PlacementTable.Replicas;
import io.pekkoraft.journal.placement.PlacementTable.StorageNode;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The partitions p and q are on a, b and c, and d is a new storage node. */
class MoveStepsTest {
  private static final NodeId A = NodeId.of("a");
  private static final NodeId D = NodeId.of("d");
  private static final long HALF_A_MINUTE = Duration.ofSeconds(30).toNanos();
  private static final List<Move> MOVES =
      List.of(
          new Move("p", A, D),
          new Move("p", NodeId.of("b"), D),
          new Move("p", null, D),
          new Move("p", NodeId.of("b"), null));
  private static final PlacementTable TABLE =
      new PlacementTable(
          ids("abcd").stream()
              .collect(Collectors.toMap(id -> id, id -> new StorageNode("", 3, false))),
          Map.of("p", new Replicas(1, ids("abc")), "q", new Replicas(1, ids("abc"))),
          null,
          null);

  private static List<NodeId> ids(String letters) {
    return letters.chars().mapToObj(Character::toString).map(NodeId::of).toList();
  }

  private static List<MemberProgress> answering(String letters) {
    return ids(letters).stream()
        .map(id -> new MemberProgress(id, true, 0, 0, 1, 0, Duration.ZERO))
        .toList();
  }

  private static Configuration voters(String letters) {
    return new Configuration(ids(letters).stream().map(id -> new Member(id, 1, "")).toList());
  }

  private static RaftStatus status(
      NodeId node, Role role, long epoch, long term, Configuration members, String up) {
    return new RaftStatus(
        new GroupIdentity("cluster", "p", epoch),
        node,
        role,
        term,
        null,
        0,
        0,
        0,
        0,
        0,
        0,
        members,
        "",
        null,
        answering(up),
        "",
        false,
        null,
        1,
        Set.of());
  }

  private static RaftStatus leader(Configuration members, String up) {
    return status(A, Role.LEADER, 1, 5, members, up);
  }

  private static Configuration next(
      PlacementTable table, Configuration members, String up, String ready) {
    return MoveRule.next(table, leader(members, up), Set.copyOf(ids(ready)));
  }

  @Test
  void only_a_current_leader_of_the_same_epoch_can_prove_that_a_replica_was_removed() {
    RaftStatus own = status(D, Role.FOLLOWER, 1, 5, voters("abd"), "");
    assertThat(RemovalCheck.excludes(leader(voters("abc"), ""), own, true)).isTrue();
    assertThat(
            List.of(
                leader(voters("abd"), ""),
                leader(voters("abd").jointWith(voters("abc")), ""),
                status(A, Role.FOLLOWER, 1, 5, voters("abc"), ""),
                status(A, Role.LEADER, 2, 5, voters("abc"), ""),
                status(A, Role.LEADER, 1, 4, voters("abc"), "")))
        .noneMatch(other -> RemovalCheck.excludes(other, own, true));
  }

  @Test
  void a_working_replica_is_dropped_only_if_enough_others_work() {
    PlacementTable table =
        TABLE.withReplicas("p", new Replicas(1, ids("abcd"))).withMove(new Move("p", D, null));
    assertThat(next(table, voters("abcd"), "abcd", "abcd")).isEqualTo(voters("abc"));
    assertThat(next(table, voters("abcd"), "abd", "abd")).isEqualTo(voters("abcd"));
    assertThat(next(table, voters("abcd"), "abcd", "abd")).isEqualTo(voters("abcd"));
    assertThat(next(table, voters("abd"), "ab", "ab")).isEqualTo(voters("abd"));
  }

  @Test
  void a_standby_takes_the_place_of_a_voter_that_is_dropped() {
    PlacementTable table =
        TABLE.withReplicas("p", new Replicas(1, ids("abcd"))).withMove(new Move("p", A, null));
    Configuration members = voters("abc").withLearner(new Member(D, 1, ""));
    assertThat(next(table, members, "abcd", "abcd")).isEqualTo(voters("bcd"));
    assertThat(next(table, members, "abcd", "abc")).isEqualTo(members);
    assertThat(next(table, members, "abc", "abc")).isEqualTo(members);
  }

  /** A member's store can be broken although the member responds and has the whole log. */
  @Test
  void no_step_of_a_random_move_trades_a_working_copy_for_a_failed_one() {
    int promotions = 0;
    for (int seed = 1; seed <= 500; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Move move = MOVES.get(random.nextInt(MOVES.size()));
      Configuration members =
          move.to() == null
              ? voters("abcd")
              : voters("abc").withLearner(new Member(D, 1, "", false, true));
      if (random.nextBoolean()) {
        members = members.withLearner(new Member(NodeId.of("e"), 1, "")); // a standby
      }
      for (int step = 0; step < 5; step++) {
        String up = "a" + most("bcde", random);
        String ready = most(up, random);
        List<NodeId> holders =
            members.members().stream().filter(it -> !it.onlyLearns()).map(Member::id).toList();
        PlacementTable table = TABLE.withReplicas("p", new Replicas(1, holders)).withMove(move);

        Configuration next = next(table, members, up, ready);

        String what =
            "seed %d: %s gives %s, and the ready nodes are %s"
                .formatted(seed, move, next.describe(), ready);
        assertThat(workingVoters(next, ready))
            .as(what)
            .isGreaterThanOrEqualTo(Math.min(3, workingVoters(members, ready)));
        if (next.isVoter(D) && !members.isVoter(D)) {
          assertThat(ready).as(what).contains("d");
          promotions++;
        }
        members = next;
      }
    }
    assertThat(promotions).isGreaterThan(100);
  }

  private static String most(String letters, SplittableRandom random) {
    return letters
        .chars()
        .filter(letter -> random.nextInt(4) > 0)
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  private static long workingVoters(Configuration members, String ready) {
    return ids(ready).stream().filter(members::isVoter).count();
  }

  @Test
  void a_move_is_replaced_by_another_if_it_never_starts_but_not_if_it_is_only_slow() {
    Planner planner = new Planner(1);
    PlacementTable table = planner.plan(TABLE, answering("abcd"), 0);
    assertThat(planner.plan(table, answering("abcd"), 0).move()).hasToString("p from a to d");

    table = planner.plan(table, answering("abcd"), HALF_A_MINUTE).withProgress(new Progress(7, 9));
    assertThat(table.move()).hasToString("q from a to d");
    assertThat(planner.plan(table, answering("abcd"), 2 * HALF_A_MINUTE)).isEqualTo(table);
    assertThat(planner.plan(table, answering("abcd"), 9 * HALF_A_MINUTE)).isEqualTo(table);
  }

  @Test
  void a_stalled_move_gets_another_target_and_a_longer_timeout() {
    Planner planner = new Planner(1);
    List<MemberProgress> all = answering("abcde");
    PlacementTable five = TABLE.withNode(NodeId.of("e"), new StorageNode("", 3, false));
    PlacementTable table = planner.plan(five, all, 0);
    assertThat(table.move()).hasToString("p from a to d");

    // The target applies nothing, but its lag still goes up and down, which is not progress.
    planner.plan(table.withProgress(new Progress(0, 0)), all, 0);
    planner.plan(table.withProgress(new Progress(5, 0)), all, HALF_A_MINUTE);
    table = planner.plan(table.withProgress(new Progress(0, 0)), all, 2 * HALF_A_MINUTE);
    assertThat(table.move()).hasToString("p from a to e");
    assertThat(planner.takeGivenUp()).isOne();

    table = table.withProgress(new Progress(0, 0));
    assertThat(planner.plan(table, all, 2 * HALF_A_MINUTE)).isEqualTo(table);
    assertThat(planner.plan(table, all, 5 * HALF_A_MINUTE)).isEqualTo(table);
    assertThat(planner.plan(table, all, 6 * HALF_A_MINUTE).move()).hasToString("q from a to d");
  }

  @Test
  void a_slow_move_continues_until_a_retired_node_makes_another_move_more_urgent() {
    Planner planner = new Planner(1);
    List<MemberProgress> all = answering("abcd");
    PlacementTable table = planner.plan(TABLE, all, 0);
    for (int i = 0; i < 10; i++) {
      table = table.withProgress(new Progress(i, 100 - i));
      assertThat(planner.plan(table, all, i * HALF_A_MINUTE)).isEqualTo(table);
    }

    table = planner.plan(table.withRetired(NodeId.of("b"), true), all, 10 * HALF_A_MINUTE);
    assertThat(table.move()).hasToString("q from b to d");
    assertThat(planner.takeGivenUp()).isZero();
  }

  @Test
  void a_node_is_forgotten_when_it_has_left_and_has_no_replica() {
    Planner planner = new Planner(1);
    assertThat(planner.plan(TABLE, answering("ab"), 0)).isEqualTo(TABLE);
    assertThat(planner.plan(TABLE, answering("ab"), HALF_A_MINUTE).nodes())
        .containsOnlyKeys(ids("abc"));
  }

  @Test
  void the_table_is_replaced_only_by_a_valid_command_that_expects_the_current_table() {
    PlacementMachine machine = new PlacementMachine(JournalMachine.NEWEST_VERSION);
    PlacementTable moving = TABLE.withMove(new Move("p", null, D)).withProgress(new Progress(1, 2));
    byte[] valid = PlacementMachine.replace(TABLE, moving);
    assertThat(machine.apply(1, PlacementMachine.replace(PlacementTable.EMPTY, TABLE)))
        .containsExactly(1);
    assertThat(
            List.of(
                new byte[0],
                Arrays.copyOf(valid, valid.length + 1),
                PlacementMachine.replace(moving, moving),
                PlacementMachine.replace(PlacementTable.EMPTY, moving)))
        .allMatch(command -> machine.apply(2, command)[0] == 0);
    assertThat(machine.apply(3, valid)).containsExactly(1);
    assertThat(TableFormat.decode(machine.query(new byte[0]))).isEqualTo(moving);
  }
}
