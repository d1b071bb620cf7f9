package io.pekkoraft.simulated;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Three simulated processes that run the group {@link #GROUP}. The constructor waits for a leader.
 */
final class ThreeMembers implements AutoCloseable {
  static final String GROUP = "group";
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  final ApplicationCluster cluster;

  ThreeMembers(ApplicationTestKit kit) {
    cluster = kit.start();
    awaitLeader();
  }

  RaftMember member(String at) {
    return PekkoRaft.get(cluster.system(at)).group(GROUP).orElseThrow();
  }

  <T> T ask(String at, Function<RaftMember, CompletionStage<T>> request) {
    CompletionStage<T> answer = cluster.on(at, system -> request.apply(member(at)));
    return cluster.await("an answer", TIMEOUT.multipliedBy(2), answer);
  }

  RaftStatus status(String at) {
    return ask(at, RaftMember::status);
  }

  void restartAll() {
    cluster.names().forEach(cluster::crash);
    cluster.names().forEach(cluster::start);
    awaitLeader();
  }

  private void awaitLeader() {
    cluster.await(
        "a leader",
        TIMEOUT,
        () -> cluster.names().stream().anyMatch(at -> member(at).leadership() != null));
    cluster.elapse(Duration.ofMillis(200)); // lets the leader's heartbeats reach the others
  }

  @Override
  public void close() {
    cluster.close();
  }
}
