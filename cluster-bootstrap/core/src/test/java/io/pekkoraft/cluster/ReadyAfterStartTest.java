package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A process is not ready before the application has started its groups. */
@Tag("slow")
class ReadyAfterStartTest {
  private static final Duration SETTLES = Duration.ofSeconds(5);

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(PekkoRaft::get)
          .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = OFF")
          .processes(2)
          .start();

  @AfterEach
  void end() {
    cluster.close();
  }

  private RaftHealth health(String name) {
    CompletionStage<RaftHealth> health = cluster.on(name, system -> PekkoRaft.get(system).health());
    return cluster.await("it answers", SETTLES, health);
  }

  private void start(String group, String... names) {
    for (String name : names) {
      cluster.on(name, system -> PekkoRaft.get(system).start(group, new Counter()));
    }
    cluster.elapse(SETTLES);
  }

  private void restart(String name) {
    cluster.crash(name);
    cluster.start(name);
  }

  @Test
  void
      a_new_process_is_ready_after_starting_any_group_but_a_restarted_process_must_start_all_its_stored_groups() {
    assertThat(health("a").ready()).isFalse();
    assertThat(health("a").alive()).isTrue();
    assertThat(health("a").reason()).contains("has not started a group");
    start("orders", "a", "b");
    start("stock", "a", "b");
    assertThat(health("a")).isEqualTo(RaftHealth.GOOD);

    restart("a");
    start("orders", "a");
    assertThat(health("a").ready()).isFalse();
    assertThat(health("a").reason()).contains("[stock]", "pekko-raft.node.optional-groups");
    start("stock", "a");
    assertThat(health("a")).isEqualTo(RaftHealth.GOOD);

    cluster.configure("a", "pekko-raft.node.optional-groups = [stock]");
    restart("a");
    start("orders", "a");
    assertThat(health("a")).isEqualTo(RaftHealth.GOOD);
  }

  @Test
  void a_process_is_not_ready_without_a_required_group_even_if_the_group_is_not_on_its_disk_yet() {
    start("orders", "a", "b");
    cluster.configure("a", "pekko-raft.node.required-groups = [orders, stock]");
    restart("a");
    start("orders", "a");
    assertThat(health("a").ready()).isFalse();
    assertThat(health("a").reason()).contains("[stock]", "pekko-raft.node.required-groups");

    start("stock", "a", "b");
    assertThat(health("a")).isEqualTo(RaftHealth.GOOD);
  }

  @Test
  void a_health_check_starts_the_coordination_group_if_an_earlier_run_used_it() {
    cluster.names().forEach(name -> cluster.on(name, system -> PekkoRaft.get(system).session()));
    start("orders", "a", "b");

    restart("a");
    start("orders", "a");
    assertThat(health("a").reason()).startsWith("coordination: ");
    cluster.elapse(SETTLES);
    assertThat(health("a")).isEqualTo(RaftHealth.GOOD);
  }

  @Test
  void a_client_is_ready_without_a_group() {
    cluster.configure(
        "b",
        "pekko-raft.node { id = \"\", data-dir = \"\", members = [{ id = a, host = a, port = 2551"
            + " }] }");
    restart("b");
    assertThat(health("b")).isEqualTo(RaftHealth.GOOD);
  }
}
