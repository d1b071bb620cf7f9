package io.pekkoraft.downing;

import static io.pekkoraft.downing.DowningWorld.MILLI_IN_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.DowningWorld.Node;
import io.pekkoraft.downing.Expulsion.Cause;
import io.pekkoraft.downing.NodeAgent.State;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests what happens to running nodes when the coordination group is restored, recovered or formed
 * again. A {@link Verdict} is a leader's answer to a node's request for a lease. A
 * <em>leftover</em> group or leader belongs to an obsolete epoch, but still runs.
 */
class NewEpochTest {
  /** The amount by which a recovery increases the epoch number. */
  private static final long RECOVERY = 1L << 32;

  private final DowningWorld world = new DowningWorld();
  private final List<Node> old = world.cluster("a", "d", "e");
  private final Node a = old.get(0);
  private final Node d = old.get(1);
  private final Node e = old.get(2);

  private void formAgain() throws IOException {
    world.restore(new DowningWorld().backup());
  }

  /**
   * Delivers a verdict from a leftover leader, which belongs to an unrelated, obsolete epoch. The
   * verdict grants a lease, and says that node e is expelled.
   */
  private void answerFromLeftover(Node node) {
    answerFrom(99, node);
  }

  private void answerFrom(long epoch, Node node) {
    List<Expulsion> expelled = List.of(new Expulsion(e.id, Cause.SILENT));
    node.agent.onVerdict(
        new Verdict(
            node.id,
            epoch,
            world.now,
            400 * MILLI_IN_NANOS,
            "",
            expelled,
            false,
            false,
            List.of(),
            List.of()),
        world.now);
  }

  @Test
  void an_expelled_node_gets_no_lease_from_a_group_that_has_forgotten_the_expulsion()
      throws IOException {
    byte[] backup = world.backup();
    d.silent = true;
    world.elapse(2000);
    assertThat(a.downed).containsExactly(d.id);
    world.restore(backup);
    d.silent = false;
    for (int i = 0; i < 400; i++) {
      world.elapse(50);
      assertThat(d.runs()).isFalse();
    }
  }

  @Test
  void the_nodes_of_the_old_epoch_terminate_and_each_downs_only_itself() throws IOException {
    world.restore(world.backup());
    world.elapse(2000);
    assertThat(old).allMatch(node -> node.agent.resigned() == Cause.EPOCH);
    assertThat(old).allMatch(node -> node.downed.equals(List.of(node.id)));
  }

  @Test
  void a_new_epoch_grants_no_lease_until_the_old_nodes_have_had_time_to_stop() throws IOException {
    old.forEach(node -> node.silent = true);
    formAgain();
    Node fresh = world.cluster("x").get(0);
    world.elapse(1350);
    assertThat(fresh.agent.state()).isEqualTo(State.WAITING);
    assertThat(old).allMatch(node -> node.stops == 1);
    world.elapse(300);
    assertThat(fresh.runs()).isTrue();
  }

  @Test
  void a_node_admitted_only_in_the_old_epoch_gets_no_lease() throws IOException {
    ClusterNode late = new ClusterNode("y", 77);
    world.table.apply(1000, new Roster(world.table.view()).admit(late).toBytes());
    world.restore(world.backup());
    DowningMessage.Report first =
        new DowningMessage.Report(
            late,
            0,
            world.now,
            true,
            false,
            true,
            false,
            null,
            List.of(late.uid()),
            List.of(),
            List.of(),
            true,
            List.of(),
            List.of(),
            DowningMessage.HandOff.OPEN,
            List.of(),
            List.of(),
            false);
    assertThat(world.arbiter.onReport(first, world.leadership, world.now))
        .extracting(Verdict::leaseNanos)
        .isEqualTo(0L);
  }

