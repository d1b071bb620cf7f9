package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.host.RaftNode;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.session.Session;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests callbacks that block. These tests use real threads, because a simulation has only one. */
@Tag("slow")
final class BlockingCallbackTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final byte[] COMMAND = "one".getBytes(UTF_8);

  @TempDir Path directory;

  /** Completed at the end, so that no thread stays blocked. */
  private final CompletableFuture<Boolean> over = new CompletableFuture<>();

  private final List<Systems> started = new ArrayList<>();

  @AfterEach
  void stop() {
    over.complete(true);
    started.forEach(Systems::close);
  }

  private ActorSystem<Void> start(String settings) {
    Systems systems = new Systems(directory, "a");
    started.add(systems);
    return systems.start("a", settings);
  }

  private static RaftGroup awaitLeader(RaftGroup group) {
    Systems.await("a leader", () -> group.leadership() != null);
    return group;
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), SECONDS);
  }

  /**
   * Blocks the members' dispatcher while {@code requests} runs, so that callbacks are registered
   * before any reply arrives.
   */
  private static void whileMembersWait(ActorSystem<?> system, Runnable requests) {
    CompletableFuture<Boolean> held = new CompletableFuture<>();
    CompletableFuture<Boolean> goOn = new CompletableFuture<>();
    system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig(RaftNode.DISPATCHER))
        .execute(() -> {
          held.complete(true);
          goOn.join();
        });
    held.join();
    try {
      requests.run();
    } finally {
      goOn.complete(true);
    }
  }

  @Test
  void callbacks_of_all_kinds_of_requests_may_block_at_the_same_time() throws Exception {
    ActorSystem<Void> system = start("");
    PekkoRaft raft = PekkoRaft.get(system);
    Structures structures = new Structures();
    RaftGroup group = awaitLeader(raft.start("counter", new Counter()));
    RaftGroup shared = awaitLeader(raft.start("shared", structures));
    RaftGroup stopping = awaitLeader(raft.start("stopping", new Counter()));
    RaftStructures all = RaftStructures.of(system, shared, structures, TIMEOUT);
    RaftGroup stopped = awaitLeader(raft.start("stopped", new Structures()));
    await(stopped.stop(TIMEOUT));
    RaftStructures leaderless = RaftStructures.of(system, stopped, TIMEOUT);
    Lease lease = LeaseProvider.get(system).getLease("lease", "pekko-raft.lease", "a");
    Session session = raft.session();
    String address = system.address().toString();
    DistantGroup remote = DistantGroup.at(system, "counter", address);
    Configuration members = await(group.status()).configuration();

    Map<String, CompletionStage<?>> stages = new LinkedHashMap<>();
    Map<String, CompletableFuture<Outcome>> nested = new LinkedHashMap<>();
    whileMembersWait(
        system,
        () -> {
          request(stages, "member", group);
          request(stages, "remote", remote);
          request(stages, "remote without session", remote.withoutSession());
          stages.put("proposeInTerm", group.proposeInTerm(1, COMMAND, TIMEOUT));
          stages.put("skip", group.skip(1, 1, TIMEOUT));
          stages.put("changeMembers", group.changeMembers(members, members, TIMEOUT));
          stages.put("transferLeadership", group.transferLeadership(null, TIMEOUT));
          stages.put("snapshot", group.snapshot(TIMEOUT));
          stages.put("backup", group.backup(directory.resolve("backup"), TIMEOUT));
          stages.put("stop", stopping.stop(TIMEOUT));
          stages.put("map", all.map("m", Codec.text()).withTimeout(TIMEOUT).put("k", "v"));
          stages.put("lock", all.lock("l").acquire(TIMEOUT));
          for (int i = 0; i < 200; i++) {
            stages.put("one of many, " + i, group.propose(COMMAND, TIMEOUT));
          }
          stages.put("lease", lease.acquire());
          stages.put("acquire", session.acquire("one", "a", TIMEOUT, TIMEOUT, why -> {}));
          stages.put("release", session.release("another", "a", TIMEOUT));
          stages.put("no leader", leaderless.counter("c").get(Duration.ofMillis(500)));
          stages.put("status", group.status());
          stages.put("why", group.why());
          stages.put("health", raft.health());
          stages.put("remote status", DistantMember.at(system, address).status("shared", TIMEOUT));
          Thread test = Thread.currentThread();
          stages.forEach((name, stage) -> {
            CompletableFuture<Outcome> inner = new CompletableFuture<>();
            nested.put(name, inner);
            var unused = stage.whenComplete((any, failure) -> block(test, group, inner));
          });
        });

    for (Map.Entry<String, CompletableFuture<Outcome>> one : nested.entrySet()) {
      assertThat(await(one.getValue())).as(one.getKey()).isInstanceOf(Outcome.Committed.class);
    }
    assertThat(await(shared.snapshot(TIMEOUT))).isPositive();
    assertRequestTimesOut(system, group);
  }

  @Test
  void a_blocking_session_callback_does_not_delay_a_lease() throws Exception {
    ActorSystem<Void> system = start("");
    CompletableFuture<Boolean> blocks = new CompletableFuture<>();
    PekkoRaft.get(system)
        .session()
        .watch(
            "name",
            location -> {
              blocks.complete(true);
              over.join();
            });
    await(blocks);

    Lease lease = LeaseProvider.get(system).getLease("lease", "pekko-raft.lease", "a");
    Systems.await("the coordinator", () -> PekkoRaft.get(system).session().reason().isEmpty());
    assertThat(await(lease.acquire())).isTrue();
  }

  @Test
  void later_session_callbacks_run_after_one_has_run_out_of_memory() throws Exception {
    Session session = PekkoRaft.get(start("")).session();
    session.watch(
        "one",
        location -> {
          throw new OutOfMemoryError("as for an array that is too large");
        });
    CompletableFuture<Boolean> called = new CompletableFuture<>();
    session.watch("another", location -> called.complete(true));

    assertThat(await(called)).isTrue();
  }

  @Test
  void a_singletons_name_is_released_when_its_assigned_callback_throws() throws Exception {
    Session session = PekkoRaft.get(start("")).session();
    FailingHost host = new FailingHost();

    session.offer("name", host);

    long token = await(host.assigned);
    assertThat(await(host.toldToStop)).isEqualTo(token);
    Systems.await("the release", () -> !session.holds("name", token));
  }

  private static final class FailingHost implements Session.Offer {
    final CompletableFuture<Long> assigned = new CompletableFuture<>();
    final CompletableFuture<Long> toldToStop = new CompletableFuture<>();

    @Override
    public void assigned(long token) {
      assigned.complete(token);
      throw new IllegalStateException("the instance cannot start");
    }

    @Override
    public void handOver(long token) {
      toldToStop.complete(token);
    }

    @Override
    public void lost(long token) {}

    @Override
    public void lapsed(long token) {}

    @Override
    public void resumed(long token) {}
  }

  private static void request(Map<String, CompletionStage<?>> to, String name, RaftClient client) {
    RaftSession session = client.session(TIMEOUT);
    to.put(name + " propose", client.propose(COMMAND, TIMEOUT));
    to.put(name + " read", client.read(COMMAND, ReadConsistency.linearizable(), TIMEOUT));
    to.put(name + " proposeOnce", client.proposeOnce(name, TIMEOUT, COMMAND, TIMEOUT));
    to.put(name + " session", session.propose(COMMAND, TIMEOUT));
  }

  /** Waits for a nested request, and then blocks the thread until the test ends. */
  private void block(Thread test, RaftGroup group, CompletableFuture<Outcome> inner) {
    Thread thread = Thread.currentThread();
    if (thread.equals(test)) { // on a slow machine, a short request may have timed out already
      var unused = group.propose(COMMAND, TIMEOUT).thenAccept(inner::complete);
    } else if (thread.getName().contains("callback-dispatcher")) {
      inner.complete(group.propose(COMMAND, TIMEOUT).toCompletableFuture().join());
      over.join();
    } else {
      inner.complete(new Outcome.Rejected("the callback ran on " + thread.getName()));
    }
  }

  /** Asserts that a request times out even while the members' thread is blocked. */
  private static void assertRequestTimesOut(ActorSystem<?> system, RaftGroup group) {
    whileMembersWait(
        system,
        () ->
            assertThat(group.propose(COMMAND, Duration.ofMillis(20)))
                .succeedsWithin(TIMEOUT)
                .isInstanceOf(Outcome.TimedOut.class));
  }

  @Test
  void direct_completion_runs_callbacks_on_the_thread_that_produces_the_answer() throws Exception {
    ActorSystem<Void> system = start("pekko-raft.direct-completion = on");
    RaftGroup group = awaitLeader(PekkoRaft.get(system).start("counter", new Counter()));
    List<String> threads = new ArrayList<>();
    CountDownLatch called = new CountDownLatch(1);
    whileMembersWait(
        system,
        () ->
            group
                .propose(COMMAND, TIMEOUT)
                .thenRun(() -> {
                  threads.add(Thread.currentThread().getName());
                  called.countDown();
                }));
    assertThat(called.await(TIMEOUT.toSeconds(), SECONDS)).isTrue();
    assertThat(threads).singleElement().asString().contains("state-machine-dispatcher");
    assertRequestTimesOut(system, group);
  }
}
