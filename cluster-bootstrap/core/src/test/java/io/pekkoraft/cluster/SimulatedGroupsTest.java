package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.GroupEvent.LeaderChanged;
import io.pekkoraft.api.GroupEvent.LeadershipGranted;
import io.pekkoraft.api.GroupEvent.LeadershipRevoked;
import io.pekkoraft.api.GroupEvent.MembersChanged;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Several groups in the same simulated processes. */
class SimulatedGroupsTest {
  private static final String CONFIG = "include classpath(\"pekko-raft-application.conf\")";

  @Test
  void a_subscriber_receives_group_events_from_startup_to_termination() {
    Map<String, List<GroupEvent>> heard = new HashMap<>();
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(
                system -> {
                  RaftMember member = PekkoRaft.get(system).start("orders", new Counter());
                  List<GroupEvent> events = new ArrayList<>();
                  heard.put(member.identity().node().value(), events);
                  Runnable unused = member.subscribe(events::add);
                })
            .config(CONFIG)
            .seed(1)
            .start()) {
      cluster.elapse(Duration.ofSeconds(10));
      assertThat(heard.values())
          .allSatisfy(events ->
              assertThat(events)
                  .hasAtLeastOneElementOfType(MembersChanged.class)
                  .hasAtLeastOneElementOfType(LeaderChanged.class))
          .satisfiesOnlyOnce(
              events -> assertThat(events).hasAtLeastOneElementOfType(LeadershipGranted.class));
      Map.Entry<String, List<GroupEvent>> leader =
          heard.entrySet().stream()
              .filter(one -> one.getValue().stream().anyMatch(LeadershipGranted.class::isInstance))
              .findFirst()
              .orElseThrow();
      cluster.terminate(leader.getKey());
      assertThat(leader.getValue()).hasAtLeastOneElementOfType(LeadershipRevoked.class);
    }
  }

  @Test
  void the_report_of_the_test_kit_names_the_group_of_each_message() {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(
                system -> {
                  PekkoRaft.get(system).start("orders", new Counter());
                  PekkoRaft.get(system).start("stock", new Counter());
                })
            .config(CONFIG)
            .seed(1)
            .start()) {
      cluster.elapse(Duration.ofSeconds(10));
      assertThat(cluster.report("the end"))
          .contains("  orders: Heartbeat[", "  stock: Heartbeat[")
          .doesNotContain("  Heartbeat[");
    }
  }
}
