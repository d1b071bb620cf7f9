package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The process d is a remote client, and keeps running while the group is restored from a backup or
 * recovered from a member that was behind. Either way, the end of the log is lost.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class StructuresAfterRestoreTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(10);
  private static final Instant TIME_OF_DAY = Instant.parse("2026-01-01T00:01:00Z");
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final String REMOTE = "d";
  private static final String MEMBER =
      """
      pekko-raft.node.data-dir = /data
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551 }
        { id = b, host = b, port = 2551 }
        { id = c, host = c, port = 2551 }
      ]
      """;

  enum Tool {
    RESTORE,
    RECOVER
  }

  private final Path files;
  private final Map<String, RaftStructures> structures = new HashMap<>();
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(this::main)
          .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = OFF")
          .processes(4)
          .config("a", MEMBER)
          .config("b", MEMBER)
          .config("c", MEMBER)
          .config(REMOTE, "pekko-raft.node { id = \"\", data-dir = \"\" }")
          .start();

  StructuresAfterRestoreTest(@TempDir Path files) {
    this.files = files;
  }

  private void main(ActorSystem<?> system) {
    String id = system.settings().config().getString("pekko-raft.node.id");
    if (id.isEmpty()) {
      DistantGroup group = DistantGroup.at(system, "shared", "pekko://application@a:2551");
      structures.put(REMOTE, RaftStructures.of(system, group, TIME_TO_LIVE));
    } else {
      Structures here = new Structures();
      RaftMember member = PekkoRaft.get(system).start("shared", here);
      structures.put(id, RaftStructures.of(system, member, here, TIME_TO_LIVE));
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"RESTORE, 0", "RESTORE, 40", "RECOVER, 0", "RECOVER, 40"})
  void watches_from_the_old_epoch_end_and_new_ones_work(Tool tool, int newWrites)
      throws IOException {
    put(REMOTE, "kept");
    keepThisState(tool);
    Values old = new Values();
    on(REMOTE, one -> config(one).watch("", 0, old));
    for (int i = 0; i < 10; i++) {
      put(REMOTE, "lost");
    }
    cluster.await("all changes", LIMIT, () -> old.values.size() == 11);
    RaftMap.Entries<String> before = done(REMOTE, one -> config(one).entries("", "", LIMIT));

    cluster.isolate(REMOTE);
    rollBack(tool);
    assertThat(done("a", one -> config(one).get("k", LIMIT)).value()).isEqualTo("kept");
    for (int i = 0; i < newWrites; i++) { // 40 writes make the new log longer than the old one
      put("a", "new");
    }
    cluster.heal();

    cluster.await("the old watcher is told", LIMIT, () -> old.isForgotten);
    assertThat(old.values).hasSize(11);
    for (String process : List.of("a", REMOTE)) {
      Values resumed = new Values();
      on(process, one -> config(one).watch("", before.epoch(), before.revision(), resumed));
      cluster.await("the resumed watcher is told", LIMIT, () -> resumed.isForgotten);
      assertThat(resumed.values).isEmpty();
    }

    RaftMap.Entries<String> after = done(REMOTE, one -> config(one).entries("", "", LIMIT));
    assertThat(after.revision() > before.revision()).isEqualTo(newWrites > 0);
    Values fresh = new Values();
    on(REMOTE, one -> config(one).watch("", after.epoch(), after.revision(), fresh));
    cluster.elapse(Duration.ofSeconds(1));
    put("a", "newest");
    cluster.await("the next change", LIMIT, () -> !fresh.values.isEmpty());
    assertThat(fresh.values).containsExactly("newest");
    assertThat(fresh.isForgotten).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void holders_and_waiters_learn_that_their_session_has_ended_and_the_locks_and_keys_become_free(
      Tool tool) throws IOException {
    RaftHolding lock = done(REMOTE, one -> one.lock("kept").acquire(LIMIT));
    RaftHolding key = done(REMOTE, one -> config(one).register("key", "d", LIMIT));
    CompletionStage<TypedOutcome<RaftHolding>> waiter =
        on(REMOTE, one -> one.lock("kept").acquire(LIMIT.multipliedBy(10)));
    keepThisState(tool);
    RaftHolding unknown = done(REMOTE, one -> one.lock("lost").acquire(LIMIT));
    List<RaftHolding> holdings = List.of(lock, key, unknown);

    rollBack(tool);

    CompletableFuture<TypedOutcome<RaftHolding>> nextLock =
        on("a", one -> one.lock("kept").acquire(LIMIT)).toCompletableFuture();
    CompletableFuture<TypedOutcome<RaftHolding>> nextKey =
        on("a", one -> config(one).register("key", "a", LIMIT)).toCompletableFuture();
    holdings.forEach(holding -> cluster.await("the loss", TIME_TO_LIVE, holding.lost()));
    assertThat(holdings).noneMatch(RaftHolding::isHeld);
    assertThat(nextLock).isNotDone();
    assertThat(nextKey).isNotDone();
    assertThat(cluster.await("the waiter is told", TIME_TO_LIVE, waiter))
        .isInstanceOf(TypedOutcome.Unanswered.class);

    RaftHolding successor = done("a", one -> one.lock("lost").acquire(LIMIT));
    assertThat(successor.token()).isGreaterThan(unknown.token());
    assertThat(cluster.await("the lock", LIMIT, nextLock).answer().token())
        .isGreaterThan(lock.token());
    assertThat(cluster.await("the key", LIMIT, nextKey).answer().isHeld()).isTrue();

    holdings.forEach(holding -> done(REMOTE, any -> holding.release(LIMIT)));
    assertThat(done(REMOTE, one -> config(one).get("key", LIMIT)).value()).isEqualTo("a");
    for (String name : List.of("kept", "lost")) {
      List<String> owners = done(REMOTE, one -> one.lock(name).owners(LIMIT));
      assertThat(owners).hasSize(1);
    }
    assertThat(done(REMOTE, one -> one.lock("another").acquire(LIMIT)).isHeld()).isTrue();
  }

  /** The old holder has a longer time to live than the new one, and is cut off. */
  @ParameterizedTest
  @CsvSource({"RESTORE, false", "RECOVER, true"})
  void a_grant_in_the_lost_part_of_the_log_ends_before_the_new_epoch_grants_it_again(
      Tool tool, boolean isKey) throws IOException {
    Duration longer = TIME_TO_LIVE.multipliedBy(6);
    structures.put(
        REMOTE,
        cluster.on(
            REMOTE,
            system ->
                RaftStructures.of(
                    system,
                    DistantGroup.at(system, "shared", "pekko://application@a:2551"),
                    longer)));
    Function<RaftStructures, CompletionStage<TypedOutcome<RaftHolding>>> take =
        one ->
            isKey
                ? config(one).register("lost", "", longer.multipliedBy(3))
                : one.lock("lost").acquire(longer.multipliedBy(3));
    RaftHolding earlier = done(REMOTE, one -> one.lock("earlier").acquire(LIMIT));
    done(REMOTE, any -> earlier.release(LIMIT));
    keepThisState(tool);
    RaftHolding old = done(REMOTE, take);
    cluster.isolate(REMOTE);

    rollBack(tool);
    put("a", "other writes do not wait");
    var attempt = on("a", one -> one.lock("other").tryAcquire());
    cluster.await("an attempt", LIMIT, attempt);
    cluster.crash("a"); // the wait outlasts a restart
    cluster.start("a");
    assertThat(old.isHeld()).isTrue();
    var request = on("a", take);
    RaftHolding next = cluster.await("the grant", longer.multipliedBy(2), request).answer();

    assertThat(next.isHeld()).isTrue();
    assertThat(old.isHeld()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"RESTORE, a, d", "RECOVER, d, b"})
  void a_lock_is_not_held_twice_if_the_kept_state_knows_of_no_lock(
      Tool tool, String successor, String holder) throws IOException {
    put("a", "kept");
    keepThisState(tool);
    RaftHolding old = done(holder, one -> one.lock("lost").acquire(LIMIT));
    cluster.isolate(holder);

    rollBack(tool);
    done(successor, one -> config(one).get("k", LIMIT));
    var request = on(successor, one -> one.lock("lost").acquire(LIMIT));
    cluster.elapse(TIME_TO_LIVE.minusSeconds(1));
    assertThat(request).isNotDone();

    assertThat(cluster.await("the grant", LIMIT, request).answer().isHeld()).isTrue();
    assertThat(old.isHeld()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readers_see_a_registered_key_only_after_the_wait(boolean knowsLeader) throws IOException {
    done(REMOTE, one -> one.lock("earlier").acquire(LIMIT));
    keepThisState(Tool.RESTORE);
    rollBack(Tool.RESTORE);
    Values seen = new Values();
    if (knowsLeader) {
      done("a", one -> config(one).get("key", LIMIT));
      on("a", one -> config(one).watch("", 0, seen));
    }

    var request = on("a", one -> config(one).register("key", "a", LIMIT));
    done("a", one -> config(one).get("key", LIMIT));
    cluster.elapse(Duration.ofSeconds(3));

    assertThat(done("a", one -> config(one).get("key", LIMIT)).value()).isNull();
    assertThat(seen.values).isEmpty();
    assertThat(cluster.await("the key", LIMIT, request).answer().isHeld()).isTrue();
    assertThat(done("a", one -> config(one).get("key", LIMIT)).value()).isEqualTo("a");
  }

  /**
   * A session id is a log index, so the restored group can give an old session's id to a new
   * session.
   */
  @Test
  void a_client_that_waits_for_an_ephemeral_key_does_not_mistake_a_reused_session_id_for_its_own()
      throws IOException {
    put("a", "kept");
    keepThisState(Tool.RESTORE);
    done("b", one -> config(one).register("key", "b", LIMIT));
    writeUpTo(50);
    long firstCommand = done(REMOTE, one -> config(one).register("other", "d", LIMIT)).token();
    CompletableFuture<TypedOutcome<RaftHolding>> waiter =
        on(REMOTE, one -> config(one).register("key", "d", LIMIT.multipliedBy(10)))
            .toCompletableFuture();
    cluster.elapse(Duration.ofSeconds(1));
    cluster.isolate(REMOTE);

    rollBack(Tool.RESTORE);
    done("a", one -> config(one).get("k", LIMIT));
    // This request begins the wait for earlier holders, and ends without opening a session.
    on("a", one -> config(one).register("early", "a", Duration.ofSeconds(1)));
    cluster.elapse(TIME_TO_LIVE.plusSeconds(1));
    writeUpTo(50);
    RaftHolding holder = done("a", one -> config(one).register("key", "a", LIMIT));
    assertThat(holder.token()).as("both sessions have the same id").isEqualTo(firstCommand);
    cluster.heal();
    cluster.elapse(Duration.ofSeconds(15));

    assertThat(holder.isHeld()).isTrue();
    assertThat(waiter).isNotDone();
    done("a", any -> holder.release(LIMIT));
    assertThat(cluster.await("the key", LIMIT, waiter).answer().isHeld()).isTrue();
  }

  /** Fills the log with commands that open no session and change nothing. */
  private void writeUpTo(long index) {
    RaftMember member = PekkoRaft.get(cluster.system("a")).group("shared").orElseThrow();
    Outcome last;
    do {
      CompletionStage<Outcome> write = on("a", any -> member.propose(new byte[1], LIMIT));
      last = cluster.await("a write", LIMIT, write);
    } while (((Outcome.Committed) last).index() < index);
  }

  /** Preserves the current state as the one to which the group is later rolled back. */
  private void keepThisState(Tool tool) {
    cluster.elapse(Duration.ofSeconds(1));
    if (tool == Tool.RESTORE) {
      RaftMember member = PekkoRaft.get(cluster.system("a")).group("shared").orElseThrow();
      CompletionStage<Long> backup = on("a", any -> member.backup(files.resolve("backup"), LIMIT));
      cluster.await("the backup", LIMIT, backup);
    } else {
      cluster.crash("a");
    }
  }

  /**
   * Stops all members, and writes a new data directory by a restore or a recovery. Then starts only
   * member a, on that directory.
   */
  private void rollBack(Tool tool) throws IOException {
    MEMBERS.stream()
        .filter(name -> tool == Tool.RESTORE || !name.equals("a"))
        .forEach(cluster::crash);
    Disk disk = cluster.machine("a").disk();
    Path newDisk = Files.createDirectory(files.resolve("new"));
    Path data = newDisk.resolve("data");
    Random random = new Random(1);
    if (tool == Tool.RESTORE) {
      BackedUpGroups.of(List.of(files.resolve("backup")), unusable -> {})
          .restore(NodeId.of("a"), "", data, false, random::nextLong, TIME_OF_DAY);
    } else {
      disk.settle();
      disk.copy().writeTo(files.resolve("old"));
      PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
      try (LostMajority lost = LostMajority.of(List.of(files.resolve("old/data")), nowhere)) {
        lost.recoverInto(data, random::nextLong, TIME_OF_DAY);
      }
    }
    disk.putBack(Disk.Copy.readFrom(newDisk));
    cluster.start("a");
  }

  private <T> T on(String process, Function<RaftStructures, T> code) {
    return cluster.on(
        process, system -> code.apply(Objects.requireNonNull(structures.get(process))));
  }

  private <T> T done(
      String process, Function<RaftStructures, CompletionStage<TypedOutcome<T>>> request) {
    return cluster.await("an answer", LIMIT.plusSeconds(1), on(process, request)).answer();
  }

  private void put(String process, String value) {
    done(process, one -> config(one).withTimeout(LIMIT).put("k", value));
  }

  private static RaftMap<String> config(RaftStructures structures) {
    return structures.map("config", Codec.text());
  }

  private static final class Values implements RaftMap.Watcher<String> {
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
}
