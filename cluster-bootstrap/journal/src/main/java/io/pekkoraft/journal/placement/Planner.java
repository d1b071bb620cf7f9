package io.pekkoraft.journal.placement;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.journal.placement.PlacementTable.Progress;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts, finishes and abandons the {@link Move}s of replicas during one term of the placement
 * group's leader. Only one move runs at a time, so the current move must not hold up the others. A
 * stalled move is therefore replaced by another, and a move that only rebalances is replaced when a
 * {@linkplain PlacementRule#isRepair repair} is needed.
 */
final class Planner {
  /**
   * How long a move's target may take to join the partition or to respond before the move is
   * abandoned.
   */
  private static final long TARGET_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

  private static final long LONGEST_STALL_NANOS = Duration.ofDays(1).toNanos();

  private final long term;
  private final Map<NodeId, Long> answeredNanos = new HashMap<>();

  /**
   * Partitions whose move was abandoned because its target did not join or respond. Other
   * partitions are tried first.
   */
  private final Set<String> postponed = new HashSet<>();

  /** Moves that stalled, identified by partition and target. Other moves are tried first. */
  private final Set<Move> stuck = new HashSet<>();

  /**
   * The targets of abandoned moves. Other targets are preferred. A node leaves this set when a move
   * to it succeeds.
   */
  private final Set<NodeId> avoided = new HashSet<>();

  /**
   * How long a started move may make no progress. The limit doubles after each abandoned move,
   * because a healthy move also shows no progress while a large snapshot is being prepared for its
   * target.
   */
  private long stallNanos = 2 * TARGET_TIMEOUT_NANOS;

  private @Nullable Move watched;
  private @Nullable Progress best;
  private long waitsSinceNanos;
  private long answersSinceNanos;
  private int givenUp;

  /**
   * The last input for which no move was found. The search for a move is not repeated for the same
   * input.
   */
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
      if (nowNanos - answeredNanos.computeIfAbsent(id, first -> nowNanos) < TARGET_TIMEOUT_NANOS) {
        recent.add(id);
      } else if (!table.holdsAny(id)
          && members.stream().noneMatch(one -> one.member().equals(id))) {
        table = table.withNode(id, null);
      }
    }
    watch(table, nowNanos);
    Move move = table.move();
    PlacementRule rule = new PlacementRule(table, recent);
    if (move == null || !rule.isUseful(move)) {
      if (move != null
          && move.to() != null
          && table.holders(move.partition()).contains(move.to())) {
        avoided.remove(move.to());
      }
      return table.withMove(next(new Input(table, answering)));
    }
    if (nowNanos - answersSinceNanos >= TARGET_TIMEOUT_NANOS) {
      postponed.add(move.partition());
      giveUp(move);
      return table.withMove(next(new Input(table, answering)));
    }
    boolean isStuck = nowNanos - waitsSinceNanos >= stallNanos;
    if (!isStuck && rule.isRepair(move)) {
      return table;
    }
    return replaced(table, move, isStuck, new PlacementRule(table, answering));
  }

  /**
   * Replaces the move if there is an alternative. Otherwise the move continues, so that its target
   * keeps the data that it has already fetched.
   */
  private PlacementTable replaced(
      PlacementTable table, Move move, boolean isStuck, PlacementRule rule) {
    Move other =
        rule.next(
                one ->
                    isUntried(one)
                        && !withoutSource(one).equals(withoutSource(move))
                        && (isStuck || mayRepair(table, one)),
                isStuck ? with(avoided, move.to()) : avoided)
            .filter(one -> isStuck || rule.isRepair(one))
            .orElse(null);
    if (other == null) {
      return table;
    }
    if (isStuck) {
      stuck.add(withoutSource(move));
      stallNanos = Math.min(LONGEST_STALL_NANOS, 2 * stallNanos);
      giveUp(move);
    }
    return table.withMove(other);
  }

  /**
   * Returns false if the move cannot be a repair. This cheap test avoids computing the cost of
   * every possible move in each round.
   */
  private static boolean mayRepair(PlacementTable table, Move move) {
    return move.from() == null || table.isRetired(move.from());
  }

  private static Set<NodeId> with(Set<NodeId> nodes, @Nullable NodeId one) {
    return Stream.concat(nodes.stream(), Stream.ofNullable(one)).collect(Collectors.toSet());
  }

  private static Move withoutSource(Move move) {
    return new Move(move.partition(), null, move.to());
  }

  private boolean isUntried(Move move) {
    return !postponed.contains(move.partition()) && !stuck.contains(withoutSource(move));
  }

  private void giveUp(Move move) {
    givenUp++;
    if (move.to() != null) {
      avoided.add(move.to());
    }
  }

  /**
   * Tracks the move's progress. The move counts as advancing only when the target's lag reaches a
   * new minimum, because even a stuck target's lag fluctuates.
   */
  private void watch(PlacementTable table, long nowNanos) {
    Progress now = table.progress();
    if (!Objects.equals(table.move(), watched)) {
      watched = table.move();
      best = null;
      waitsSinceNanos = nowNanos;
      answersSinceNanos = nowNanos;
    }
    if (now == null) {
      return;
    }
    answersSinceNanos = nowNanos;
    if (best == null || now.snapshotBytes() > best.snapshotBytes()) {
      best = now; // the first report, or a snapshot transfer has begun
    } else if (now.snapshotBytes() < best.snapshotBytes() || now.entries() < best.entries()) {
      best = now;
      waitsSinceNanos = nowNanos;
    }
  }

  /** Returns for how long the present move has not advanced, or 0 if there is no move. */
  long stalledNanos(long nowNanos) {
    return watched == null ? 0 : nowNanos - waitsSinceNanos;
  }

  /** Returns how many moves were given up since the last call. */
  int takeGivenUp() {
    int count = givenUp;
    givenUp = 0;
    return count;
  }

  private @Nullable Move next(Input input) {
    if (input.equals(idle)) {
      return null;
    }
    Move next =
        new PlacementRule(input.table(), input.answering())
            .next(this::isUntried, avoided)
            .orElse(null);
    if (next == null) {
      idle = postponed.isEmpty() && stuck.isEmpty() ? input : null;
      if (idle != null) {
        stallNanos = 2 * TARGET_TIMEOUT_NANOS;
      }
      postponed.clear();
      stuck.clear();
    }
    return next;
  }
}
