package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.SharedProcesses.LIMIT;
import static io.pekkoraft.simulated.SharedProcesses.TIMEOUT;
import static io.pekkoraft.simulated.SharedProcesses.why;
import static java.nio.charset.StandardCharsets.UTF_8;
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
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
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

  /** Reads "tea" and "TEA" as the same value, as JSON reads a set in any order. */
  private static final Codec<String> LOWER_CASE =
      Codec.of(Codec.text()::toBytes, bytes -> new String(bytes, UTF_8).toLowerCase(Locale.ROOT));

  private boolean replacesWhatItRead(RaftReference<String> reference, String next) {
    String read = all.done("a", any -> reference.get()).value();
    return all.done("a", any -> reference.compareAndSet(read, next));
  }

  @Test
  void compare_and_set_accepts_a_value_that_was_stored_in_another_encoding() {
    RaftReference<String> drink = all.on("a", one -> one.reference("drink", LOWER_CASE));
    all.done("a", any -> drink.set("TEA"));

    boolean acceptsOther = all.done("a", any -> drink.compareAndSet("milk", "water"));
    assertThat(acceptsOther).isFalse();
    assertThat(replacesWhatItRead(drink, "coffee")).isTrue();
    assertThat(all.done("a", any -> drink.get()).value()).isEqualTo("coffee");
  }

  @Test
  void compare_and_set_works_with_a_codec_that_never_writes_the_same_bytes_twice() {
    AtomicInteger nonce = new AtomicInteger();
    Codec<String> salted =
        Codec.of(
            text -> (nonce.incrementAndGet() + ":" + text).getBytes(UTF_8),
            bytes -> new String(bytes, UTF_8).replaceFirst(".*:", ""));
    RaftReference<String> secret = all.on("a", one -> one.reference("secret", salted));
    all.done("a", any -> secret.set("old"));

    assertThat(replacesWhatItRead(secret, "new")).isTrue();
    boolean acceptsOld = all.done("a", any -> secret.compareAndSet("old", "newer"));
    assertThat(acceptsOld).isFalse();
  }

  @Test
  void only_one_of_several_racing_calls_replaces_a_value_in_another_encoding() {
    all.done("a", one -> one.reference("race", LOWER_CASE).set("FREE"));
    List<CompletableFuture<TypedOutcome<Boolean>>> asked = new ArrayList<>();
    for (String name : cluster.names()) {
      asked.add(
          all.ask(name, one -> one.reference("race", LOWER_CASE).compareAndSet("free", name)));
    }

    assertThat(asked.stream().map(one -> all.await(one).answer()))
        .containsExactlyInAnyOrder(true, false, false);
  }

  @Test
  void compare_and_set_sees_a_change_that_equals_ignores() {
    Codec<Customer> customers =
        Codec.of(
            customer -> customer.city().getBytes(UTF_8),
            bytes -> new Customer(1, new String(bytes, UTF_8)));
    RaftReference<Customer> customer = all.on("a", one -> one.reference("customer", customers));
    all.done("a", any -> customer.set(new Customer(1, "Oslo")));

    boolean isSet =
        all.done(
            "a", any -> customer.compareAndSet(new Customer(1, "Rome"), new Customer(1, "Riga")));
    assertThat(isSet).isFalse();
  }

  /** Equal by its id alone, as entities often are. */
  private record Customer(int id, String city) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Customer customer && customer.id == id;
    }

    @Override
    public int hashCode() {
      return id;
    }
  }

  @Test
  void a_step_accepts_values_in_another_encoding_and_still_checks_its_other_conditions() {
    RaftMap<String> menu = all.on("a", one -> one.map("menu", LOWER_CASE));
    all.done("a", any -> menu.step().put("hot", "TEA").put("cold", "MILK").commit());
    RaftMap.Step<String> step = menu.step().ifValue("hot", "tea").ifValue("cold", "milk");
    step.ifPresent("open").remove("hot");

    boolean whileClosed = all.done("a", any -> step.commit());
    all.done("a", any -> menu.put("open", "yes"));
    boolean whileOpen = all.done("a", any -> step.commit());
    assertThat(List.of(whileClosed, whileOpen)).containsExactly(false, true);
  }

  @Test
  void compare_and_set_accepts_a_counter_that_was_written_with_leading_zeros() {
    all.done("a", one -> one.map("counters", Codec.text()).put("agent", "007"));

    boolean isSet = all.done("a", one -> one.counter("agent").compareAndSet(7, 8));
    assertThat(isSet).isTrue();
  }

  @Test
  void each_call_that_cannot_decode_a_value_names_its_key() {
    Codec<Long> numbers =
        Codec.of(
            number -> number.toString().getBytes(UTF_8),
            bytes -> Long.valueOf(new String(bytes, UTF_8)));
    for (String name : List.of("counters", "references")) {
      all.done("a", one -> one.map(name, Codec.text()).put("printer", "eighty"));
    }
    List<Function<RaftStructures, CompletionStage<?>>> calls =
        List.of(
            one -> one.map("counters", numbers).get("printer"),
            one -> one.map("counters", numbers).entries(""),
            one -> one.map("counters", numbers).update("printer", before -> 1L),
            one -> one.counter("printer").get(),
            one -> one.counter("printer").add(1),
            one -> one.reference("printer", numbers).get());

    assertThat(ask("a", calls))
        .allSatisfy(call ->
            assertThat(all.await(call).toString())
                .containsPattern("Rejected.*'(counters|references)/printer'"));
  }
}
