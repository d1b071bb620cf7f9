package io.pekkoraft.role.replication;

import static io.pekkoraft.role.Messages.appendAccepted;
import static io.pekkoraft.role.Messages.appendEntries;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.slice;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.role.Messages;
import io.pekkoraft.role.OutcomeTest.Request;
import io.pekkoraft.role.RoleUnderTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower at which a reader waits learns of a commit at once, and the others cost nothing. */
class CommitNoticesTest {
  private static final LogEntry[] LOG = terms(1, 1, 1);

  private static AppendReply acceptance(RoleUnderTest leader, NodeId from) {
    AppendEntries append = leader.lastTo(from, AppendEntries.class);
    return appendAccepted(append.term())
        .sentNanos(append.sentNanos())
        .previousIndex(append.slice().previous().index())
        .index(append.slice().lastIndex())
        .build();
  }

  private static List<Long> announcedTo(RoleUnderTest leader, NodeId follower) {
    return leader.sentTo(follower, Heartbeat.class).stream().map(Heartbeat::commitIndex).toList();
  }

  private static RoleUnderTest followerWithUncommittedEntry() {
    RoleUnderTest follower = RoleUnderTest.follower(1);
    follower.greeted();
    follower.from(B, appendEntries(1, slice(LOG, 0, 2)).commitIndex(1));
    return follower;
  }

  private static void readNotBefore(RoleUnderTest node, long index) {
    node.deliver(
        new NodeCommand.Proposals(List.of(Request.read(3, ReadConsistency.notBefore(index)))));
  }

  private static List<Boolean> awaited(RoleUnderTest follower, NodeId leader) {
    return follower.sentTo(leader, AppendReply.class).stream().map(AppendReply::isAwaited).toList();
  }

  @Test
  void the_leader_tells_only_the_follower_with_readers_and_only_once() {
    RoleUnderTest leader = RoleUnderTest.leader(1);
    long last = leader.state().log().lastIndex();
    leader.from(B, acceptance(leader, B));
    leader.from(C, acceptance(leader, C).awaited());
    leader.from(B, acceptance(leader, B));

    assertThat(announcedTo(leader, B)).isEmpty();
    assertThat(announcedTo(leader, C)).containsExactly(last);
  }

  @Test
  void the_notice_follows_when_the_leaders_own_disk_completes_the_majority() {
    RoleUnderTest leader = RoleUnderTest.follower(1).win();
    leader.from(B, acceptance(leader, B).awaited());
    assertThat(announcedTo(leader, B)).isEmpty();

    leader.persistAll();
    assertThat(announcedTo(leader, B)).containsExactly(leader.state().log().lastIndex());
  }

  @Test
  void a_follower_reports_a_read_or_a_state_machine_that_waits() {
    RoleUnderTest follower = followerWithUncommittedEntry().persistAll();
    readNotBefore(follower, 1);
    assertThat(awaited(follower, B)).containsExactly(false);

    follower.ports.hasWaiters = true;
    follower.from(B, appendEntries(1, slice(LOG, 2, 3)).commitIndex(2));
    assertThat(awaited(follower.persistAll(), B)).containsExactly(false, true);
  }

  @Test
  void a_read_that_comes_after_the_reply_repeats_it_once_when_the_entries_are_durable() {
    RoleUnderTest follower = followerWithUncommittedEntry();
    readNotBefore(follower, 2);
    readNotBefore(follower, 2);
    assertThat(awaited(follower, B)).isEmpty();

    assertThat(awaited(follower.persistAll(), B)).containsExactly(false, true);
  }

  @Test
  void a_reply_is_not_repeated_to_the_next_leader() {
    RoleUnderTest follower = followerWithUncommittedEntry().persistAll();
    follower.from(C, Messages.heartbeat(2));
    readNotBefore(follower, 2);

    assertThat(awaited(follower.persistAll(), C)).isEmpty();
  }
}
