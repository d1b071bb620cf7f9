package io.pekkoraft.journal.placement;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Begins, ends and gives up moves during one term of the placement group's leader. */
final class Planner {
  /** A move is given up if its target is silent, or has not joined the partition, for this long. */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(30).toNanos();

  private final long term;
  private final Map<NodeId, Long> answeredNanos = new HashMap<>();

  /** Partitions whose moves did not begin. The others go first. */
  private final Set<String> postponed = new HashSet<>();

  private @Nullable Move watched;
  private long waitsSinceNanos;

  /** The last input for which there was nothing to do; the search is not repeated for it. */
  private @Nullable Input idle;

  private record Input(PlacementTable table, Set<NodeId> answering) {}

  Planner(long term) {
    this.term = term;
  }

  long term() {
    return term;
  }

  /**
   * Returns the table as it should be now.
   *
   * @param members the progress of the placement group's members
   */
  PlacementTable plan(PlacementTable present, List<MemberProgress> members, long nowNanos) {
    Set<NodeId> answering =
        members.stream()
            .filter(MemberProgress::answers)
            .map(MemberProgress::member)
            .collect(Collectors.toSet());
    answering.forEach(id -> answeredNanos.put(id, nowNanos));
    PlacementTable table = present;
    Set<NodeId> recent = new HashSet<>();
    for (NodeId id : present.nodes().keySet()) {
      if (nowNanos - answeredNanos.computeIfAbsent(id, first -> nowNanos) < PATIENCE_NANOS) {
        recent.add(id);
      } else if (!table.holdsAny(id)
          && members.stream().noneMatch(one -> one.member().equals(id))) {
        table = table.withNode(id, null);
      }
    }
    Move move = table.move();
    if (!Objects.equals(move, watched) || table.progress() != null) {
      watched = move;
      waitsSinceNanos = nowNanos;
    }
    if (move != null && new PlacementRule(table, recent).isUseful(move)) {
      if (nowNanos - waitsSinceNanos < PATIENCE_NANOS) {
        return table;
      }
      postponed.add(move.partition());
    }
    return table.withMove(next(new Input(table, answering)));
  }

  private @Nullable Move next(Input input) {
    if (input.equals(idle)) {
      return null;
    }
    Move next = new PlacementRule(input.table(), input.answering()).next(postponed).orElse(null);
    if (next == null) {
      idle = postponed.isEmpty() ? input : null;
      postponed.clear();
    }
    return next;
  }
}