  @Test
  void a_new_epoch_does_not_wait_for_the_old_nodes_to_reconnect() throws IOException {
    old.forEach(node -> node.silent = true);
    world.restore(world.backup());
    Node fresh = world.cluster("x").get(0);
    world.elapse(1700);
    assertThat(world.expulsions()).containsExactly("a EPOCH", "d EPOCH", "e EPOCH");
    assertThat(fresh.runs()).isTrue();
  }

  @Test
  void a_node_of_the_new_epoch_downs_the_old_nodes_after_it_joins_their_cluster()
      throws IOException {
    old.forEach(node -> node.memberEpoch = world.epoch); // Keeps them from terminating.
    formAgain();
    Node fresh = world.cluster("x").get(0);
    old.forEach(node -> fresh.agent.onMember(node.id));
    world.elapse(10_000);
    assertThat(fresh.downed).containsExactlyInAnyOrder(a.id, d.id, e.id);
    assertThat(fresh.agent.mayStart(world.now)).isTrue();
  }

  @Test
  void a_node_ignores_a_leftover_leader_while_its_own_group_holds_an_election() {
    world.hasMajority = false;
    world.elapse(1300);
    answerFromLeftover(d);
    assertThat(d.runs()).isFalse();
    world.elect();
    world.elapse(100);
    assertThat(d.runs()).isTrue();
    assertThat(d.downed).isEmpty();
  }

  @Test
  void a_leftover_group_downs_no_node_that_reports_to_it_during_an_election() throws IOException {
    DowningWorld leftover = new DowningWorld();
    leftover.restore(leftover.backup());
    leftover.elapse(1700);
    Node founder = leftover.cluster("f").get(0);
    List<Node> others = List.of(d, e); // Omits node a, which has the founder's UID.
    others.forEach(node -> founder.agent.onMember(node.id));

    // After two unanswered reports, a node reports to every configured address.
    world.hasMajority = false;
    world.elapse(600);
    for (Node node : others) {
      leftover.arbiter.onReport(
          Objects.requireNonNull(node.agent.report(world.now)), leftover.leadership, leftover.now);
    }
    world.elect();
    world.elapse(200);
    leftover.elapse(200);

    assertThat(old).allMatch(Node::runs);
    assertThat(founder.downed).isEmpty();
  }

  @Test
  void a_leftover_leader_never_terminates_a_process_that_the_current_group_needs() {
    a.memberEpoch = world.epoch;
    world.hasMajority = false;
    world.elapse(60_000);
    answerFromLeftover(a);
    world.elect();
    world.elapse(100);
    assertThat(a.runs()).isTrue();
  }

  @Test
  void a_new_node_refuses_a_lease_if_its_local_member_has_another_epoch() {
    world.hasMajority = false;
    world.elapse(500);
    Node fresh = world.cluster("b").get(0);
    fresh.memberEpoch = world.epoch;
    answerFromLeftover(fresh);
    assertThat(fresh.runs()).isFalse();
  }

  @Test
  void a_node_keeps_its_lease_while_its_member_rejoins_with_an_empty_disk() {
    for (long shown : List.of(world.epoch, 0L, world.epoch)) {
      a.memberEpoch = shown;
      world.elapse(3000);
    }
    assertThat(old).allMatch(node -> node.runs() && node.stops == 0);
  }

  @Test
  void a_verdict_of_an_earlier_epoch_does_not_terminate_a_node_even_during_a_long_outage() {
    world.hasMajority = false;
    world.elapse(10_000);

    answerFrom(world.epoch - RECOVERY, d);

    assertThat(d.agent.resigned()).isNull();
    assertThat(d.runs()).isFalse();
  }

  @Test
  void a_node_accepts_no_more_leases_once_it_learns_of_a_newer_epoch() {
    a.memberEpoch = world.epoch;

    answerFrom(world.epoch + RECOVERY, a);
    answerFrom(world.epoch + RECOVERY, d);
    assertThat(d.agent.resigned()).isEqualTo(Cause.EPOCH);
    world.elapse(1500);

    assertThat(a.runs()).isFalse();
    assertThat(e.runs()).isTrue();
  }
}
