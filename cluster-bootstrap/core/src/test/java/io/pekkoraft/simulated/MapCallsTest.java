package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.SharedProcesses.LIMIT;
import static io.pekkoraft.simulated.SharedProcesses.TIMEOUT;
import static io.pekkoraft.simulated.SharedProcesses.why;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.RaftCounter;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftReference;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests maps, references and counters through the methods that have no timeout parameter. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietLog.class)
@Tag("slow")
final class MapCallsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SharedProcesses all = new SharedProcesses();
  private final ApplicationCluster cluster = all.cluster;

  @AfterEach
  void recover() {
    all.recover();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static RaftMap<String> map(RaftStructures structures) {
    return structures.map("map", Codec.text());
  }

  private RaftEntry<String> read(String key) {
    return all.done("c", one -> map(one).get(key));
  }

  @Test
  void put_answers_with_the_entry_that_a_read_finds() {
    RaftEntry<String> written = all.done("a", one -> map(one).put("put", "1"));
    assertThat(read("put")).isEqualTo(written);
    assertThat(all.done("b", one -> map(one).entries("put")).entries()).containsExactly(written);
    boolean isUnchanged =
        all.done("b", one -> map(one).step().ifUnchanged(written).remove("put").commit());
    assertThat(isUnchanged).isTrue();
  }

  @Test
  @SuppressWarnings("deprecation")
  void the_deprecated_calls_still_say_whether_there_was_a_value() {
    RaftReference<String> old = all.on("a", one -> one.reference("old", Codec.text()));
    boolean first = all.done("a", any -> old.set("1", LIMIT));
    boolean second = all.done("a", any -> old.set("2", LIMIT));
    assertThat(List.of(first, second)).containsExactly(false, true);
  }

  @Test
  void exactly_one_put_if_absent_reports_success_although_the_leader_crashes() {
    for (int millis = 0; millis < 4; millis++) {
      String key = "race " + millis;
      String leader = all.leader();
      List<String> racers = cluster.others(leader);
      List<CompletableFuture<TypedOutcome<Boolean>>> asked = new ArrayList<>();
      racers.forEach(name -> asked.add(all.ask(name, one -> map(one).putIfAbsent(key, name))));
      cluster.elapse(Duration.ofMillis(millis));
      cluster.losePower(leader);
      List<Boolean> answers = asked.stream().map(one -> all.await(one).answer()).toList();
      cluster.start(leader);
      all.recover();
      assertThat(answers).containsExactlyInAnyOrder(true, false);
      assertThat(read(key).value()).isEqualTo(racers.get(answers.indexOf(true)));
    }
  }

  @Test
  void a_key_expires_across_a_leader_restart_unless_it_is_put_again() {
    String leader = all.leader();
    Duration timeToLive = Duration.ofSeconds(10);
    all.done(leader, one -> map(one).putExpiring("expires", "v", timeToLive));
    all.done(leader, one -> map(one).putExpiring("stays", "v", timeToLive));
    all.done(leader, one -> map(one).put("stays", "v"));
    all.done(leader, one -> map(one).putExpiring("ever", "v", ChronoUnit.FOREVER.getDuration()));
    cluster.crash(leader);
    cluster.elapse(Duration.ofSeconds(3));
    cluster.start(leader);
    all.recover();
    assertThat(read("expires").value()).isEqualTo("v");
    cluster.elapse(timeToLive);
    assertThat(read("expires").value()).isNull();
    assertThat(read("stays").value()).isEqualTo("v");
    assertThat(read("ever").value()).isEqualTo("v");
  }

  @Test
  void a_watch_sees_a_key_expire_after_all_members_restart_from_snapshots() {
    Duration timeToLive = Duration.ofSeconds(10);
    Duration before = cluster.now();
    all.done("a", one -> map(one).putExpiring("snapshot", "v", timeToLive));
    all.recover();
    for (String name : cluster.names()) {
      all.await(
          cluster.on(
              name, system -> PekkoRaft.get(system).group("shared").orElseThrow().snapshot(LIMIT)));
    }
    cluster.names().forEach(cluster::crash);
    cluster.names().forEach(cluster::start);
    var watch = new StreamProbe<>(cluster, "b", all.on("b", one -> map(one).watch("snapshot")));
    assertThat(watch.next().entries()).extracting(RaftEntry::value).containsExactly("v");
    assertThat(watch.next().entries()).extracting(RaftEntry::value).containsOnlyNulls().hasSize(1);
    assertThat(cluster.now().minus(before)).isBetween(timeToLive, timeToLive.plusSeconds(5));
    watch.cancel();
  }

  @Test
  void a_non_positive_time_to_live_is_rejected() {
    for (Duration over : List.of(Duration.ZERO, Duration.ofSeconds(Long.MIN_VALUE))) {
      assertThat(why(all.await(all.ask("a", one -> map(one).putExpiring("over", "v", over)))))
          .isInstanceOf(Outcome.Rejected.class);
    }
    assertThat(read("over").value()).isNull();
  }

  @Test
  void an_update_to_null_runs_again_if_the_value_changes_before_it_is_removed() {
    RaftEntry<String> absent = new RaftEntry<>("null", null, 0);
    all.done("a", one -> map(one).put("null", "old"));
    List<@Nullable String> seen = new ArrayList<>();
    RaftEntry<String> removed =
        all.done(
            "a",
            one ->
                map(one)
                    .update(
                        "null",
                        before -> {
                          if (seen.isEmpty()) {
                            var unused = map(one).put("null", "newer");
                          }
                          seen.add(before);
                          return null;
                        }));
    assertThat(seen).containsExactly("old", "newer");
    assertThat(List.of(removed, read("null"))).containsOnly(absent);
    assertThat(all.done("a", one -> map(one).update("null", before -> null)).value()).isNull();
  }

  @Test
  @SuppressWarnings("NullAway") // the codec returns null, as a JSON codec does for "null"
  void an_update_replaces_a_value_that_the_codec_reads_as_null() {
    all.done("a", one -> map(one).put("json", "null"));
    Codec<String> blind = Codec.of(Codec.text()::toBytes, bytes -> null);
    List<@Nullable String> seen = new ArrayList<>();
    Function<@Nullable String, @Nullable String> replace =
        before -> {
          seen.add(before);
          return "new";
        };
    var updated =
        all.await(
            all.ask("a", one -> one.map("map", blind).withTimeout(SECOND).update("json", replace)));
    assertThat(seen.size())
        .as("the number of attempts (the update ended with %s)", updated)
        .isOne();
    assertThat(read("json").value()).isEqualTo("new");
  }

  @Test
  void each_call_uses_the_configured_timeout_unless_its_structure_overrides_it() {
    List<Function<RaftStructures, CompletionStage<?>>> configured =
        List.of(
            one -> map(one).get("k"),
            one -> map(one).get("k", ReadConsistency.linearizable()),
            one -> map(one).put("k", "v"),
            one -> map(one).putIfAbsent("k", "v"),
            one -> map(one).putExpiring("k", "v", SECOND),
            one -> map(one).remove("k"),
            one -> map(one).update("k", before -> "v"),
            one -> map(one).entries(""),
            one -> one.counter("c").get(),
            one -> one.counter("c").compareAndSet(0, 1),
            one -> one.reference("r", Codec.text()).set("v"),
            one -> one.lock("l").acquire(),
            one -> one.lock("l").owners());
    List<Function<RaftStructures, CompletionStage<?>>> shorter =
        List.of(
            one -> map(one).withTimeout(SECOND).step().remove("k").commit(),
            one -> map(one).withTimeout(SECOND).register("k", "v"),
            one -> one.counter("c").withTimeout(SECOND).add(1),
            one -> one.reference("r", Codec.text()).withTimeout(SECOND).get(),
            one -> one.semaphore("s", 2).withTimeout(SECOND).tryAcquire());
    String cutOff = all.follower();
    cluster.isolate(cutOff);
    cluster.elapse(TIMEOUT);
    List<CompletableFuture<?>> slow = ask(cutOff, configured);
    List<CompletableFuture<?>> quick = ask(cutOff, shorter);
    cluster.elapse(SECOND.multipliedBy(2));
    assertThat(quick).allMatch(CompletableFuture::isDone);
    assertThat(slow).noneMatch(CompletableFuture::isDone);
    cluster.elapse(TIMEOUT.minus(SECOND));
    assertThat(slow).allMatch(CompletableFuture::isDone);
  }

  private List<CompletableFuture<?>> ask(
      String process, List<Function<RaftStructures, CompletionStage<?>>> calls) {
    List<CompletableFuture<?>> asked = new ArrayList<>();
    calls.forEach(call -> asked.add(all.on(process, call).toCompletableFuture()));
    return asked;
  }

  @Test
  void compare_and_set_on_a_new_counter_succeeds_despite_a_concurrent_add_of_zero() {
    for (String process : cluster.names()) {
      RaftCounter counter = all.on(process, one -> one.counter("zero at " + process));
      var set = all.ask(process, any -> counter.compareAndSet(0, 5));
      all.done(process, any -> counter.add(0));
      assertThat(all.await(set).answer()).isTrue();

      assertThat(all.await(all.ask(process, any -> counter.compareAndSet(0, 6))).answer())
          .isFalse();
      all.done(process, any -> counter.add(-5));
      assertThat(all.await(all.ask(process, any -> counter.compareAndSet(0, 7))).answer()).isTrue();
    }
  }
}
