package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.ForwardedWrite.Event;
import io.pekkoraft.testkit.ForwardedWrite.Group;
import io.pekkoraft.testkit.ForwardedWrite.Move;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A follower forwards a write to the leader ({@link ForwardedWrite}). The tests play the resulting
 * flushes and messages in every possible order. An order may also contain one other event, such as
 * a restart, at any position. Every prefix of an order is played too, which simulates the loss of
 * the remaining messages. If several orders look the same to the leader and to the follower, only
 * one of them is played.
 */
@Tag("sweep")
class FollowerCommitSearchTest {
  private final Set<List<List<Move>>> played = new HashSet<>();
  private int firstAtFollower;

  @ParameterizedTest
  @EnumSource
  void no_write_is_lost_and_no_read_is_stale_in_any_kind_of_group_and_any_order_of_steps(
      Group group) {
    search(group, Event.NONE, List.of());

    assertThat(firstAtFollower > 0).isEqualTo(group.commitsAtFollower);
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void no_write_is_lost_and_no_read_is_stale_if_another_event_happens_between_any_two_steps(
      Event event) {
    search(Group.THREE_VOTERS, event, List.of());

    assertThat(firstAtFollower).isPositive();
  }

  private void search(Group group, Event event, List<Move> order) {
    if (!played.add(List.of(seenBy("a", order), seenBy("b", order)))) {
      return;
    }
    ForwardedWrite write = new ForwardedWrite(group, event, group + ", " + event + ", " + order);
    order.forEach(write::play);
    List<Move> possible = write.possibleMoves();
    if (event == Event.NONE || order.contains(Move.EVENT)) {
      write.readAndRecover();
      firstAtFollower += write.wasCommittedFirstAtFollower() ? 1 : 0;
    }
    for (Move next : possible) {
      List<Move> longer = new ArrayList<>(order);
      longer.add(next);
      search(group, event, longer);
    }
  }

  private static List<Move> seenBy(String member, List<Move> order) {
    return order.stream().filter(move -> move.members.contains(member)).toList();
  }
}
