package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.structures.MapUpdate;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.structures.WatchException;
import io.pekkoraft.structures.WatchException.Reason;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the stream of a map's updates, on virtual time. Process d is a remote client. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class MapStreamTest {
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

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RaftStructures at(String process) {
    return Objects.requireNonNull(structures.get(process));
  }

  private RaftMap<String> map(String process) {
    return at(process).map("config", Codec.text());
  }

  private RaftMember member(String process) {
    return PekkoRaft.get(cluster.system(process)).group("shared").orElseThrow();
  }

  private StreamProbe<MapUpdate<String>> watch(String process) {
    return new StreamProbe<>(cluster, process, map(process).watch(""));
  }

  private void write(String map, Consumer<RaftMap.Step<String>> changes) {
    RaftMap.Step<String> step = at("b").map(map, Codec.text()).step();
    changes.accept(step);
    CompletionStage<TypedOutcome<Boolean>> done = cluster.on("b", system -> step.commit(LIMIT));
    assertThat(cluster.await("a write", LIMIT, done).answer()).isTrue();
  }

  private void put(String key, String value) {
    write("config", step -> step.put(key, value));
  }

  private void putThousand(String prefix, Map<String, String> expected) {
    write(
        "config",
        step -> {
          for (int i = 1000; i < 2000; i++) {
            step.put(prefix + i, "old");
            expected.put(prefix + i, "old");
          }
        });
  }

  private static void assertFails(StreamProbe<?> stream, Reason reason) {
    assertThat(stream.failure())
        .isInstanceOfSatisfying(
            WatchException.class, failure -> assertThat(failure.reason()).isEqualTo(reason));
  }

  @Test
  void a_stream_waits_for_the_group_and_then_emits_the_entries_followed_by_the_changes() {
    MEMBERS.forEach(cluster::isolate);
    List<StreamProbe<MapUpdate<String>>> streams = List.of(watch("a"), watch(REMOTE));
    cluster.elapse(Duration.ofSeconds(6));
    cluster.heal();
    for (StreamProbe<MapUpdate<String>> stream : streams) {
      MapUpdate<String> empty = stream.next();
      assertThat(empty.entries()).isEmpty();
      assertThat(empty.isFirst() && empty.isComplete()).isTrue();
      assertThat(empty.epoch()).isEqualTo(member("a").epoch());
    }
    write("config", step -> step.put("x", "1").put("y", "2"));
    MapUpdate<String> step = streams.get(0).next();
    assertThat(step.entries()).extracting(RaftEntry::value).containsExactly("1", "2");
    assertThat(streams.get(1).next().entries()).isEqualTo(step.entries());

    write("config", next -> next.remove("x"));
    MapUpdate<String> resumed =
        new StreamProbe<>(cluster, "c", map("c").changes("", step.epoch(), step.revision())).next();
    assertThat(resumed.entries()).containsExactly(new RaftEntry<>("x", null, resumed.revision()));
    assertThat(resumed.isFirst()).isFalse();
    assertThatIllegalArgumentException().isThrownBy(() -> map("c").changes("", 0, -1));
  }

  @Test
  void a_paged_listing_ends_with_the_current_content_even_if_the_map_changes_meanwhile() {
    Map<String, String> expected = new HashMap<>();
    List.of("a", "b", "c", "d", "e", "f").forEach(prefix -> putThousand(prefix, expected));
    StreamProbe<MapUpdate<String>> stream = watch("a");
    Map<String, String> copy = new HashMap<>(Map.of("from", "an earlier run"));
    MapUpdate<String> update = stream.next();
    update.applyTo(copy);
    write("config", step -> step.remove("a1000").put("a0", "new").put("f1999", "newer"));
    put("f1999", "newest");
    write("other", step -> step.put("k", "v"));
    expected.remove("a1000");
    expected.putAll(Map.of("a0", "new", "f1999", "newest"));

    while (!update.isComplete()) {
      assertThat(update.revision()).isZero();
      update = stream.next();
      assertThat(update.entries()).extracting(RaftEntry::value).doesNotContain("newer");
      update.applyTo(copy);
    }
    assertThat(copy).isEqualTo(expected);
  }

  @Test
  void a_stream_reads_only_on_demand_and_not_after_it_was_cancelled() {
    int[] reads = {0};
    RaftClient counting =
        new RaftClient() {
          @Override
          public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
            return member("a").propose(command, timeout);
          }

          @Override
          public CompletionStage<ReadOutcome> read(
              byte[] query, ReadConsistency consistency, Duration timeout) {
            reads[0]++;
            return member("a").read(query, consistency, timeout);
          }

          @Override
          public long epoch() {
            return 0;
          }

          @Override
          public boolean isSuccessor() {
            return false;
          }

          @Override
          public RaftClient inEpoch(long epoch) {
            return this;
          }

          @Override
          public RaftSession session(Duration timeToLive) {
            throw new UnsupportedOperationException();
          }

          @Override
          public CompletionStage<Outcome> proposeOnce(
              String key, Duration remembered, byte[] command, Duration timeout) {
            throw new UnsupportedOperationException();
          }

          @Override
          public CompletionStage<Done> whenReady(Duration timeout) {
            throw new UnsupportedOperationException();
          }
        };
    put("k", "first");
    RaftMap<String> map =
        cluster.on(
            "a", system -> RaftStructures.of(system, counting, LIMIT).map("config", Codec.text()));
    StreamProbe<MapUpdate<String>> slow = new StreamProbe<>(cluster, "a", map.watch(""));
    for (int i = 0; i < 5; i++) {
      put("k", "v" + i);
      cluster.elapse(Duration.ofMillis(500));
    }
    reads[0] = 0;
    put("k", "last");
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(reads[0]).as("reads without demand").isZero();

    Map<String, String> copy = new HashMap<>();
    while (!"last".equals(copy.get("k"))) {
      slow.next().applyTo(copy);
    }
    cluster.elapse(Duration.ofMillis(300));
    slow.cancel();
    cluster.elapse(Duration.ofMillis(10));
    reads[0] = 0;
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(reads[0]).as("reads after the cancellation").isZero();
  }

  @Test
  void the_stream_fails_when_its_consumer_falls_behind_the_retained_history() {
    put("k", "first");
    StreamProbe<MapUpdate<String>> slow = watch("a");
    slow.next();
    for (int i = 0; i < 15; i++) {
      putThousand("k", new HashMap<>());
    }
    assertFails(slow, Reason.CHANGES_FORGOTTEN);
  }

  @Test
  void a_stream_fails_in_a_new_epoch_and_restarting_it_rebuilds_the_local_copy() {
    put("old", "1");
    StreamProbe<MapUpdate<String>> plain = watch(REMOTE);
    MapUpdate<String> before = plain.next();
    Map<String, String> copy = new HashMap<>();
    RestartSettings backoff =
        RestartSettings.create(Duration.ofMillis(200), Duration.ofSeconds(1), 0);
    cluster.on(
        REMOTE,
        system ->
            RestartSource.onFailuresWithBackoff(backoff, () -> map(REMOTE).watch(""))
                .runForeach(update -> update.applyTo(copy), system));
    cluster.await("the copy", LIMIT, () -> copy.equals(Map.of("old", "1")));

    cluster.pause(REMOTE);
    MEMBERS.forEach(cluster::crash);
    MEMBERS.forEach(name -> cluster.machine(name).disk().wipe());
    MEMBERS.forEach(cluster::start);
    put("new", "2");
    cluster.resume(REMOTE);
    assertFails(plain, Reason.EPOCH_CHANGED);
    assertFails(
        new StreamProbe<>(cluster, "a", map("a").changes("", before.epoch(), before.revision())),
        Reason.EPOCH_CHANGED);
    cluster.await("the new copy", LIMIT, () -> copy.equals(Map.of("new", "2")));
  }

  @Test
  void a_stream_fails_when_its_member_is_cut_off_or_stopped_or_the_structures_are_closed() {
    put("k", "first");
    StreamProbe<MapUpdate<String>> cutOff = watch("a");
    StreamProbe<MapUpdate<String>> stopped = watch("c");
    StreamProbe<MapUpdate<String>> closed = watch("b");
    List.of(cutOff, stopped, closed).forEach(StreamProbe::next);
    cluster.isolate("a");
    assertFails(cutOff, Reason.UNAVAILABLE);
    cluster.heal();
    put("k", "second");
    assertThat(stopped.next().entries()).extracting(RaftEntry::value).containsExactly("second");

    cluster.on("c", system -> member("c").stop(LIMIT));
    assertFails(stopped, Reason.MEMBER_GONE);
    assertFails(watch("c"), Reason.MEMBER_GONE);
    cluster.machine("b").run(at("b")::close);
    assertFails(closed, Reason.CLOSED);
    assertFails(watch("b"), Reason.CLOSED);
  }

  @Test
  void a_stream_emits_earlier_changes_before_it_fails_on_an_undecodable_value() {
    put("k", "first");
    write("config", step -> step.put("x", "second").put("y", ""));
    Codec<String> notEmpty =
        Codec.of(
            text -> text.getBytes(StandardCharsets.UTF_8),
            bytes -> (char) bytes[0] + new String(bytes, StandardCharsets.UTF_8).substring(1));
    RaftMap<String> map = at("b").map("config", notEmpty);
    StreamProbe<MapUpdate<String>> changes = new StreamProbe<>(cluster, "b", map.changes("", 0, 0));
    assertThat(changes.next().entries()).extracting(RaftEntry::value).containsExactly("first");
    assertThat(changes.failure())
        .hasMessageContaining("'config/y'")
        .hasCauseInstanceOf(IndexOutOfBoundsException.class);
    assertFails(new StreamProbe<>(cluster, "b", map.watch("")), Reason.UNREADABLE_VALUE);
  }
}
