package io.pekkoraft.journal.operator;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.protocol.IdSize;
import io.pekkoraft.journal.protocol.PageQuery.Table;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.query.JournalInventory;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Counts the stored events, snapshots and durable states of each entity type, and their bytes. It
 * reads one page at a time, to limit the load on the journal.
 */
final class TypeSizes {
  private static final int MAX_TYPES = 1000;

  /**
   * The name under which all types after the first {@link #MAX_TYPES} are counted together. No real
   * entity type contains a {@code |}.
   */
  private static final String OTHER = "|other";

  private static final class Sum {
    final Map<Table, Long> items = new EnumMap<>(Table.class);
    long bytes;

    FieldTree describe(String type) {
      return FieldTree.EMPTY
          .with("entityType", type)
          .with("events", items.getOrDefault(Table.EVENTS, 0L))
          .with("snapshots", items.getOrDefault(Table.SNAPSHOTS, 0L))
          .with("states", items.getOrDefault(Table.STATES, 0L))
          .with("bytes", bytes);
    }
  }

  private final Map<String, Sum> sums = new TreeMap<>();

  private TypeSizes() {}

  static CompletionStage<FieldTree> measure(RequestScope scope) {
    return scope
        .run(
            Source.from(scope.journal().clients().all())
                .flatMapConcat(TypeSizes::sizesIn)
                .fold(
                    new TypeSizes(),
                    (all, next) -> {
                      scope.limit().check();
                      all.add(next.getKey(), next.getValue());
                      return all;
                    }))
        .thenApply(all -> all.get(0).describe());
  }

  private static Source<Map.Entry<Table, IdSize>, NotUsed> sizesIn(JournalClient partition) {
    return Source.from(List.of(Table.EVENTS, Table.SNAPSHOTS, Table.STATES))
        .flatMapConcat(
            table -> JournalInventory.sizes(partition, table).map(size -> Map.entry(table, size)));
  }

  private void add(Table table, IdSize size) {
    if (size.items() > 0) {
      String type = Stamps.entityTypeOf(size.persistenceId());
      Sum sum =
          sums.computeIfAbsent(
              sums.size() < MAX_TYPES || sums.containsKey(type) ? type : OTHER, first -> new Sum());
      sum.items.merge(table, size.items(), Long::sum);
      sum.bytes += size.bytes();
    }
  }

  private FieldTree describe() {
    return FieldTree.EMPTY.with(
        "types",
        sums.entrySet().stream()
            .sorted(Comparator.comparingLong(type -> -type.getValue().bytes))
            .map(type -> type.getValue().describe(type.getKey()))
            .toList());
  }
}
