package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.structures.WatchFailure;
import io.pekkoraft.structures.WatchFailure.Reason;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A watch delivers every change or ends with an error. The process d is a remote client. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class WatchTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final String REMOTE = "d";
  private static final String LISTED =
      """
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551 }
        { id = b, host = b, port = 2551 }
        { id = c, host = c, port = 2551 }
      ]
      """;

  private final Map<String, RaftStructures> structures = new HashMap<>();
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(this::main)
          .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = OFF")
          .processes(4)
          .config("a", LISTED)
          .config("b", LISTED)
          .config("c", LISTED)
          .config(REMOTE, "pekko-raft.node { id = \"\", data-dir = \"\" }")
          .start();

  private void main(ActorSystem<?> system) {
    String id = system.settings().config().getString("pekko-raft.node.id");
    if (id.isEmpty()) {
      DistantGroup group = DistantGroup.at(system, "shared", "pekko://application@a:2551");
      structures.put(REMOTE, RaftStructures.of(system, group, LIMIT));
    } else {
      Structures here = new Structures();
      RaftMember member = PekkoRaft.get(system).start("shared", here);
      structures.put(id, RaftStructures.of(system, member, here, LIMIT));
    }
  }

  /** Implements only the interface's required methods, and so does not override {@code failed}. */
  private static class PlainWatcher implements RaftMap.Watcher<String> {
    final List<String> values = new ArrayList<>();
    boolean isForgotten;

    @Override
    public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
      changes.forEach(change -> values.add(change.value()));
      return CompletableFuture.completedFuture(revision);
    }

    @Override
    public void forgotten() {
      isForgotten = true;
    }
  }

  private static class FullWatcher extends PlainWatcher {
    final List<WatchFailure> failures = new ArrayList<>();

    @Override
    public void failed(WatchFailure failure) {
      failures.add(failure);
    }
  }

  @BeforeEach
  void putFirstValue() {
    put(REMOTE, "first");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RaftStructures at(String process) {
    return Objects.requireNonNull(structures.get(process));
  }

  private RaftMap<String> config(String process) {
    return at(process).map("config", Codec.text());
  }

  private RaftMember member(String process) {
    return PekkoRaft.get(cluster.system(process)).group("shared").orElseThrow();
  }

  private <T> T await(String process, Supplier<CompletionStage<T>> request) {
    CompletionStage<T> answer = cluster.on(process, system -> request.get());
    return cluster.await("an answer", LIMIT.plusSeconds(1), answer);
  }

  private <T> T done(String process, Supplier<CompletionStage<TypedOutcome<T>>> request) {
    return await(process, request).answer();
  }

  private void put(String process, String value) {
    done(process, () -> config(process).withTimeout(LIMIT).put("k", value));
  }

  private RaftMap.Entries<String> entries(String process) {
    return done(process, () -> config(process).entries("", "", LIMIT));
  }

  private <W extends PlainWatcher> W watch(String process, W watcher) {
    cluster.on(process, system -> config(process).watch("", 0, watcher));
    awaitValues(watcher, "first");
    return watcher;
  }

  private void awaitValues(PlainWatcher watcher, String... values) {
    cluster.await(
        "the values " + List.of(values),
        LIMIT,
        () -> watcher.values.size() >= values.length || watcher.isForgotten);
    assertThat(watcher.isForgotten).as("forgotten").isFalse();
    assertThat(watcher.values).containsExactly(values);
  }

  private WatchFailure awaitFailure(FullWatcher watcher, Reason reason) {
    cluster.await("the end of the watch", LIMIT, () -> !watcher.failures.isEmpty());
    assertThat(watcher.failures).extracting(WatchFailure::reason).containsExactly(reason);
    return watcher.failures.remove(0);
  }

  private String leader() {
    return MEMBERS.stream().filter(name -> member(name).leadership() != null).findFirst().get();
  }

  private String follower() {
    return MEMBERS.stream().filter(name -> !name.equals(leader())).findFirst().get();
  }

  @Test
  void a_busy_map_does_not_end_the_watches_of_a_quiet_one() {
    List<PlainWatcher> watchers =
        List.of(watch("a", new PlainWatcher()), watch(REMOTE, new PlainWatcher()));
    String leader = leader();
    RaftMap<String> busy = at(leader).map("busy", Codec.text());
    List<CompletionStage<?>> writes = new ArrayList<>();
    for (int i = 0; i < 11; i++) { // sent together, so that no watcher can read between the writes
      RaftMap.Step<String> step = busy.step();
      for (int key = 0; key < 1000; key++) {
        step.put("k" + key, "v");
      }
      writes.add(cluster.on(leader, system -> step.commit(LIMIT)));
    }
    writes.forEach(write -> cluster.await("a write", LIMIT, write));
    put(leader, "second");
    watchers.forEach(watcher -> awaitValues(watcher, "first", "second"));

    PlainWatcher behind = new PlainWatcher();
    cluster.on("a", system -> config("a").watch("", 0, behind));
    cluster.await(
        "the end of a watch that needs a change that was discarded",
        LIMIT,
        () -> behind.isForgotten);
  }

  @Test
  void a_watch_ends_when_its_member_is_cut_off_and_can_resume_elsewhere_without_loss() {
    String alone = follower();
    String leader = leader();
    FullWatcher watcher = watch(alone, new FullWatcher());
    PlainWatcher plain = watch(alone, new PlainWatcher());
    MEMBERS.stream().filter(name -> !name.equals(alone)).forEach(name -> cluster.cut(alone, name));
    PlainWatcher remote = watch(REMOTE, new PlainWatcher());
    put(leader, "second");
    WatchFailure failure = awaitFailure(watcher, Reason.UNAVAILABLE);
    awaitValues(remote, "first", "second");

    FullWatcher late = new FullWatcher();
    cluster.on(alone, system -> config(alone).watch("", 0, late));
    awaitFailure(late, Reason.UNAVAILABLE);
    assertThat(late.values).isEmpty();

    cluster.on(
        leader, system -> config(leader).watch("", failure.epoch(), failure.revision(), watcher));
    awaitValues(watcher, "first", "second");
    cluster.heal();
    awaitValues(plain, "first", "second"); // without a failed() method, the watch resumes by itself
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(watcher.values).containsExactly("first", "second");
  }

  @Test
  void an_election_ends_no_watch() {
    String follower = follower();
    List<FullWatcher> watchers =
        List.of(watch(follower, new FullWatcher()), watch(REMOTE, new FullWatcher()));
    cluster.pause(leader());
    put(follower, "second");
    for (FullWatcher watcher : watchers) {
      awaitValues(watcher, "first", "second");
      assertThat(watcher.failures).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"removed", "stopped"})
  void a_watch_ends_when_its_member_is_gone(String how) {
    String gone = follower();
    String leader = leader();
    FullWatcher watcher = watch(gone, new FullWatcher());
    PlainWatcher plain = watch(gone, new PlainWatcher());
    if (how.equals("stopped")) {
      await(gone, () -> member(gone).stop(LIMIT));
    } else {
      Configuration all = await(leader, () -> member(leader).status()).configuration();
      MembershipOutcome outcome =
          await(
              leader, () -> member(leader).changeMembers(all, all.without(NodeId.of(gone)), LIMIT));
      assertThat(outcome).isInstanceOf(MembershipOutcome.Changed.class);
    }
    awaitFailure(watcher, Reason.MEMBER_GONE);
    cluster.await("the plain watcher is told", LIMIT, () -> plain.isForgotten);
  }

  @Test
  void a_watch_ends_when_its_members_disk_fails_and_can_resume_elsewhere() {
    String failing = follower();
    String leader = leader();
    FullWatcher watcher = watch(failing, new FullWatcher());
    cluster.machine(failing).disk().failFlushAfter(0);
    put(leader, "second");
    WatchFailure failure = awaitFailure(watcher, Reason.MEMBER_GONE);
    cluster.on(
        leader, system -> config(leader).watch("", failure.epoch(), failure.revision(), watcher));
    put(leader, "third");
    awaitValues(watcher, "first", "second", "third");
  }

  @Test
  void a_failed_watcher_is_notified_and_receives_the_same_changes_when_it_resumes() {
    IOException thrown = new IOException("no database");
    FullWatcher watcher =
        new FullWatcher() {
          private int calls;

          @Override
          public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
            return switch (++calls) {
              case 2 -> throw new AssertionError("a bug");
              case 3 -> CompletableFuture.failedFuture(thrown);
              default -> super.changed(changes, revision);
            };
          }
        };
    watch("a", watcher);
    done("b", () -> config("b").step().put("x", "second").put("y", "third").commit(LIMIT));
    WatchFailure first = awaitFailure(watcher, Reason.WATCHER_FAILED);
    assertThat(first.cause()).hasMessage("a bug");
    first.resume();
    WatchFailure second = awaitFailure(watcher, Reason.WATCHER_FAILED);
    assertThat(second.cause()).isSameAs(thrown);
    second.resume();
    second.resume();
    cluster.elapse(Duration.ofSeconds(1));
    awaitValues(watcher, "first", "second", "third");
  }

  @Test
  void a_watch_delivers_earlier_changes_before_it_fails_on_an_undecodable_value() {
    done("b", () -> config("b").step().put("x", "second").put("y", "").commit(LIMIT));
    long revision = entries("b").revision();
    Codec<String> notEmpty =
        Codec.of(
            text -> text.getBytes(StandardCharsets.UTF_8),
            bytes -> (char) bytes[0] + new String(bytes, StandardCharsets.UTF_8).substring(1));
    FullWatcher watcher = new FullWatcher();
    cluster.on("a", system -> at("a").map("config", notEmpty).watch("", 0, watcher));
    WatchFailure failure = awaitFailure(watcher, Reason.UNREADABLE_VALUE);
    assertThat(watcher.values).containsExactly("first");
    assertThat(failure.revision()).isEqualTo(revision - 1);
    assertThat(failure.message()).contains("'config/y' at revision " + revision);
  }

  @Test
  void closing_the_structures_ends_their_watches_and_refuses_new_ones() {
    FullWatcher watcher = watch("a", new FullWatcher());
    PlainWatcher plain = watch("a", new PlainWatcher());
    FullWatcher cancelled = new FullWatcher();
    cluster.on("a", system -> config("a").watch("none", 0, cancelled)).run();
    at("a").close();
    put("b", "second");
    awaitFailure(watcher, Reason.CLOSED);
    cluster.on("a", system -> config("a").watch("", 0, watcher));
    awaitFailure(watcher, Reason.CLOSED);
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(watcher.values).containsExactly("first");
    assertThat(plain.isForgotten)
        .as(
            "forgotten() must not be called, because an application would react by starting another"
                + " watch")
        .isFalse();
    assertThat(cancelled.failures).isEmpty();
  }

  @Test
  void a_watcher_that_blocks_holds_up_neither_the_member_nor_another_watcher() {
    String leader = leader();
    PlainWatcher other = new PlainWatcher();
    List<String> seenMeanwhile = new ArrayList<>();
    PlainWatcher blocking =
        new PlainWatcher() {
          @Override
          public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
            if (values.size() == 1) {
              var unused = config(leader).withTimeout(LIMIT).put("k", "third");
              cluster.work(Duration.ofSeconds(3));
              seenMeanwhile.addAll(other.values);
            }
            return super.changed(changes, revision);
          }
        };
    watch(leader, blocking);
    watch(leader, other);
    put(REMOTE, "second");
    awaitValues(blocking, "first", "second", "third");
    assertThat(seenMeanwhile).containsExactly("first", "second", "third");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 40})
  void after_the_group_is_formed_again_old_watches_end_and_new_ones_work(int newWrites) {
    PlainWatcher old = watch(REMOTE, new PlainWatcher());
    for (int i = 0; i < 20; i++) {
      put("a", "old");
    }
    cluster.await("all changes", LIMIT, () -> old.values.size() == 21);
    RaftMap.Entries<String> before = entries(REMOTE);

    cluster.isolate(REMOTE);
    MEMBERS.forEach(cluster::crash);
    MEMBERS.forEach(name -> cluster.machine(name).disk().wipe());
    MEMBERS.forEach(cluster::start);
    for (int i = 0; i < newWrites; i++) { // 40 writes make the new log longer than the old one
      put("a", "new");
    }
    RaftHolding held = done("a", () -> at("a").lock("l").acquire(LIMIT));
    cluster.heal();
    cluster.await("the old watcher is told", LIMIT, () -> old.isForgotten);
    assertThat(old.values).hasSize(21);

    for (String process : List.of("a", REMOTE)) {
      PlainWatcher resumed = new PlainWatcher();
      cluster.on(
          process, system -> config(process).watch("", before.epoch(), before.revision(), resumed));
      cluster.await("the resumed watcher is told", LIMIT, () -> resumed.isForgotten);
      assertThat(resumed.values).isEmpty();
    }

    PlainWatcher fresh = new PlainWatcher();
    long revision = entries(REMOTE).revision();
    cluster.on(REMOTE, system -> config(REMOTE).watch("", revision, fresh));
    CompletionStage<TypedOutcome<RaftHolding>> waiting =
        cluster.on(REMOTE, system -> at(REMOTE).lock("l").acquire(LIMIT));
    cluster.elapse(Duration.ofSeconds(1));
    put("a", "newest");
    awaitValues(fresh, "newest");
    done("a", () -> held.release(LIMIT));
    assertThat(cluster.await("the lock", LIMIT, waiting).answer().isHeld()).isTrue();
  }
}
