package io.pekkoraft.values;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class StateCheckpointTest {
  private static final class Line {
    final int price;
    @Nullable Integer memo;

    Line(int price) {
      this.price = price;
    }
  }

  private static final class Order {
    final List<Line> lines = new ArrayList<>(List.of(new Line(3000), new Line(1000)));
    final Map<String, Integer> sums = new HashMap<>(Map.of("none", 0));
    final List<Integer> prices = new ArrayList<>();
    long reads = 1000;
    transient boolean isFilled;

    void fill() {
      lines.forEach(line -> line.memo = line.price);
      lines.sort((one, other) -> one.price - other.price);
      lines.forEach(line -> prices.add(line.memo));
      sums.put("all", 4000);
      reads++;
      isFilled = true;
    }
  }

  private record Shop(Map<String, Order> orders) {}

  private final Order order = new Order();
  private final StateCheckpoint checkpoint = new StateCheckpoint(new Shop(Map.of("Ann", order)));

  @Test
  void fields_lists_and_maps_are_restored_at_any_depth_together_with_their_flags() {
    order.fill();
    checkpoint.rollBack();
    assertThat(order).usingRecursiveComparison().isEqualTo(new Order());
    assertThat(order.isFilled).isFalse();
  }

  @Test
  void a_change_that_members_do_not_compare_stays() {
    order.isFilled = true;
    checkpoint.rollBack();
    assertThat(order.isFilled).isTrue();
  }
}
