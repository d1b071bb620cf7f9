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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One log entry may end several sessions, fire a timer and carry a command. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class ChangesOfOneEntryTest {
  enum Place {
    MEMBER,
    CLIENT
  }

  private final SharedProcesses processes = new SharedProcesses();
  private final ApplicationCluster cluster = processes.cluster;
  private final String leader = processes.leader();
  private final String stays = cluster.others(leader).getFirst();
  private final String dies = cluster.others(leader).getLast();

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RaftStructures at(Place place) {
    return place == Place.CLIENT ? processes.remote(stays) : processes.on(stays, one -> one);
  }

  private static RaftMap<String> map(RaftStructures structures) {
    return structures.map("map", Codec.text()).withTimeout(LIMIT);
  }

  private List<String> watch(RaftStructures where, String prefix) {
    List<String> seen = new ArrayList<>();
    RaftMap.Watcher<String> watcher =
        new RaftMap.Watcher<>() {
          @Override
          public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
            changes.forEach(change -> seen.add(change.key() + "=" + change.value()));
            return CompletableFuture.completedFuture(revision);
          }

          @Override
          public void forgotten() {
            seen.add("forgotten");
          }
        };
    cluster.on(stays, system -> map(where).watch(prefix, 0, watcher));
    return seen;
  }

  @ParameterizedTest
  @EnumSource
  void watches_see_the_keys_of_two_sessions_end(Place place) {
    List<RaftStructures> owners = List.of(processes.remote(leader), processes.remote(leader));
    RaftStructures where = at(place);
    List<String> x = watch(where, "x");
    List<String> y = watch(where, "y");
    var one = processes.ask(leader, any -> map(owners.get(0)).register("x", "up"));
    var two = processes.ask(leader, any -> map(owners.get(1)).register("y", "up"));
    processes.await(one).answer();
    processes.await(two).answer();
    cluster.elapse(Duration.ofSeconds(3));

    cluster.crash(leader);
    cluster.elapse(Duration.ofSeconds(30));

    assertThat(processes.done(stays, s -> map(s).entries("")).entries()).isEmpty();
    assertThat(List.of(x, y)).containsExactly(List.of("x=up", "x=null"), List.of("y=up", "y=null"));
  }

  @ParameterizedTest
  @EnumSource
  void waiters_get_the_locks_of_two_sessions_that_end(Place place) {
    List<RaftStructures> owners = List.of(processes.remote(dies), processes.remote(dies));
    RaftStructures where = at(place);
    var one = processes.ask(dies, any -> owners.get(0).lock("x").acquire());
    var two = processes.ask(dies, any -> owners.get(1).lock("y").acquire());
    processes.await(one).answer();
    processes.await(two).answer();
    List<CompletableFuture<TypedOutcome<RaftHolding>>> waiters =
        List.of("x", "y").stream()
            .map(name -> processes.ask(stays, any -> where.lock(name).acquire(Duration.ofHours(1))))
            .toList();
    cluster.elapse(Duration.ofSeconds(3));

    cluster.crash(dies);
    cluster.elapse(Duration.ofSeconds(60));

    for (String name : List.of("x", "y")) {
      List<String> holders = processes.done(leader, s -> s.lock(name).owners(LIMIT));
      assertThat(holders).singleElement().asString().contains("@" + stays + ":");
    }
    assertThat(waiters.stream().map(CompletableFuture::isDone)).containsExactly(true, true);
  }

  /** No fault at all: a key of nobody's interest expires in the entry of an ordinary put. */
  @ParameterizedTest
  @EnumSource
  void a_watch_sees_a_put_whose_entry_expires_another_key(Place place) {
    List<String> seen = watch(at(place), "watched");
    List<String> written = new ArrayList<>();
    cluster.elapse(Duration.ofSeconds(2));
    for (int i = 0; i < 40; i++) {
      String value = "" + i;
      processes.done(leader, s -> map(s).putExpiring("cache", "", Duration.ofMillis(100)));
      cluster.elapse(Duration.ofMillis(90).plusNanos(500_000L * i));
      processes.done(leader, s -> map(s).put("watched", value));
      written.add("watched=" + value);
      cluster.elapse(Duration.ofMillis(300));
    }
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(written.stream().filter(one -> !seen.contains(one))).as("lost").isEmpty();
  }
}
