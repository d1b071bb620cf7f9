package io.pekkoraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;

class HeapRoomTest {
  private static final long HEAP = 1600;

  private long used;
  private long keys;
  private int collections;
  private final HeapRoom room =
      new HeapRoom(
          HEAP,
          () -> used,
          () -> keys,
          () -> {
            collections++;
            used = 500 + keys;
          });

  @Test
  void requests_hold_a_part_of_the_heap_at_most_but_one_alone_is_let_in() {
    HeapRoom.Held first = Objects.requireNonNull(room.hold(60));
    HeapRoom.Held second = Objects.requireNonNull(room.hold(40));
    assertThat(room.hold(1)).isNull();
    second.giveBack();
    second.giveBack();
    assertThat(room.hold(41)).isNull();
    assertThat(room.hold(40)).isNotNull().satisfies(HeapRoom.Held::giveBack);
    first.giveBack();
    assertThat(room.hold(5000)).isNotNull();
  }

  @Test
  void keys_that_come_after_a_collection_count_and_deleted_ones_make_room() {
    used = 700;
    keys = 200;
    assertThat(room.isFull()).isFalse();
    keys = 699;
    assertThat(room.isFull()).isFalse();
    assertThat(collections).isZero();
    keys = 701;
    assertThat(room.isFull()).isTrue();
    keys = 600;
    assertThat(room.isFull()).isFalse();
  }

  @Test
  void garbage_that_a_collector_has_left_for_later_keeps_nobody_out() {
    used = 1300;
    keys = 600;
    assertThat(room.isFull()).isFalse();
    keys = 701;
    assertThat(room.isFull()).isTrue();
    assertThat(room.isFull()).isTrue();
    assertThat(collections).as("a collection stops the node for a while").isOne();
  }

  @Test
  void what_else_fills_the_heap_is_not_for_clients_to_delete() {
    used = 1590;
    keys = 199;
    assertThat(room.isFull()).isFalse();
  }
}
