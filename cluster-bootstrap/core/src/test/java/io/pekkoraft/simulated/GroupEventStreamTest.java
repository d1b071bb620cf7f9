package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.GROUP;
import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.GroupEvent.LeaderChanged;
import io.pekkoraft.api.GroupEvent.LeadershipGranted;
import io.pekkoraft.api.GroupEvent.LeadershipRevoked;
import io.pekkoraft.api.GroupEvent.MembersChanged;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The stream of a member's events completes when the member stops. */
@ExtendWith(QuietLog.class)
class GroupEventStreamTest {
  private final ThreeMembers three =
      new ThreeMembers(
          ApplicationTestKit.of(system -> PekkoRaft.get(system).start(GROUP, new Structures()))
              .config("include classpath(\"pekko-raft-application.conf\")"));
  private final ApplicationCluster cluster = three.cluster;

  @AfterEach
  void stop() {
    three.close();
  }

  private CompletionStage<List<GroupEvent>> allEvents(String at, RaftMember member) {
    return cluster.on(at, system -> member.events().runWith(Sink.seq(), system));
  }

  @Test
  void the_stream_emits_the_same_events_as_a_listener_and_completes_when_the_member_stops() {
    String leader =
        cluster.names().stream()
            .filter(at -> three.member(at).leadership() != null)
            .findFirst()
            .get();
    RaftMember member = three.member(leader);
    List<GroupEvent> heard = new ArrayList<>();
    cluster.on(leader, system -> member.subscribe(heard::add));
    CompletionStage<List<GroupEvent>> streamed = allEvents(leader, member);
    cluster.elapse(Duration.ofMillis(10));
    three.ask(leader, running -> running.stop(TIMEOUT));

    List<GroupEvent> events = cluster.await("the end", TIMEOUT, streamed);
    cluster.elapse(Duration.ofMillis(10));
    assertThat(events)
        .isEqualTo(heard)
        .<Class<?>>extracting(Object::getClass)
        .startsWith(MembersChanged.class, LeaderChanged.class, LeadershipGranted.class)
        .contains(LeadershipRevoked.class);
    assertThat(cluster.await("a late stream", TIMEOUT, allEvents(leader, member)))
        .hasOnlyElementsOfType(MembersChanged.class);
  }

  @Test
  void the_stream_of_a_group_that_was_never_formed_completes_too() {
    RaftMember alone =
        cluster.on("a", system -> PekkoRaft.get(system).start("alone", new Structures()));
    CompletionStage<List<GroupEvent>> streamed = allEvents("a", alone);
    cluster.elapse(Duration.ofSeconds(1));
    cluster.on("a", system -> alone.stop(TIMEOUT));
    assertThat(cluster.await("the end", TIMEOUT, streamed))
        .hasOnlyElementsOfType(GroupEvent.MemberFailed.class);
  }
}
