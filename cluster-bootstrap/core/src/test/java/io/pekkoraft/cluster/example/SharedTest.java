package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.LeaderLatch;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Three simulated processes share structures, with a clock drift of 5%. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class SharedTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(2);

  private final List<RaftStructures> shared = new ArrayList<>();
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(this::start)
          .config("include classpath(\"pekko-raft-application.conf\")")
          .drift(0.05)
          .seed(5)
          .start();
  private final String a = cluster.names().get(0);
  private final String b = cluster.names().get(1);
  private final String c = cluster.names().get(2);

  private void start(ActorSystem<?> system) {
    Structures here = new Structures();
    RaftGroup group = PekkoRaft.get(system).start("shared", here);
    shared.add(RaftStructures.of(system, group, here, TIME_TO_LIVE));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private RaftStructures of(String process) {
    return shared.get(cluster.names().indexOf(process));
  }

  private <T> T answer(String process, Function<RaftStructures, CompletionStage<T>> request) {
    CompletionStage<T> asked = cluster.on(process, system -> request.apply(of(process)));
    return cluster.await("an answer", LIMIT, asked);
  }

  private <T> T done(
      String process, Function<RaftStructures, CompletionStage<TypedOutcome<T>>> request) {
    return answer(process, request).answer();
  }

  @Test
  void maps_counters_and_references_are_shared() {
    assertThat(answer(a, Shared::nextInvoice)).isEqualTo("Invoice 1");
    assertThat(answer(b, Shared::nextInvoice)).isEqualTo("Invoice 2");
    assertThat(done(c, Shared::reference).value()).isEqualTo("Closed on Monday");
    assertThat(done(a, one -> Shared.update(cluster.system(a), one)).value()).isEqualTo(20);
    assertThat(done(b, one -> Shared.update(cluster.system(b), one)).value()).isEqualTo(40);

    assertThat(answer(a, Shared::map)).isEqualTo("Tea costs 2.50");
    RaftMap<String> prices = of(b).map("prices", Codec.text());
    RaftEntry<String> tea = done(b, any -> prices.get("tea"));
    assertThat(done(b, any -> Shared.rename(prices, tea, "green tea")).booleanValue()).isTrue();
    assertThat(done(b, any -> Shared.rename(prices, tea, "black tea")).booleanValue()).isFalse();
    assertThat(done(b, any -> prices.entries("")).entries())
        .extracting(RaftEntry::key)
        .containsExactly("green tea");
  }

  @Test
  void the_billing_job_runs_when_it_has_the_lock_and_an_earlier_holder_cannot_write() {
    OrderTable orders = new OrderTable();
    orders.add("first");
    orders.add("second");
    RaftHolding paused = done(a, one -> one.lock("billing").acquire());
    orders.fence(paused.token());
    BillingJob job = new BillingJob(of(b), orders);
    CompletionStage<String> waiting = cluster.on(b, system -> job.run());
    cluster.elapse(TIME_TO_LIVE);
    assertThat(orders.open()).hasSize(2);

    cluster.isolate(a);
    assertThat(cluster.await("the job", LIMIT, waiting)).isEqualTo("Billed 2 orders");
    cluster.heal();
    orders.add("third");
    assertThatThrownBy(() -> orders.bill("third", paused.token()))
        .isInstanceOf(IllegalStateException.class);
    String again = answer(a, one -> new BillingJob(one, orders).run());
    assertThat(again).isEqualTo("Billed 1 orders");
  }

  @Test
  void the_cleanup_is_skipped_while_another_process_has_its_lock() {
    List<Long> tokens = new ArrayList<>();
    RaftHolding other = done(a, one -> one.lock("cleanup").acquire());
    String skipped = answer(b, one -> Shared.cleanUpUnlessBusy(one, tokens::add));
    assertThat(skipped).isEqualTo("Somebody else is cleaning up");
    done(a, any -> other.release());
    String cleaned = answer(b, one -> Shared.cleanUpUnlessBusy(one, tokens::add));
    assertThat(cleaned).isEqualTo("Cleaned up");
    assertThat(tokens).hasSize(1);
    assertThat(done(a, one -> one.lock("cleanup").acquire()).isHeld()).isTrue();
  }

  @Test
  void a_service_stays_registered_while_its_process_is_reachable() {
    RaftHolding mail = done(a, one -> Shared.register(one, "a"));
    Map<String, String> hosts = cluster.on(b, system -> Shared.mailHosts(system, of(b)));
    cluster.await("the entries", LIMIT, () -> !hosts.isEmpty());
    assertThat(hosts).containsOnlyKeys("mail/a");
    done(c, one -> Shared.register(one, "c"));
    cluster.await("c is known", LIMIT, () -> hosts.size() == 2);

    cluster.isolate(a);
    cluster.await("a is told", LIMIT, mail.lost());
    assertThat(hosts).containsKey("mail/a"); // the owner is notified before the key is removed
    cluster.await("a is gone", LIMIT, () -> hosts.size() == 1);
    cluster.heal();
  }

  @Test
  void a_holder_loses_its_lock_before_another_process_acquires_it() {
    RaftHolding first = done(a, one -> one.lock("l").acquire(LIMIT));
    assertThat(done(b, one -> one.lock("l").tryAcquire()).isPresent()).isFalse();
    assertThat(done(b, one -> one.lock("free").tryAcquire()).orElseThrow().isHeld()).isTrue();
    CompletionStage<TypedOutcome<RaftHolding>> waiting =
        cluster.on(b, system -> of(b).lock("l").acquire(LIMIT));
    List<Long> tokens = new ArrayList<>();
    var unused = waiting.thenAccept(result -> tokens.add(result.answer().token()));
    cluster.always("at most one process holds the lock", () -> tokens.isEmpty() || !first.isHeld());
    cluster.elapse(TIME_TO_LIVE.multipliedBy(2));
    assertThat(first.isHeld()).isTrue();

    cluster.isolate(a);
    cluster.await("a is told", LIMIT, first.lost());
    assertThat(tokens).isEmpty();
    RaftHolding second = cluster.await("b has it", LIMIT, waiting).answer();
    assertThat(second.token()).isGreaterThan(first.token());
    cluster.heal();
    TypedOutcome<RaftHolding> refused =
        answer(a, one -> one.lock("l").acquire(Duration.ofSeconds(3)));
    assertThat(refused).isInstanceOf(TypedOutcome.Unanswered.class);
    done(b, any -> second.release(LIMIT));
    assertThat(done(a, one -> one.lock("l").acquire(LIMIT)).token()).isGreaterThan(second.token());
  }

  /**
   * The library retries a failed release. Otherwise the lock would stay taken for as long as its
   * holder's process runs.
   */
  @Test
  void a_lock_released_while_the_group_is_unreachable_becomes_free_later() {
    done(a, one -> one.counter("a leader is known").add(1));
    String follower = cluster.names().stream().filter(name -> !leads(name)).findFirst().get();
    String other = cluster.others(follower).get(0);
    RaftHolding held = done(follower, one -> one.lock("r").acquire(LIMIT));
    cluster.isolate(follower);
    TypedOutcome<Done> released = answer(follower, any -> held.release(Duration.ofMillis(300)));
    assertThat(released).isInstanceOf(TypedOutcome.Unanswered.class);
    cluster.heal();
    assertThat(done(other, one -> one.lock("r").acquire(LIMIT)).isHeld()).isTrue();
  }

  private boolean leads(String process) {
    return PekkoRaft.get(cluster.system(process)).group("shared").orElseThrow().leadership()
        != null;
  }

  @Test
  void the_semaphore_admits_three_downloads_and_the_fourth_waits() {
    List<CompletableFuture<String>> started = new ArrayList<>();
    Supplier<CompletionStage<String>> download =
        () -> {
          CompletableFuture<String> file = new CompletableFuture<>();
          started.add(file);
          return file;
        };
    for (String name : List.of(a, b, c, c)) {
      var unused = cluster.on(name, system -> Shared.semaphore(of(name), download));
      cluster.elapse(Duration.ofMillis(100));
    }
    cluster.await("three downloads", LIMIT, () -> started.size() >= 3);
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(started).hasSize(3);
    cluster.on(a, system -> started.get(0).complete("the file"));
    cluster.await("the fourth download", LIMIT, () -> started.size() == 4);
  }

  @Test
  void a_latch_elects_a_new_leader_when_the_old_one_is_isolated() {
    List<String> events = new ArrayList<>();
    Map<String, LeaderLatch> latches = new TreeMap<>();
    for (String name : cluster.names()) {
      LeaderLatch latch =
          cluster.on(
              name,
              system ->
                  Shared.latch(
                      of(name),
                      token -> events.add(name + " leads"),
                      () -> events.add(name + " not")));
      latches.put(name, latch);
    }
    cluster.always(
        "one leads", () -> latches.values().stream().filter(LeaderLatch::isLeader).count() < 2);
    cluster.await("a leader", LIMIT, () -> events.size() == 1);
    String old = events.get(0).substring(0, 1);
    cluster.isolate(old);
    cluster.await("another one", LIMIT, () -> events.size() == 3);
    assertThat(events.get(1)).isEqualTo(old + " not");
    assertThat(events.get(2)).doesNotStartWith(old).endsWith("leads");
    cluster.heal();
    cluster.elapse(TIME_TO_LIVE.multipliedBy(2));
    assertThat(events).hasSize(3);
  }

  /**
   * Both watchers get the first change. The slow watcher finishes handling it only after all the
   * other writes are done.
   */
  @Test
  void a_slow_watcher_delays_no_other_watcher_and_misses_no_change() {
    CompletableFuture<String> dealtWith = new CompletableFuture<>();
    List<Long> slow = new ArrayList<>();
    List<Long> quick = new ArrayList<>();
    done(a, one -> one.map("m", Codec.text()).withTimeout(LIMIT).put("k", "0"));
    watch(slow, dealtWith);
    watch(quick, CompletableFuture.completedFuture(""));
    cluster.await("the first", LIMIT, () -> slow.size() == 1 && quick.size() == 1);
    for (int i = 0; i < 20; i++) {
      done(b, one -> one.map("m", Codec.text()).withTimeout(LIMIT).put("k", "v"));
    }
    cluster.await("all", LIMIT, () -> quick.size() == 21);
    assertThat(slow).hasSize(1);
    cluster.on(a, system -> dealtWith.complete("at last"));
    cluster.await("the remaining changes", LIMIT, () -> slow.size() == 21);
    assertThat(slow).isEqualTo(quick).isSorted().doesNotHaveDuplicates();
  }

  private void watch(List<Long> revisions, CompletionStage<String> dealtWith) {
    RaftMap.Watcher<String> watcher =
        new RaftMap.Watcher<>() {
          @Override
          public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
            changes.forEach(change -> revisions.add(change.revision()));
            return dealtWith;
          }

          @Override
          public void forgotten() {
            revisions.clear();
          }
        };
    cluster.on(a, system -> of(a).map("m", Codec.text()).watch("", 0, watcher));
  }

  /** A remote client has no local state machine to notify it, so it polls the group for changes. */
  @Test
  void a_remote_client_sees_changes_and_acquires_released_locks() {
    RaftStructures remote =
        cluster.on(
            c,
            system ->
                RaftStructures.of(
                    system,
                    DistantGroup.at(system, "shared", "pekko://application@a:2551"),
                    TIME_TO_LIVE));
    Map<String, String> hosts = new TreeMap<>();
    RaftMap<String> services = remote.map("services", Codec.text());
    Runnable end = answer(c, any -> Shared.follow(services, hosts));
    RaftHolding mail = done(b, one -> Shared.register(one, "b"));
    RaftHolding first = done(a, one -> one.lock("d").acquire(LIMIT));
    CompletionStage<TypedOutcome<RaftHolding>> waiting =
        cluster.on(c, system -> remote.lock("d").acquire(LIMIT));
    cluster.await("b is known", LIMIT, () -> hosts.containsKey("mail/b"));
    done(b, any -> mail.release(LIMIT));
    done(a, any -> first.release(LIMIT));
    assertThat(cluster.await("the lock", LIMIT, waiting).answer().isHeld()).isTrue();
    cluster.await("b is gone", LIMIT, () -> !hosts.containsKey("mail/b"));
    end.run();
    cluster.on(
        c,
        system -> {
          remote.close();
          return "closed";
        });
    assertThat(done(a, one -> one.lock("d").acquire(LIMIT)).isHeld()).isTrue();
  }

  /**
   * When a process starts on a busy machine, the first reply can take longer than the time to live.
   */
  @Test
  void a_lock_or_key_is_held_even_if_its_grant_took_longer_than_the_time_to_live() {
    RaftStructures late =
        cluster.on(
            b,
            system ->
                RaftStructures.of(
                    system, PekkoRaft.get(system).group("shared").orElseThrow(), TIME_TO_LIVE));
    cluster.isolate(b);
    CompletionStage<TypedOutcome<RaftHolding>> lock =
        cluster.on(b, system -> late.lock("late").acquire(LIMIT));
    CompletionStage<TypedOutcome<RaftHolding>> key =
        cluster.on(b, system -> late.map("late", Codec.text()).register("k", "v", LIMIT));
    cluster.elapse(TIME_TO_LIVE.multipliedBy(2));
    cluster.heal();
    assertThat(cluster.await("the lock", LIMIT, lock).answer().isHeld()).isTrue();
    assertThat(cluster.await("the key", LIMIT, key).answer().isHeld()).isTrue();
  }

  /**
   * A watcher's revision can be ahead of the group after the group was formed again or restored
   * from a backup.
   */
  @Test
  void a_watcher_that_starts_from_a_future_revision_gets_the_forgotten_callback() {
    RaftMap<String> map = of(b).map("never", Codec.text());
    CompletableFuture<String> told = new CompletableFuture<>();
    RaftMap.Watcher<String> watcher =
        new RaftMap.Watcher<>() {
          @Override
          public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
            return CompletableFuture.completedFuture(revision);
          }

          @Override
          public void forgotten() {
            told.complete("forgotten");
          }
        };
    cluster.on(b, system -> map.watch("", 1L << 40, watcher));
    assertThat(cluster.await("the end", LIMIT, told)).isEqualTo("forgotten");
  }

  @Test
  void a_watch_with_an_invalid_prefix_or_revision_is_rejected_at_once() {
    RaftMap<String> map = of(a).map("m", Codec.text());
    for (String prefix : List.of("p".repeat(1024), "\uD800")) {
      assertThatThrownBy(() -> map.watch(prefix, 0, new Shared.Hosts(new TreeMap<>())))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> map.watch("", -1, new Shared.Hosts(new TreeMap<>())))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("-1");
  }

  @Test
  void a_key_with_an_unpaired_surrogate_is_not_mistaken_for_another_key() {
    RaftMap<String> map = of(a).map("half", Codec.text());
    done(a, any -> map.withTimeout(LIMIT).put("?", "v"));
    TypedOutcome<RaftEntry<String>> read = answer(a, any -> map.get("\uD800", LIMIT));
    assertThat(read).isInstanceOf(TypedOutcome.Unanswered.class);
  }

  @Test
  void the_longest_duration_is_a_valid_timeout_and_time_to_live() {
    Duration ever = ChronoUnit.FOREVER.getDuration();
    RaftStructures patient =
        cluster.on(
            a,
            system ->
                RaftStructures.of(
                    system, PekkoRaft.get(system).group("shared").orElseThrow(), ever));
    assertThat(done(a, any -> patient.lock("ever").acquire(ever)).isHeld()).isTrue();
    RaftMap<String> map = patient.map("ever", Codec.text());
    boolean put = done(a, any -> map.step().put("k", "v", ever).commit(ever));
    assertThat(put).isTrue();
    assertThat(done(a, any -> map.get("k", ever)).value()).isEqualTo("v");
    cluster.on(
        a,
        system -> {
          patient.close();
          return "closed";
        });
  }
}
