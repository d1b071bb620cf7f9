package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Under faults, each watch delivers exactly what the history of the map has for its prefix. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class RandomWatchesTest {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(3);
  private static final List<String> PREFIXES = List.of("a", "ab", "b", "c");
  private static final List<String> KEYS = List.of("a", "ab", "abc", "b", "c", "x", "y", "z");

  private final Map<String, RaftMap<String>> maps = new HashMap<>();
  private final Map<String, Seen> watches = new TreeMap<>();
  private Random random = new Random(0);
  private boolean isWriting = true;

  private static final class Seen implements RaftMap.Watcher<String> {
    final List<String> changes = new ArrayList<>();

    @Override
    public CompletionStage<?> changed(List<RaftEntry<String>> batch, long revision) {
      batch.forEach(one -> changes.add(one.key() + "=" + one.value() + "@" + one.revision()));
      return CompletableFuture.completedFuture(revision);
    }

    @Override
    public void forgotten() {
      changes.add("forgotten");
    }
  }

  private void start(ActorSystem<?> system) {
    String id = system.settings().config().getString("pekko-raft.node.id");
    Structures state = new Structures();
    RaftStructures here =
        RaftStructures.of(
            system, PekkoRaft.get(system).start("shared", state), state, TIME_TO_LIVE);
    RaftStructures remote =
        RaftStructures.of(
            system,
            DistantGroup.at(
                system, "shared", "pekko://application@a:2551", "pekko://application@b:2551"),
            TIME_TO_LIVE);
    RaftMap<String> map = here.map("map", Codec.text());
    maps.put(id, map);
    for (String prefix : PREFIXES) {
      watch(map, id + " member ", prefix);
      watch(remote.map("map", Codec.text()), id + " client ", prefix);
    }
    write(system, map);
  }

  private void watch(RaftMap<String> map, String where, String prefix) {
    Seen seen = new Seen();
    watches.put(where + prefix, seen);
    map.watch(prefix, 0, seen);
  }

  private void write(ActorSystem<?> system, RaftMap<String> map) {
    if (!isWriting) {
      return;
    }
    String key = KEYS.get(random.nextInt(KEYS.size()));
    String value = "" + random.nextInt(1000);
    var unused =
        random.nextBoolean()
            ? map.putExpiring(key, value, Duration.ofMillis(1 + random.nextInt(500)))
            : map.put(key, value);
    system
        .scheduler()
        .scheduleOnce(
            Duration.ofMillis(random.nextInt(400)),
            () -> write(system, map),
            system.executionContext());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void watches_deliver_the_history(long seed) {
    random = new Random(seed);
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(this::start)
            .config("include classpath(\"pekko-raft-application.conf\")")
            .seed(seed)
            .start()) {
      cluster.elapse(Duration.ofSeconds(5));
      cluster.faults(Duration.ofSeconds(40));
      cluster.elapse(Duration.ofSeconds(5));
      isWriting = false;
      cluster.elapse(Duration.ofSeconds(15));
      Seen all = new Seen();
      cluster.on("a", system -> Objects.requireNonNull(maps.get("a")).watch("", 0, all));
      cluster.elapse(Duration.ofSeconds(2));
      assertThat(all.changes).hasSizeGreaterThan(50);
      Map<String, List<String>> lost = new TreeMap<>();
      watches.forEach((name, seen) -> {
        String prefix = name.substring(name.lastIndexOf(' ') + 1);
        List<String> wanted = all.changes.stream().filter(one -> one.startsWith(prefix)).toList();
        if (!wanted.equals(seen.changes)) {
          lost.put(
              name, wanted.stream().filter(one -> !seen.changes.contains(one)).limit(3).toList());
        }
      });
      assertThat(lost).as("the first lost changes of each wrong watch").isEmpty();
    }
  }
}
