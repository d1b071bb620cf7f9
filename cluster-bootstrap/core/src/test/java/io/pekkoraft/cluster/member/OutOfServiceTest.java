package io.pekkoraft.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Counter;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A member that cannot store entries reports itself as out of service, so that downing does not
 * count it towards a majority.
 */
@Tag("slow")
class OutOfServiceTest {
  private static final Duration SETTLES = Duration.ofSeconds(10);

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(system -> PekkoRaft.get(system).start("orders", new Counter()))
          .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = OFF")
          .start();

  @BeforeEach
  void checkAllInService() {
    write();
    assertThat(outOfService()).isEmpty();
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  private LocalMember member(String name) {
    return (LocalMember)
        cluster.on(name, system -> PekkoRaft.get(system).group("orders").orElseThrow());
  }

  private void write() {
    LocalMember member = member("a");
    var unused = cluster.on("a", system -> member.propose(new byte[] {1}, SETTLES));
    cluster.elapse(SETTLES);
  }

  private String reasonOf(String name) {
    LocalMember member = member(name);
    var status = cluster.on(name, system -> member.status());
    return cluster.await("its status", SETTLES, status).reason();
  }

  private List<String> outOfService() {
    return cluster.names().stream().filter(name -> member(name).isOutOfService()).toList();
  }

  @Test
  void a_member_with_a_full_disk_is_out_of_service() {
    cluster
        .machine("c")
        .disk()
        .setCopiesOnWrite(true); // Otherwise writes to preallocated files would succeed.
    cluster.machine("c").disk().setUsable(0);
    write();
    assertThat(outOfService()).containsExactly("c");
  }

  @Test
  void a_member_is_out_of_service_while_its_disk_hangs() {
    cluster.machine("c").hang(dispatcher -> true);
    write();
    assertThat(outOfService()).containsExactly("c");

    cluster.machine("c").hangNoMore();
    write();
    assertThat(outOfService()).isEmpty();
  }

  @Test
  void a_member_is_out_of_service_while_it_reads_its_log() {
    cluster.crash("c");
    cluster.machine("c").disk().setLatency(Duration.ofMillis(50), Duration.ofMillis(50));
    cluster.start("c");
    for (int step = 0; step < 1000 && reasonOf("c").contains("is starting"); step++) {
      assertThat(outOfService()).containsExactly("c");
      cluster.elapse(Duration.ofMillis(10));
    }
    assertThat(reasonOf("c")).contains("is reading its log");
    assertThat(outOfService()).containsExactly("c");

    write();
    assertThat(outOfService()).isEmpty();
  }

  @Test
  void a_member_whose_state_machine_hangs_stays_in_service() {
    cluster.machine("c").hangAny(dispatcher -> dispatcher.contains("state-machine"));
    write();
    assertThat(reasonOf("c")).contains("the state machine has applied nothing");
    assertThat(outOfService()).isEmpty();
  }
}
