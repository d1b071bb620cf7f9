package io.pekkoraft.cluster.directory;

import static io.pekkoraft.cluster.directory.LostMajorityTest.inspectSurvivors;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.cluster.Counter;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RestoredMemberTest;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.persistence.file.StoreDirectories;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovers a group whose members keep their state in durable stores instead of snapshot files. */
@Tag("slow")
class LostMajorityWithStoresTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir Path directory;

  /** The stores by node id. They survive restarts. */
  private final Map<String, StoredCounter> stores = new HashMap<>();

  private static final class StoredCounter extends Counter implements DurableState {
    private byte[] state = new byte[Integer.BYTES];
    private byte @Nullable [] place;

    @Override
    public byte[] query(byte[] query) {
      return query;
    }

    @Override
    public synchronized void commit(byte[] place) throws IOException {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      writeSnapshot(out);
      this.state = out.toByteArray();
      this.place = place;
    }

    @Override
    public synchronized byte @Nullable [] rollback() throws IOException {
      restore(new ByteArrayInputStream(state));
      return place;
    }
  }

  private RaftGroup start(Systems systems, String id, String more) {
    StoredCounter store = stores.computeIfAbsent(id, any -> new StoredCounter());
    return PekkoRaft.get(systems.start(id, more)).start("counter", store);
  }

  /**
   * Proposes the commands with the numbers {@code first} to {@code last}, and waits until the
   * member has flushed and applied them.
   */
  private static void count(RaftGroup member, int first, int last) {
    for (int i = first; i <= last; i++) {
      assertThat(Systems.count(member, "order " + i)).isEqualTo(i);
    }
    Systems.await(
        "a linearizable read is answered",
        () ->
            member
                    .read(new byte[0], ReadConsistency.linearizable(), TIMEOUT)
                    .toCompletableFuture()
                    .join()
                instanceof ReadOutcome.Answered);
    long index = status(member).commitIndex();
    Systems.await(
        "all committed entries are durable and applied",
        () -> Math.min(status(member).durableIndex(), status(member).appliedIndex()) >= index);
  }

  private static RaftStatus status(RaftGroup member) {
    return member.status().toCompletableFuture().join();
  }

  /**
   * Makes the member commit its state to its store, and waits until the log is compacted up to the
   * last entry that the store covers.
   */
  private static void commit(RaftGroup member, Path data) {
    List<String> before = descriptors(data);
    member.snapshot(TIMEOUT).toCompletableFuture().join();
    Systems.await(
        "the journal has the new snapshot descriptor",
        () -> !before.containsAll(descriptors(data)));
  }

  private static List<String> descriptors(Path data) {
    String[] files = data.resolve(StoreDirectories.DESCRIPTORS).toFile().list();
    return Stream.of(Objects.requireNonNullElse(files, new String[0]))
        .filter(file -> file.endsWith(".snapshot"))
        .toList();
  }

  @Test
  void a_sole_survivor_recovers_with_its_store_and_is_not_mistaken_for_a_witness()
      throws IOException {
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      String members = systems.members("a", "b", "c").replace("id = c", "witness = true, id = c");
      RaftGroup a = start(systems, "a", members);
      start(systems, "b", members);
      start(systems, "c", members + "pekko-raft.retained-log-bytes = 1 KiB\n");
      count(a, 1, 40);
      commit(a, systems.data("a"));
      count(a, 41, 45);
      List.of("c", "b", "a").forEach(systems::kill);
      inspectSurvivors(systems.data("a")).close();
      assertThatThrownBy(() -> inspectSurvivors(systems.data("a"), systems.data("b")))
          .hasMessageContaining("no majority is lost");

      Files.delete(systems.data("a").resolve(DataDirectory.IDENTITY));
      Files.delete(systems.data("c").resolve(DataDirectory.IDENTITY));
      assertThatThrownBy(() -> inspectSurvivors(systems.data("c")))
          .hasMessageContaining("'c' is a witness");
      try (LostMajority lost = inspectSurvivors(systems.data("a"))) {
        lost.recoverInPlace(new Random(1)::nextLong);
      }
      count(start(systems, "a", members), 46, 46);
    }
  }

  @Test
  void recovery_appends_the_newer_entries_from_the_compacted_log_of_another_survivor()
      throws IOException {
    try (Systems systems = new Systems(directory, "a", "b", "c", "d")) {
      RaftGroup a = start(systems, "a", "");
      RaftGroup b = start(systems, "b", "");
      start(systems, "c", "");
      start(systems, "d", "");
      count(a, 1, 10);
      commit(a, systems.data("a"));
      count(b, 11, 20);
      commit(b, systems.data("b"));
      count(a, 21, 22);
      systems.kill("a");
      count(b, 23, 25);
      List.of("d", "c", "b").forEach(systems::kill);

      try (LostMajority lost = inspectSurvivors(systems.data("a"), systems.data("b"))) {
        lost.recoverInPlace(new Random(1)::nextLong);
      }
      count(start(systems, "a", ""), 26, 26);
    }
  }

  @Test
  void a_member_whose_store_is_ahead_of_its_log_rejects_writes_and_preserves_the_store()
      throws IOException {
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      RaftGroup a = start(systems, "a", "");
      start(systems, "b", "");
      start(systems, "c", "");
      count(a, 1, 10);
      systems.kill("a");
      RestoredMemberTest.copy(systems.data("a"), directory.resolve("older"));
      a = start(systems, "a", "");
      count(a, 11, 30);
      commit(a, systems.data("a"));
      List.of("c", "b", "a").forEach(systems::kill);
      Files.move(systems.data("a"), directory.resolve("newer"));

      try (LostMajority lost = inspectSurvivors(directory.resolve("older"))) {
        lost.recoverInto(systems.data("a"), new Random(1)::nextLong);
      }
      RaftGroup recovered = start(systems, "a", "");
      Systems.await("the member says why it stops", () -> status(recovered).stopped() != null);
      assertThat(recovered.propose(new byte[1], TIMEOUT).toCompletableFuture().join().toString())
          .contains("MemberFailed", "the log ends at", "recover");
      systems.kill("a");

      Files.move(systems.data("a"), directory.resolve("failed"));
      try (LostMajority lost = inspectSurvivors(directory.resolve("newer"))) {
        lost.recoverInto(systems.data("a"), new Random(2)::nextLong);
      }
      count(start(systems, "a", ""), 31, 31);
    }
  }

  @Test
  void the_recovery_plan_reports_lost_entries_unless_the_newest_store_is_listed_first()
      throws IOException {
    try (Systems systems = new Systems(directory, "a", "b", "c", "d")) {
      RaftGroup a = start(systems, "a", "");
      RaftGroup b = start(systems, "b", "");
      start(systems, "c", "");
      start(systems, "d", "");
      count(a, 1, 10);
      systems.kill("a");
      count(b, 11, 20);
      commit(b, systems.data("b"));
      count(b, 21, 22);
      List.of("d", "c", "b").forEach(systems::kill);

      try (LostMajority lost = inspectSurvivors(systems.data("a"), systems.data("b"))) {
        assertThat(String.join("\n", lost.describe()))
            .contains(
                "counts only if its node is named first", "lost: entries after", "b had received");
      }
      try (LostMajority lost = inspectSurvivors(systems.data("b"), systems.data("a"))) {
        lost.recoverInPlace(new Random(1)::nextLong);
      }
      count(start(systems, "b", ""), 23, 23);
    }
  }

  /** Starts a joining node that has an empty data directory but keeps its old store. */
  private RaftGroup join(Systems systems, String id) throws IOException {
    Files.move(systems.data(id), Files.createTempDirectory(directory, id).resolve("kept"));
    return start(systems, id, "pekko-raft.node.join = true");
  }

  private byte @Nullable [] placeOf(String id) {
    return Objects.requireNonNull(stores.get(id)).place;
  }

  @Test
  void a_joiner_whose_store_is_ahead_of_the_recovered_group_stops_and_preserves_the_store()
      throws IOException {
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      RaftGroup a = start(systems, "a", "");
      RaftGroup b = start(systems, "b", "");
      start(systems, "c", "");
      count(a, 1, 5);
      commit(a, systems.data("a"));
      systems.kill("a");
      count(b, 6, 25);
      commit(b, systems.data("b"));
      List.of("c", "b").forEach(systems::kill);
      byte[] onlyCopy = placeOf("b");
      try (LostMajority lost = inspectSurvivors(systems.data("a"))) {
        lost.recoverInPlace(new Random(1)::nextLong);
      }
      a = start(systems, "a", "");
      count(a, 6, 6);

      RaftGroup joiner = join(systems, "b");
      Systems.await(
          "b stops or is ready",
          () -> status(joiner).stopped() != null || RaftHealth.of(status(joiner)).ready());
      assertThat(RaftHealth.of(status(joiner)).ready()).isFalse();
      assertThat(status(joiner).reason()).contains("store was written by", "with an empty store");
      assertThat(joiner.snapshot(TIMEOUT).toCompletableFuture()).failsWithin(TIMEOUT);

      // Node b keeps its store even when the leader's snapshot has a higher index than that store.
      Systems.awaitVoter(a, "b");
      count(a, 7, 40);
      commit(a, systems.data("a"));
      systems.kill("b");
      RaftGroup again = start(systems, "b", "pekko-raft.node.join = true");
      Systems.await("b stops again", () -> status(again).stopped() != null);
      assertThat(placeOf("b")).isSameAs(onlyCopy);

      systems.kill("b");
      stores.remove("b");
      count(start(systems, "b", "pekko-raft.node.join = true"), 41, 41);
    }
  }

  @Test
  void a_joiner_keeps_a_store_that_matches_the_recovered_log() throws IOException {
    try (Systems systems = new Systems(directory, "a", "b")) {
      RaftGroup a = start(systems, "a", "");
      RaftGroup b = start(systems, "b", "");
      count(b, 1, 5);
      commit(b, systems.data("b"));
      count(a, 6, 8);
      List.of("b", "a").forEach(systems::kill);
      try (LostMajority lost = inspectSurvivors(systems.data("a"))) {
        lost.recoverInPlace(new Random(1)::nextLong);
      }
      count(start(systems, "a", ""), 9, 9);
      count(join(systems, "b"), 10, 10);
    }
  }

  @Test
  void a_group_that_is_formed_again_on_an_empty_disk_leaves_the_old_store_untouched()
      throws IOException {
    try (Systems systems = new Systems(directory, "a")) {
      RaftGroup a = start(systems, "a", "");
      count(a, 1, 5);
      commit(a, systems.data("a"));
      systems.kill("a");
      byte[] onlyCopy = placeOf("a");
      Files.move(systems.data("a"), directory.resolve("lost"));

      RaftGroup second = start(systems, "a", "");
      Systems.await("the member stops", () -> status(second).stopped() != null);
      assertThat(status(second).reason()).contains("store was written by", "bin/raft recover");
      assertThat(placeOf("a")).isSameAs(onlyCopy);
    }
  }
}
