package io.pekkoraft.testkit.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.workload.CommandNumbers;
import io.pekkoraft.testkit.workload.HashedState;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that the members in a scenario support all features of the simulator. For example, they
 * carry out effects, and an idle group can sleep.
 */
class ScriptedPortsTest {
  private final Stage stage = new Stage(3, Cluster.SETTINGS, 0, "ScriptedPortsTest");
  private final Simulator simulation = stage.simulation();
  private final Cluster cluster = stage.cluster();

  private String startAndElect() {
    cluster.members().forEach(cluster::start);
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    return leader;
  }

  @Test
  void node_ports_has_no_default_method_that_could_hide_a_missing_override() {
    assertThat(NodePorts.class.getMethods()).filteredOn(Method::isDefault).isEmpty();
  }

  @Test
  void an_idle_group_goes_to_sleep() {
    simulation.options().useTransport();
    simulation.options().sleepAfter(Duration.ofMillis(500).toNanos());
    String leader = startAndElect();

    cluster.elapse(Duration.ofSeconds(3));

    assertThat(cluster.sent(leader, Sleep.class)).isNotEmpty();
  }

  @Test
  void a_member_advertises_only_the_features_that_it_was_given() {
    long features = Feature.SLEEP.removeFrom(Feature.ALL);
    simulation.options().giveFeatures(member -> features);

    startAndElect();

    assertThat(cluster.left()).extracting(sent -> sent.header().features()).containsOnly(features);
  }

  @Test
  void the_leader_carries_out_an_effect() {
    String leader = startAndElect();

    propose(leader, new SessionRequest.Timed(commandWithEffect()));

    assertThat(stage.counted(Counters.Kind.EFFECT_BEGUN)).isPositive();
  }

  @Test
  void a_member_knows_how_much_room_its_idempotency_keys_take() {
    String leader = startAndElect();
    List<Explanation.Queue> queues = new ArrayList<>();

    propose(
        leader,
        new SessionRequest.Keyed("key", Duration.ofMinutes(1).toNanos(), commandWithEffect()));
    simulation
        .named(leader)
        .deliver(new NodeCommand.Explain(List.of(), answer -> queues.addAll(answer.queues())));

    assertThat(queues).extracting(Explanation.Queue::name).contains(KeyRoom.QUEUE);
  }

  /** Returns a command whose number makes {@link HashedState} request an effect. */
  private static byte[] commandWithEffect() {
    return CommandNumbers.numbered(5 * HashedState.FIRST_FOR_TIMERS + 1, new byte[0]);
  }

  private void propose(String member, SessionRequest request) {
    simulation.named(member).running().propose(new InternalRequest(request));
    cluster.elapse(Duration.ofSeconds(1));
  }
}
