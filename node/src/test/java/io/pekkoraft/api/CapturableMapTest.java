package io.pekkoraft.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class CapturableMapTest {
  private final CapturableMap<Integer, Integer> map = new CapturableMap<>();

  private void change(Random random) {
    int key = random.nextInt(40);
    if (random.nextBoolean()) {
      map.put(key, random.nextInt());
    } else {
      map.remove(key);
    }
  }

  /** The map is modified while the view is being iterated. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void a_view_keeps_the_entries_from_the_time_of_capture(long seed) {
    Random random = new Random(seed);
    for (int round = 0; round < 2_000; round++) {
      change(random);
      Map<Integer, Integer> then = new TreeMap<>(map.asMap());
      try (CapturableMap.View<Integer, Integer> view = map.capture();
          CapturableMap.View<Integer, Integer> other = map.capture()) {
        List<Map.Entry<Integer, Integer>> seen = new ArrayList<>();
        for (Map.Entry<Integer, Integer> entry : view) {
          seen.add(entry);
          for (int changes = random.nextInt(4); changes > 0; changes--) {
            change(random);
          }
        }
        assertThat(seen).isEqualTo(new ArrayList<>(then.entrySet()));
        assertThat(view.size()).isEqualTo(then.size());
        assertThat(other).containsExactlyElementsOf(then.entrySet());
      }
      assertThat(map.size()).isEqualTo(map.asMap().size());
    }
  }

  @Test
  void another_thread_reads_the_captured_entries_while_the_map_changes() {
    Random random = new Random(1);
    for (int round = 0; round < 300; round++) {
      List<Map.Entry<Integer, Integer>> then = new ArrayList<>(map.asMap().entrySet());
      try (CapturableMap.View<Integer, Integer> view = map.capture()) {
        CompletableFuture<List<Map.Entry<Integer, Integer>>> reader =
            CompletableFuture.supplyAsync(() -> {
              List<Map.Entry<Integer, Integer>> seen = new ArrayList<>();
              view.forEach(seen::add);
              return seen;
            });
        do {
          change(random);
        } while (!reader.isDone());
        assertThat(reader.join()).isEqualTo(then);
      }
    }
  }
}
