package io.pekkoraft.cli.journal;

import io.pekkoraft.journal.admin.Erasure;
import io.pekkoraft.journal.admin.FailingEvent;
import io.pekkoraft.journal.admin.JournalStorage;
import io.pekkoraft.journal.admin.ProjectionStatus;
import io.pekkoraft.journal.admin.StoredItem;
import io.pekkoraft.journal.admin.TypeSize;
import io.pekkoraft.log.Printable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats the results of {@code raft journal} as text. */
final class JournalLines {
  private JournalLines() {}

  static List<String> storage(JournalStorage storage) {
    List<String> lines =
        table(
            List.of("partition", "leader", "members", "size"),
            storage.partitions(),
            it ->
                List.of(
                    it.name(),
                    it.leader().orElse("none"),
                    String.join(", ", it.members()),
                    size(it.bytes())));
    lines.add("");
    lines.addAll(
        table(
            List.of("node", "stores", "free", "room"),
            storage.nodes(),
            it ->
                List.of(
                    it.id(),
                    size(it.bytes()),
                    size(it.freeBytes()),
                    it.roomBytes() == 0 ? "none: the disk is low" : size(it.roomBytes()))));
    storage.silentNodes().forEach(node -> lines.add(node + " has sent no report; see raft health"));
    lines.addAll(storage.failures());
    lines.add("");
    lines.add(
        "last backup: " + storage.lastBackup().map(Instant::toString).orElse("none is known"));
    return lines;
  }

  static List<String> sizes(List<TypeSize> types) {
    return table(
        List.of("entity type", "events", "snapshots", "states", "size"),
        types,
        it ->
            List.of(
                it.entityType().isEmpty() ? "(none)" : it.entityType(),
                it.events(),
                it.snapshots(),
                it.states(),
                size(it.bytes())));
  }

  static List<String> item(StoredItem item) {
    List<String> lines = new ArrayList<>();
    lines.add(
        item.number()
            + "  "
            + item.time()
            + "  "
            + item.type()
            + "  "
            + size(item.bytes())
            + item.offset().map(offset -> "  offset " + offset).orElse("")
            + (item.tags().isEmpty() ? "" : "  tags " + String.join(", ", item.tags())));
    item.problem().ifPresent(problem -> lines.add("  " + problem));
    item.json().or(item::text).orElse("").lines().forEach(line -> lines.add("    " + line));
    return lines;
  }

  static List<String> projections(List<ProjectionStatus> all) {
    if (all.isEmpty()) {
      return List.of(
          "There is no RaftProjection. For a projection that keeps its offset in a database,"
              + " compare that offset with the result of raft journal end.");
    }
    List<String> lines =
        table(
            List.of("name", "key", "state", "node", "lag", "offset"),
            all,
            it ->
                List.of(
                    it.name(),
                    it.key(),
                    stateOf(it),
                    it.node().orElse("-"),
                    it.lag().map(lag -> lag.toSeconds() + " s").orElse("-"),
                    it.offset().orElse("none")));
    all.stream()
        .filter(ProjectionStatus::isStuck)
        .forEach(it ->
            lines.add(
                "%s %s is stuck%s: %s"
                    .formatted(
                        it.name(),
                        it.key(),
                        it.failingEvent().map(at -> " at " + event(at)).orElse(""),
                        it.failure().orElse("its handler has not answered"))));
    return lines;
  }

  private static String stateOf(ProjectionStatus projection) {
    if (projection.isPaused()) {
      return "paused";
    } else if (projection.node().isEmpty()) {
      return "not running";
    }
    return projection.isStuck() ? "stuck" : "running";
  }

  static String event(FailingEvent event) {
    return (event.persistenceId().isEmpty()
            ? "the event"
            : "number " + event.number() + " of " + event.persistenceId())
        + " (offset "
        + event.offset()
        + ")";
  }

  static List<String> erasure(List<String> ids, Erasure erasure) {
    List<String> lines = new ArrayList<>();
    List<String> unknown = erasure.unknownIds();
    unknown.forEach(
        id -> lines.add("not erased: the journal has no trace of " + id + ". Check its spelling"));
    if (!unknown.containsAll(ids)) {
      lines.add(
          (unknown.isEmpty() ? "" : "the other ids are ")
              + (erasure.isComplete()
                  ? "erased from the stores and logs of "
                      + String.join(", ", erasure.cleanedNodes())
                  : "deleted, but not erased everywhere. Fix the following, and run this command"
                      + " again:"));
    }
    erasure.unfinished().forEach(text -> lines.add("  " + text));
    if (!erasure.stoppedEntities().isEmpty()) {
      lines.add("stopped the running entities " + String.join(", ", erasure.stoppedEntities()));
    }
    lines.add("what remains:");
    erasure.remains().forEach(text -> lines.add("  " + text));
    return lines;
  }

  private static String size(long bytes) {
    int power = Math.min(4, (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes | 1)) / 10);
    return power == 0
        ? bytes + " B"
        : String.format(
            Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1024, power), "KMGT".charAt(power - 1));
  }

  private static <T> List<String> table(
      List<String> heads, List<T> items, Function<T, List<Object>> cells) {
    List<List<String>> rows = new ArrayList<>(List.of(heads));
    items.forEach(
        item -> rows.add(cells.apply(item).stream().map(cell -> Printable.of(cell)).toList()));
    String format =
        IntStream.range(0, heads.size())
            .map(column ->
                rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow())
            .mapToObj(width -> "%-" + width + "s")
            .collect(Collectors.joining("  "));
    return rows.stream()
        .map(row -> format.formatted(row.toArray()).stripTrailing())
        .collect(Collectors.toCollection(ArrayList::new));
  }
}
