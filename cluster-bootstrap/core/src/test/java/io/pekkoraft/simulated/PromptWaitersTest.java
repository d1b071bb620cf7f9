package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.SharedProcesses.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Watches and lock waiters away from the leader depend on no heartbeat and no polling interval. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class PromptWaitersTest {
  /** A few round trips, and less than a third of the time between two heartbeats. */
  private static final Duration SOON = Duration.ofMillis(15);

  enum Place {
    FOLLOWER,
    CLIENT
  }

  private final SharedProcesses processes = new SharedProcesses();
  private final ApplicationCluster cluster = processes.cluster;
  private final String leader = processes.leader();
  private final String follower = cluster.others(leader).getFirst();
  private final List<String> seen = new ArrayList<>();

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RaftStructures at(Place place) {
    return place == Place.CLIENT ? processes.remote(follower) : processes.on(follower, one -> one);
  }

  private static RaftMap<String> map(RaftStructures structures) {
    return structures.map("map", Codec.text());
  }

  private void watch(RaftStructures where, String prefix) {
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
        };
    cluster.on(follower, system -> map(where).watch(prefix, 0, watcher));
  }

  private void put(String process, String key) {
    processes.done(process, one -> map(one).withTimeout(LIMIT).put(key, "value"));
  }

  private void soon(BooleanSupplier condition) {
    cluster.await("the waiter hears of the change", SOON, condition);
  }

  @ParameterizedTest
  @EnumSource
  void watches_hear_of_each_change_at_once_also_one_that_has_just_begun(Place place) {
    RaftStructures where = at(place);
    watch(where, "first");
    cluster.elapse(Duration.ofMillis(2_300));
    for (int i = 0; i < 10; i++) {
      String late = "late" + i;
      watch(where, late);
      cluster.elapse(Duration.ofMillis(10 + 37 * i));
      for (String key : List.of(late, "first")) {
        put(leader, key);
        soon(() -> seen.contains(key));
        assertThat(seen).containsExactly(key);
        seen.clear();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_lock_changes_hands_at_once(Place place) {
    RaftStructures where = at(place);
    for (int i = 0; i < 8; i++) {
      String name = "lock" + i;
      RaftHolding holding = processes.done(leader, one -> one.lock(name).acquire());
      CompletableFuture<TypedOutcome<RaftHolding>> next =
          processes.ask(follower, any -> where.lock(name).acquire());
      cluster.elapse(Duration.ofMillis(1_000 + 137 * i));
      processes.done(leader, any -> holding.release());
      soon(next::isDone);
      assertThat(next.join().answer().isHeld()).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource
  void an_idle_watch_outlives_more_changes_of_its_map_than_the_history_keeps(Place place) {
    put(leader, "other");
    watch(at(place), "idle");
    cluster.elapse(Duration.ofMillis(2_200));
    for (int i = 0; i < 11; i++) {
      RaftMap.Step<String> step = processes.on(leader, one -> map(one).step());
      for (int key = 0; key < 1000; key++) {
        step.put("busy" + key, "value");
      }
      processes.done(leader, any -> step.commit(LIMIT));
      cluster.elapse(Duration.ofMillis(50));
    }
    put(leader, "idle");
    soon(() -> !seen.isEmpty());
    assertThat(seen).containsExactly("idle");
  }

  @Test
  void writes_to_other_keys_cost_a_client_next_to_nothing_however_many_prefixes_it_waits_for() {
    RaftStructures client = at(Place.CLIENT);
    int[] messages = {0};
    cluster.network().onSend(flight -> messages[0]++);
    List<Integer> costs = new ArrayList<>();
    for (int watches : List.of(0, 1, 100)) {
      for (int i = 0; i < watches; i++) {
        watch(client, "user-%08d".formatted(i * 600));
      }
      cluster.elapse(Duration.ofMillis(2_100));
      messages[0] = 0;
      for (int i = 0; i < 200; i++) {
        put(leader, "user-%08d".formatted(i * 300 + 1));
      }
      costs.add(messages[0]);
    }
    assertThat(costs).allMatch(cost -> cost < costs.getFirst() + 100);
  }

  @Test
  void a_client_whose_poll_waits_at_a_leader_that_is_cut_off_misses_nothing() {
    watch(at(Place.CLIENT), "key");
    cluster.elapse(Duration.ofSeconds(2));
    cluster.isolate(leader);
    put(follower, "key1");
    cluster.await("the change", Duration.ofSeconds(3), () -> !seen.isEmpty());
    cluster.elapse(Duration.ofSeconds(3));
    put(follower, "key2");
    soon(() -> seen.size() > 1);
    assertThat(seen).containsExactly("key1", "key2");
  }
}
