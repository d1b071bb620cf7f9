package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.structures.WatchFailure;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state under the waiters of b is replaced. Handles a has too little room to hold a poll. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class WaitersAtReplacedStateTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(20);
  private static final String CONFIG =
      """
      include classpath("pekko-raft-application.conf")
      pekko-raft.retained-log-bytes = 32 KiB
      pekko-raft.snapshots.every-entries = 10
      pekko-raft.persistence.journal { segment-size = 16 KiB, rewrite-segments = 2, rewrite-below = 0.5 }
      """;

  /**
   * @param structures those of the member, those that poll the member, and those of a remote client
   */
  private record Handles(RaftMember member, RaftMember filler, List<RaftStructures> structures) {}

  private final Map<String, Handles> processes = new HashMap<>();

  @AutoClose
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(this::start)
          .config(CONFIG)
          .config("a", "pekko-raft.max-requests = 3")
          .seed(2)
          .start();

  private void start(ActorSystem<?> system) {
    Structures state = new Structures();
    RaftMember member = PekkoRaft.get(system).start("shared", state);
    DistantGroup remote = DistantGroup.at(system, "shared", "pekko://application@c:2551");
    processes.put(
        member.identity().node().value(),
        new Handles(
            member,
            PekkoRaft.get(system).start("filler", new Structures()),
            List.of(
                RaftStructures.of(system, member, state, TIME_TO_LIVE),
                RaftStructures.of(system, member, TIME_TO_LIVE),
                RaftStructures.of(system, remote, TIME_TO_LIVE))));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 150, 1_900, 5_000})
  void waiters_hear_of_changes_that_reach_their_member_in_a_snapshot(int awayMillis) {
    List<RaftHolding> held = new ArrayList<>();
    List<CompletableFuture<?>> waiters = new ArrayList<>();
    for (RaftStructures one : process("b").structures()) {
      String name = "lock" + held.size();
      held.add(done(at -> at.lock(name).acquire(LIMIT)));
      waiters.add(
          cluster.on(
              "b", any -> one.lock(name).acquire(Duration.ofHours(1)).toCompletableFuture()));
    }
    List<List<String>> seen = watches();
    put("key0");
    cluster.elapse(Duration.ofSeconds(1));
    int[] parts = {0};
    cluster.network().onSend(one -> parts[0] += one.toString().contains("InstallSnapshot") ? 1 : 0);

    cluster.isolate("b");
    put("key1");
    held.forEach(one -> done(any -> one.release(LIMIT)));
    for (int i = 0; i < 40; i++) {
      done(at -> map(at).put("other", "x".repeat(2000)));
    }
    cluster.elapse(Duration.ofMillis(awayMillis));
    cluster.heal();
    for (int i = 0; i < 20; i++) {
      put("other");
      cluster.elapse(Duration.ofMillis(50));
    }
    put("key2");
    cluster.elapse(Duration.ofSeconds(8));

    assertThat(seen).containsOnly(List.of("key0", "key1", "key2"));
    assertThat(waiters).allMatch(one -> ((TypedOutcome<?>) one.getNow(null)).isAnswered());
    assertThat(parts[0]).as("messages of a snapshot").isPositive();
  }

  @Test
  void watches_that_resume_lose_nothing_when_their_member_returns_in_the_same_process() {
    put("other");
    List<List<String>> seen = watches();
    RaftMember b = process("b").member();
    long incarnation = b.identity().incarnation();
    cluster.machine("b").disk().damageOldestSegment();
    List<String> written = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      cluster.on("c", any -> process("c").filler().propose(new byte[4 << 10], LIMIT));
      put("other");
      if (i % 4 == 0) {
        written.add("key" + i);
        put(written.getLast());
      }
      cluster.elapse(Duration.ofMillis(100));
    }
    cluster.elapse(Duration.ofSeconds(15));

    assertThat(b.identity().incarnation()).isNotEqualTo(incarnation);
    assertThat(seen).containsOnly(written);
  }

  @Test
  void a_remote_lock_waiter_is_woken_under_each_leader() {
    RaftStructures remote = process("b").structures().getLast();
    for (String next : List.of("a", "c", "a", "b", "a")) {
      RaftHolding held = done(at -> at.lock("lock").acquire(LIMIT));
      CompletionStage<TypedOutcome<RaftHolding>> waiter =
          cluster.on("b", any -> remote.lock("lock").acquire(Duration.ofHours(1)));
      cluster.elapse(Duration.ofMillis(500));
      RaftMember heir = process(next).member();
      for (String name : cluster.others(next)) {
        RaftMember other = process(name).member();
        if (other.leadership() != null) {
          cluster.on(name, any -> other.transferLeadership(heir.identity().node(), LIMIT));
        }
      }
      cluster.await("the transfer", LIMIT, () -> heir.leadership() != null);
      done(any -> held.release(LIMIT));
      RaftHolding granted = cluster.await("the grant", Duration.ofSeconds(1), waiter).answer();
      CompletionStage<?> released = cluster.on("b", any -> granted.release(LIMIT));
      cluster.await("the release", LIMIT, released);
    }
  }

  private List<List<String>> watches() {
    List<List<String>> all = new ArrayList<>();
    for (RaftStructures one : process("b").structures()) {
      List<String> seen = new ArrayList<>();
      all.add(seen);
      RaftMap.Watcher<String> watcher =
          new RaftMap.Watcher<>() {
            @Override
            public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
              changes.forEach(change -> seen.add(change.key()));
              return CompletableFuture.completedFuture(revision);
            }

            @Override
            public void forgotten() {
              seen.add("forgotten");
            }

            @Override
            public void failed(WatchFailure failure) {
              failure.resume();
            }
          };
      cluster.on("b", any -> map(one).watch("key", 0, watcher));
    }
    return all;
  }

  private Handles process(String name) {
    return Objects.requireNonNull(processes.get(name));
  }

  private static RaftMap<String> map(RaftStructures one) {
    return one.map("map", Codec.text()).withTimeout(LIMIT);
  }

  private void put(String key) {
    done(at -> map(at).put(key, ""));
  }

  private <T> T done(Function<RaftStructures, CompletionStage<TypedOutcome<T>>> request) {
    CompletionStage<TypedOutcome<T>> answer =
        cluster.on("c", any -> request.apply(process("c").structures().getFirst()));
    return cluster.await("an answer", LIMIT, answer).answer();
  }
}
