package io.pekkoraft.structures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class MapUpdateTest {

  /**
   * Records at each put whether the key was present just before, as a concurrent reader would have
   * seen it.
   */
  private static final class ObservedCopy extends ConcurrentHashMap<String, String> {
    private static final long serialVersionUID = 1;

    final HashMap<String, Boolean> wasPresent = new HashMap<>();

    @Override
    public String put(String key, String value) {
      wasPresent.put(key, containsKey(key));
      return super.put(key, value);
    }
  }

  @Test
  void refilling_a_copy_of_a_map_never_temporarily_removes_a_key_that_still_exists() {
    ObservedCopy copy = new ObservedCopy();
    copy.putAll(Map.of("stays", "old", "gone", "old"));
    List<RaftEntry<String>> listed = List.of(new RaftEntry<>("stays", "new", 7));
    new MapUpdate<>(listed, true, true, 1, 7).applyTo(copy);
    assertThat(copy.wasPresent).containsEntry("stays", true);
    assertThat(Map.copyOf(copy)).isEqualTo(Map.of("stays", "new"));
  }
}
