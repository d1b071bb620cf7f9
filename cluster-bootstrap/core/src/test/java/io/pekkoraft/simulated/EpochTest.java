package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static io.pekkoraft.simulated.Tallies.bytes;
import static io.pekkoraft.simulated.Tallies.count;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests clients that keep running while their group enters a new epoch. The new epoch reuses the
 * log indexes of the old one.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class EpochTest {

  private static final byte[] ADD = bytes("add");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Tallies tallies = new Tallies();

  @AfterEach
  void end() {
    tallies.close();
  }

  private Outcome add(RaftClient client) {
    return tallies.in("d", () -> client.propose(ADD, PATIENCE));
  }

  private Outcome add(RaftSession session) {
    return tallies.in("d", () -> session.propose(ADD, PATIENCE));
  }

  @Test
  void an_old_client_does_not_get_the_replies_of_a_new_session_that_has_the_same_id() {
    DistantGroup early = tallies.client();
    assertThat(count(add(early))).isEqualTo(1);
    tallies.formAgain();

    DistantGroup late = tallies.client();
    List<Long> counts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      counts.add(count(add(late)));
      counts.add(count(add(early)));
    }

    assertThat(counts).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    assertThat(early.epoch()).isEqualTo(tallies.member("a").epoch()).isNotZero();
  }

  @Test
  void a_session_ends_with_its_epoch_and_keeps_its_id() {
    RaftSession session = tallies.client().session(MINUTE);
    assertThat(count(add(session))).isEqualTo(1);
    long id = session.id();
    long epoch = tallies.member("a").epoch();
    tallies.formAgain();
    RaftSession sameId = tallies.client().session(MINUTE);
    assertThat(count(add(sameId))).isEqualTo(1);
    assertThat(sameId.id()).isEqualTo(id);

    assertThat(add(session)).isInstanceOf(Outcome.Rejected.class);
    assertThat(session.id()).isEqualTo(id);
    assertThat(session.epoch()).isEqualTo(epoch).isNotEqualTo(sameId.epoch());

    tallies.cluster.machine("d").run(session::close);
    tallies.cluster.elapse(Duration.ofSeconds(1));
    assertThat(count(add(sameId))).isEqualTo(2);
  }

  @Test
  void a_command_is_indeterminate_if_the_earlier_epoch_may_have_applied_it() {
    DistantGroup client = tallies.client();
    assertThat(count(add(client))).isEqualTo(1);
    tallies
        .cluster
        .network()
        .hold(flight ->
            flight.message() instanceof ClientEnvelope envelope
                && envelope.message() instanceof ClientMessage.Outcomes);
    CompletionStage<Outcome> unanswered =
        tallies.cluster.on("d", system -> client.propose(ADD, PATIENCE));
    tallies.cluster.elapse(Duration.ofMillis(100));
    tallies.cluster.network().dropHeld();
    tallies.cluster.network().holdNothing();

    tallies.formAgain();

    assertThat(tallies.cluster.await("its end", PATIENCE, unanswered))
        .isInstanceOf(Outcome.Indeterminate.class);
    assertThat(count(add(client))).isEqualTo(1);
  }

  @Test
  void a_pending_command_with_an_idempotency_key_is_not_applied_again_in_a_new_epoch() {
    DistantGroup client = tallies.client();
    assertThat(count(add(client))).isEqualTo(1);
    tallies
        .cluster
        .network()
        .hold(flight ->
            flight.message() instanceof ClientEnvelope envelope
                && envelope.message() instanceof ClientMessage.Outcomes);
    CompletionStage<Outcome> unanswered =
        tallies.cluster.on("d", system -> client.proposeOnce("key", MINUTE, ADD, PATIENCE));
    tallies.cluster.elapse(Duration.ofMillis(100));
    tallies.cluster.network().dropHeld();
    tallies.cluster.network().holdNothing();

    tallies.formAgain();

    assertThat(tallies.cluster.await("its end", PATIENCE, unanswered))
        .isInstanceOf(Outcome.Indeterminate.class);
    assertThat(count(add(client))).isEqualTo(1);
  }

  @Test
  void a_command_with_an_idempotency_key_is_applied_in_the_new_epoch_if_the_old_one_never_got_it() {
    DistantGroup client = tallies.client();
    assertThat(count(add(client))).isEqualTo(1);
    tallies.cluster.pause("d");
    tallies.deleteAndFormAgain();
    tallies.cluster.resume("d");

    assertThat(count(tallies.in("d", () -> client.proposeOnce("key", MINUTE, ADD, PATIENCE))))
        .isEqualTo(1);
  }

  @Test
  void a_client_does_not_return_to_the_old_group_after_a_restore(@TempDir Path files) {
    ApplicationCluster cluster = tallies.cluster;
    String[] all =
        Tallies.MEMBERS.stream()
            .map("pekko://application@%s:2551"::formatted)
            .toArray(String[]::new);
    DistantGroup client = cluster.on("d", system -> DistantGroup.at(system, "tally", all));
    assertThat(count(add(client))).isEqualTo(1);
    Backup backup = new Backup(cluster, "a", tallies.member("a"), files);
    Tallies.MEMBERS.forEach(cluster::crash);
    backup.restoreAt("a");
    cluster.start("a");
    cluster.elapse(Duration.ofSeconds(3)); // the client finds the new group
    assertThat(count(add(client))).isEqualTo(2);
    assertThat(count(add(client))).isEqualTo(3);

    cluster.crash("a");
    List.of("b", "c").forEach(cluster::start);
    tallies.leader();
    cluster.elapse(Duration.ofSeconds(2));

    assertThat(tallies.in("d", () -> client.propose(ADD, Duration.ofSeconds(3))))
        .isInstanceOfSatisfying(
            Outcome.NoLeader.class,
            none -> assertThat(none.reason()).contains("a recovery or restore has replaced"));
    cluster.start("a");
    assertThat(count(add(client))).isEqualTo(4);
  }

  @Test
  void a_client_bound_to_an_epoch_is_served_only_in_that_epoch() {
    DistantGroup client = tallies.client();
    RaftClient view = client.inEpoch(0);
    long index = ((Outcome.Committed) add(view)).index();
    long first = view.epoch();
    assertThat(first).isEqualTo(tallies.member("b").epoch()).isNotZero();

    tallies.formAgain();

    rejectsAll("d", view, index);
    rejectsAll("d", client.withoutSession().inEpoch(first), index);
    rejectsAll("b", tallies.member("b").inEpoch(first), index);
    assertThat(view.epoch()).isEqualTo(first).isNotEqualTo(client.epoch());
    assertThat(count(add(client.inEpoch(client.epoch())))).isEqualTo(1);
    RaftClient local = tallies.member("b").inEpoch(0);
    assertThat(count(tallies.in("b", () -> local.propose(ADD, PATIENCE)))).isEqualTo(2);
    assertThat(local.epoch()).isEqualTo(client.epoch());
  }

  private void rejectsAll(String process, RaftClient view, long index) {
    assertThat(
            tallies.in(process, () -> view.read(ADD, ReadConsistency.notBefore(index), PATIENCE)))
        .isInstanceOfSatisfying(
            ReadOutcome.Refused.class,
            refused -> assertThat(refused.why()).isInstanceOf(Outcome.Rejected.class));
    assertThat(
            List.of(
                tallies.in(process, () -> view.propose(ADD, PATIENCE)),
                tallies.in(process, () -> view.proposeOnce("key", MINUTE, ADD, PATIENCE)),
                tallies.in(process, () -> view.session(MINUTE).propose(ADD, PATIENCE))))
        .hasOnlyElementsOfType(Outcome.Rejected.class);
  }

  @Test
  void effects_of_a_group_that_was_formed_again_have_new_ids() {
    for (int formation = 1; formation <= 2; formation++) {
      String leader = tallies.leader();
      for (int i = 0; i < 2; i++) {
        int before = tallies.effects.size();
        tallies.in(leader, () -> tallies.member(leader).propose(bytes("mail"), PATIENCE));
        tallies.cluster.await("its effect", PATIENCE, () -> tallies.effects.size() > before);
      }
      tallies.formAgain();
    }

    assertThat(tallies.effects).hasSize(4).doesNotHaveDuplicates();
  }

  @Test
  void effects_have_new_ids_although_a_member_was_down_at_the_first_effect_of_each_formation() {
    for (int formation = 1; formation <= 2; formation++) {
      String leader = tallies.leader();
      String down = leader.equals("a") ? "b" : "a";
      tallies.cluster.crash(down);
      tallies.cluster.elapse(Duration.ofSeconds(5));
      tallies.in(leader, () -> tallies.member(leader).propose(bytes("mail"), PATIENCE));
      tallies.cluster.elapse(Duration.ofSeconds(1));
      tallies.cluster.start(down);
      tallies.formAgain();
    }

    assertThat(tallies.effects).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void a_client_opens_another_session_when_its_own_has_expired() {
    DistantGroup client = tallies.client();
    assertThat(count(add(client))).isEqualTo(1);
    tallies.cluster.pause("d");
    tallies.cluster.elapse(MINUTE.plusSeconds(2));
    tallies.cluster.resume("d");

    assertThat(count(add(client))).isEqualTo(2);
  }
}
