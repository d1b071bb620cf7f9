package io.pekkoraft.journal.placement;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.journal.placement.PlacementTable.Progress;
import io.pekkoraft.journal.placement.PlacementTable.Replicas;
import io.pekkoraft.journal.placement.PlacementTable.StorageNode;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.KeyValueText;
import io.pekkoraft.persistence.file.KeyValueText.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes a {@link PlacementTable} in the text format that docs/internals/format.md describes. */
final class TableFormat {
  private static final KeyValueText LAYOUT = new KeyValueText("placement");

  private TableFormat() {}

  static byte[] encode(PlacementTable table) {
    List<Line> lines = new ArrayList<>();
    table
        .nodes()
        .forEach((id, node) ->
            lines.add(line("node", id, node.zone(), node.replicas(), node.isRetired())));
    table
        .partitions()
        .forEach((name, replicas) ->
            lines.add(line("partition", name, replicas.epoch(), joined(replicas.holders()))));
    Move move = table.move();
    if (move != null) {
      lines.add(
          line(
              "move",
              move.partition(),
              Objects.toString(move.from(), ""),
              Objects.toString(move.to(), "")));
    }
    Progress progress = table.progress();
    if (progress != null) {
      lines.add(line("progress", progress.entries(), progress.snapshotBytes()));
    }
    return LAYOUT.format(lines).getBytes(UTF_8);
  }

  private static Line line(String key, Object... fields) {
    return new Line(key, joined(List.of(fields)));
  }

  private static String joined(List<?> fields) {
    return fields.stream().map(Object::toString).collect(Collectors.joining(","));
  }

  /**
   * @throws IllegalArgumentException if the bytes are not a table
   */
  static PlacementTable decode(byte[] bytes) {
    Map<NodeId, StorageNode> nodes = new TreeMap<>();
    Map<String, Replicas> partitions = new TreeMap<>();
    Move move = null;
    Progress progress = null;
    for (Line line : LAYOUT.parse(new String(bytes, UTF_8))) {
      String[] fields = line.value().split(",", -1);
      if (line.key().equals("node") && fields.length == 4) {
        nodes.put(
            NodeId.of(fields[0]),
            new StorageNode(
                fields[1], Integer.parseInt(fields[2]), Boolean.parseBoolean(fields[3])));
      } else if (line.key().equals("partition") && fields.length > 2) {
        List<NodeId> holders = Stream.of(fields).skip(2).map(NodeId::of).toList();
        partitions.put(fields[0], new Replicas(Long.parseLong(fields[1]), holders));
      } else if (line.key().equals("move") && fields.length == 3) {
        move = new Move(fields[0], idOrNull(fields[1]), idOrNull(fields[2]));
      } else if (line.key().equals("progress") && fields.length == 2) {
        progress = new Progress(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
      } else {
        throw new IllegalArgumentException("the placement table has a line that is not valid");
      }
    }
    return new PlacementTable(nodes, partitions, move, progress);
  }

  private static @Nullable NodeId idOrNull(String field) {
    return field.isEmpty() ? null : NodeId.of(field);
  }
}
