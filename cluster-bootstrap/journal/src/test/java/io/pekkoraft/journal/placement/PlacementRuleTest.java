package io.pekkoraft.journal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.placement.PlacementTable.Replicas;
import io.pekkoraft.journal.placement.PlacementTable.StorageNode;
import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("sweep")
class PlacementRuleTest {
  @Test
  void random_additions_and_retirements_end_in_an_even_placement() {
    for (int seed = 1; seed <= 150; seed++) {
      Random random = new Random(seed);
      int replicas = random.nextBoolean() ? 3 : 5;
      int zones = 1 + random.nextInt(4);
      PlacementTable table = PlacementTable.EMPTY;
      for (int founders = 1 + random.nextInt(6); founders > 0; founders--) {
        table = withNewNode(table, random.nextInt(zones), replicas);
      }
      table = formed(table, 1 << random.nextInt(5));
      for (int change = 0; change < 6; change++) {
        List<NodeId> active = active(table);
        table =
            active.size() > replicas && random.nextBoolean()
                ? table.withRetired(active.get(random.nextInt(active.size())), true)
                : withNewNode(table, random.nextInt(zones), replicas);
        table = settle(table, someOf(table, random), seed);
        table = settle(table, table.nodes().keySet(), seed);
        checkEven(table, seed);
        assertThat(new PlacementRule(table, someOf(table, random)).next(Set.of()))
            .as("seed %d: a failure of nodes moves no replica", seed)
            .isEmpty();
        assertThat(TableFormat.decode(TableFormat.encode(table))).isEqualTo(table);
      }
    }
  }

  @Test
  void three_more_nodes_get_half_of_the_replicas_without_a_wasted_move() {
    PlacementTable table = PlacementTable.EMPTY;
    for (int node = 0; node < 6; node++) {
      table = withNewNode(node == 3 ? formed(table, 64) : table, node % 3, 3);
    }
    int moves = 0;
    for (; !PlacementRule.isSettled(table, List.of()); moves++) {
      table =
          after(
              table, new PlacementRule(table, table.nodes().keySet()).next(Set.of()).orElseThrow());
    }
    assertThat(moves).isEqualTo(64 * 3 / 2);
  }

  private static PlacementTable withNewNode(PlacementTable table, int zone, int replicas) {
    return table.withNode(
        NodeId.of("n" + table.nodes().size()), new StorageNode("z" + zone, replicas, false));
  }

  private static PlacementTable formed(PlacementTable empty, int partitions) {
    PlacementTable table = empty;
    for (int i = 0; i < partitions; i++) {
      table = table.withReplicas("p" + i, new Replicas(-1, active(table)));
    }
    return table;
  }

  private static List<NodeId> active(PlacementTable table) {
    return table.nodes().keySet().stream().filter(id -> !table.isRetired(id)).toList();
  }

  private static Set<NodeId> someOf(PlacementTable table, Random random) {
    return table.nodes().keySet().stream()
        .filter(id -> random.nextInt(4) > 0)
        .collect(Collectors.toSet());
  }

  private static PlacementTable after(PlacementTable table, Move move) {
    return table.withReplicas(
        move.partition(), new Replicas(-1, move.appliedTo(table.holders(move.partition()))));
  }

  private static PlacementTable settle(PlacementTable first, Set<NodeId> up, int seed) {
    PlacementTable table = first;
    for (int moves = 0; moves < 200; moves++) {
      Move move = new PlacementRule(table, up).next(Set.of()).orElse(null);
      if (move == null) {
        return table;
      }
      String what = "seed " + seed + ": " + move;
      long working = table.holders(move.partition()).stream().filter(up::contains).count();
      table = after(table, move);
      assertThat(table.holders(move.partition()).stream().filter(up::contains).count())
          .as(what)
          .isGreaterThanOrEqualTo(Math.min(working, table.wantedReplicas()));
      assertThat(Stream.ofNullable(move.to())).as(what).isSubsetOf(up).isSubsetOf(active(table));
      assertThat(new PlacementRule(table, up).isUseful(move)).as(what).isFalse();
    }
    throw new AssertionError("seed " + seed + ": the moves do not end");
  }

  private static void checkEven(PlacementTable table, int seed) {
    List<NodeId> active = active(table);
    Map<String, List<NodeId>> zones =
        active.stream()
            .collect(
                Collectors.groupingBy(id -> Objects.requireNonNull(table.nodes().get(id)).zone()));
    List<NodeId> all = new ArrayList<>();
    for (Replicas replicas : table.partitions().values()) {
      List<NodeId> holders = replicas.holders();
      all.addAll(holders);
      assertThat(holders)
          .as("seed %d", seed)
          .doesNotHaveDuplicates()
          .isSubsetOf(active)
          .hasSize(Math.min(table.wantedReplicas(), active.size()));
      assertThat(zones.values().stream().filter(zone -> !Collections.disjoint(zone, holders)))
          .as("seed %d: zones in use", seed)
          .hasSize(Math.min(zones.size(), holders.size()));
    }
    for (List<NodeId> zone : zones.values()) {
      List<Integer> loads = zone.stream().map(id -> Collections.frequency(all, id)).toList();
      assertThat(Collections.max(loads) - Collections.min(loads)).as("seed %d", seed).isLessThan(2);
    }
  }
}
