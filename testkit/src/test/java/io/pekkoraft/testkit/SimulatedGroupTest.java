package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the {@link RaftGroup} of a simulated member. */
class SimulatedGroupTest {
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final byte[] ONE = {1};

  /** A ledger whose command 0 asks for an effect that never ends. */
  private static final class WithEffects extends Ledger {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (command[0] == 0) {
        context.effect(command);
      }
      return apply(context.index(), command);
    }

    @Override
    public CompletionStage<?> carryOut(Effect effect) {
      return new CompletableFuture<>();
    }
  }

  private final Cluster cluster = RaftTestKit.of(WithEffects::new).start();
  private final String leader = cluster.awaitLeader();
  private final RaftGroup group = cluster.group(leader);

  @Test
  void the_group_and_its_sessions_have_the_epoch_of_its_identity() {
    RaftSession session = group.inEpoch(0).session(LIMIT);

    assertThat(cluster.await(session.propose(ONE, LIMIT)).isAnswered()).isTrue();

    long epoch = cluster.await(group.status()).group().incarnation();
    assertThat(List.of(group.epoch(), session.epoch())).containsOnly(epoch).doesNotContain(0L);
  }

  @Test
  void a_view_of_another_epoch_rejects_every_request() {
    RaftClient view = group.inEpoch(group.epoch() + 1);

    ReadOutcome read = cluster.await(view.read(ONE, ReadConsistency.local(), LIMIT));
    assertThat(
            List.of(
                ((ReadOutcome.Refused) read).why(),
                cluster.await(view.propose(ONE, LIMIT)),
                cluster.await(view.proposeOnce("key", LIMIT, ONE, LIMIT)),
                cluster.await(view.session(LIMIT).propose(ONE, LIMIT))))
        .extracting(Outcome::cause)
        .containsOnly(Cause.OTHER_EPOCH);
    RaftSession present = view.inEpoch(group.epoch()).session(LIMIT);
    assertThat(cluster.await(present.propose(ONE, LIMIT)).isAnswered()).isTrue();
  }

  @Test
  void the_end_of_a_session_is_confirmed_unless_its_member_is_down() {
    List<RaftSession> sessions =
        List.of(group.session(Duration.ofHours(1)), group.session(Duration.ofHours(1)));
    sessions.forEach(session -> cluster.await(session.propose(ONE, LIMIT)));

    assertThat(cluster.await(sessions.get(0).closeAsync())).isTrue();
    cluster.crash(leader);
    assertThat(cluster.serving(() -> sessions.get(1).closeAsync().toCompletableFuture().get()))
        .isFalse();
  }

  @Test
  void a_snapshot_includes_what_the_member_has_applied() {
    Outcome.Committed last = (Outcome.Committed) cluster.await(group.propose(ONE, LIMIT));

    assertThat(cluster.await(group.snapshot(LIMIT))).isGreaterThanOrEqualTo(last.index());
  }

  @Test
  void an_effect_is_listed_until_it_is_given_up() {
    cluster.await(group.propose(new byte[1], LIMIT));
    assertThat(group.waitingEffects().count()).isOne();

    String id = group.waitingEffects().oldest().get(0).id();
    assertThat(cluster.await(group.giveUpEffect(id, LIMIT)).isAnswered()).isTrue();

    assertThat(group.waitingEffects().count()).isZero();
  }

  @Test
  @Tag("slow")
  void the_stream_of_events_begins_with_the_present_state() {
    ActorTestKit actors = ActorTestKit.create();
    try {
      CompletionStage<GroupEvent> first = group.events().runWith(Sink.head(), actors.system());

      assertThat(cluster.serving(() -> first.toCompletableFuture().get()))
          .isInstanceOf(GroupEvent.MembersChanged.class);
    } finally {
      actors.shutdownTestKit();
    }
  }
}
