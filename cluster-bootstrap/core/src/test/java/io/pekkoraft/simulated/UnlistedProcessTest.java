package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Five processes run one program with one configuration, which at first lists only a, b and c as
 * members.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class UnlistedProcessTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final ReplicatedValue<Long, Long> COUNTER =
      Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta);
  private static final String JOINS = "pekko-raft.node.join = true\n";
  private static final String DISCOVERED =
      """
      pekko-raft.addresses { from = discovery, discovery { method = config, service-name = shop } }
      pekko.discovery.config.services.shop.endpoints = [
        { host = a }, { host = b }, { host = c }, { host = d }, { host = e }
      ]
      """;

  private final Map<String, ReplicatedValueRef<Long, Long>> counters = new HashMap<>();
  private final Map<String, String> refusals = new HashMap<>();

  private static ReplicatedValueRef<Long, Long> counter(ActorSystem<?> system) {
    // docs: begin start-or-connect
    PekkoRaft raft = PekkoRaft.get(system);
    var counter = raft.isMember() ? raft.start(COUNTER) : raft.connect(COUNTER);
    // docs: end
    return counter;
  }

  private void main(ActorSystem<?> system) {
    String id = system.settings().config().getString("pekko-raft.node.id");
    try {
      counters.put(id, counter(system));
    } catch (OperatorException refused) {
      refusals.put(id, refused.getMessage());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", DISCOVERED})
  void a_client_becomes_a_voter_only_when_it_is_listed(String addresses) {
    try (ApplicationCluster cluster = start(addresses)) {
      restart(cluster, "e", list("abc") + JOINS);
      assertThat(add(cluster, "e")).isEqualTo(2);
      assertThat(members(cluster)).isEqualTo("a, b, c");

      for (String id : List.of("e", "d", "c", "b", "a")) {
        restart(cluster, id, list("abcde") + JOINS);
        awaitReady(cluster, id);
        assertThat(members(cluster)).isEqualTo(id.equals("e") ? "a, b, c, e" : "a, b, c, d, e");
      }
      assertThat(add(cluster, "e")).isEqualTo(3);
    }
  }

  @Test
  void a_member_that_is_taken_off_the_list_refuses_to_start_but_stays_a_voter() {
    try (ApplicationCluster cluster = start("")) {
      restart(cluster, "c", list("ab") + JOINS);
      assertThat(refusals.get("c")).contains("holds a member of [counter]", "raft remove");

      restart(cluster, "c", list("abc") + JOINS);
      cluster.crash("b");
      assertThat(add(cluster, "d")).isEqualTo(2);
    }
  }

  @Test
  void a_newly_listed_process_waits_and_reports_that_it_lacks_the_join_setting() {
    try (ApplicationCluster cluster = start("")) {
      restart(cluster, "e", list("abcde"));
      restart(cluster, "d", list("abcde"));
      cluster.elapse(Duration.ofSeconds(5));
      assertThat(members(cluster)).isEqualTo("a, b, c");
      RaftHealth health = ask(cluster, "e", PekkoRaft::health);
      assertThat(health.ready()).isFalse();
      assertThat(health.reason()).contains("join");
    }
  }

  private ApplicationCluster start(String settings) {
    ApplicationTestKit kit =
        ApplicationTestKit.of(this::main)
            .processes(5)
            .config("include classpath(\"pekko-raft-application.conf\")\n" + settings)
            .config("pekko-raft { node.unlisted = client, heartbeat-interval = 100 ms }");
    for (String id : List.of("a", "b", "c", "d", "e")) {
      kit = kit.config(id, list("abc"));
    }
    ApplicationCluster cluster = kit.start();
    assertThat(add(cluster, "d")).isEqualTo(1);
    cluster.names().forEach(id -> awaitReady(cluster, id));
    return cluster;
  }

  private static String list(String ids) {
    return "pekko-raft.node.members = %s\n"
        .formatted(
            ids.chars()
                .mapToObj(id -> "{ id = %c, host = %<c, port = 2551 }".formatted(id))
                .toList());
  }

  private static void restart(ApplicationCluster cluster, String id, String settings) {
    cluster.terminate(id);
    cluster.configure(id, settings);
    cluster.start(id);
  }

  private long add(ApplicationCluster cluster, String id) {
    return ask(cluster, id, raft -> Objects.requireNonNull(counters.get(id)).ask(1L));
  }

  private static String members(ApplicationCluster cluster) {
    cluster.elapse(Duration.ofMillis(300));
    return ask(cluster, "a", raft -> raft.group("counter").orElseThrow().status())
        .configuration()
        .describe();
  }

  private static void awaitReady(ApplicationCluster cluster, String id) {
    Duration end = cluster.now().plus(LIMIT);
    for (RaftHealth health = ask(cluster, id, PekkoRaft::health);
        !health.ready();
        health = ask(cluster, id, PekkoRaft::health)) {
      assertThat(cluster.now()).as(health.reason()).isLessThan(end);
      cluster.elapse(Duration.ofMillis(100));
    }
  }

  private static <T> T ask(
      ApplicationCluster cluster, String id, Function<PekkoRaft, CompletionStage<T>> question) {
    CompletionStage<T> answer = cluster.on(id, system -> question.apply(PekkoRaft.get(system)));
    return cluster.await("an answer", LIMIT, answer);
  }
}
