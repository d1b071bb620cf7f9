package io.pekkoraft.role.identity;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.LeastRecentlyUsed;
import io.pekkoraft.message.PeerMessage.AboutNamesakes;
import io.pekkoraft.message.PeerMessage.LivesHeard;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What is known of the processes that have one member's name. */
final class KnownBootIds {

  /** One start of the member. */
  private static final class Run {
    private final long sinceNanos;
    private long heardNanos;
    private @Nullable Long askedNanos;

    /** Starts that had begun when this one was still running. */
    private final Set<Long> beside = new HashSet<>();

    private Run(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }
  }

  /** What another member has heard itself. */
  private record Testimony(List<Long> bootIds, long atNanos) {}

  private final Map<Long, Run> bootIds = LeastRecentlyUsed.map(AboutNamesakes.MAX_LIVES);
  private final Map<NodeId, Testimony> testimonies = new HashMap<>();
  private boolean doubted;
  private long ending = Header.UNKNOWN_LIFE;
  private @Nullable LivesHeard told;
  private long toldNanos;

  /**
   * @param silentNanos a boot id that was not heard for so long counts as new
   */
  void heard(long bootId, long nowNanos, long silentNanos) {
    Run known = bootIds.get(bootId);
    if (known == null || (nowNanos - known.heardNanos >= silentNanos && known.beside.isEmpty())) {
      known = new Run(nowNanos);
      bootIds.put(bootId, known);
    }
    known.heardNanos = nowNanos;
  }

  /** This start was running after those others had begun. */
  void ranBeside(long bootId, Collection<Long> others) {
    Run speaker = bootIds.get(bootId);
    if (speaker != null && speaker.beside.size() + others.size() <= AboutNamesakes.MAX_LIVES) {
      speaker.beside.addAll(others);
    }
  }

  /**
   * True if this start and another one heard of late ran at one time: each was running after the
   * other had begun, which one process after another cannot bring about; or each was heard so long
   * after the other had begun that no message is as late.
   */
  boolean isTwoProcesses(long bootId, long nowNanos, long withinNanos, long latestNanos) {
    Run one = bootIds.get(bootId);
    if (one == null) {
      return false;
    }
    for (long other : lately(nowNanos, withinNanos)) {
      if (other != bootId && areTwoProcesses(bootId, other, latestNanos)) {
        return true;
      }
    }
    return false;
  }

  private boolean areTwoProcesses(long bootId, long other, long latestNanos) {
    Run one = bootIds.get(bootId);
    Run second = bootIds.get(other);
    if (one == null || second == null) {
      return false;
    }
    boolean proven = one.beside.contains(other) && second.beside.contains(bootId);
    boolean inTurns =
        one.heardNanos - second.sinceNanos >= latestNanos
            && second.heardNanos - one.sinceNanos >= latestNanos;
    return proven || inTurns;
  }

  /**
   * Of two starts that run at one time, the one that was heard first later; {@link
   * Header#UNKNOWN_LIFE} if there are none.
   */
  long laterOfTwo(long nowNanos, long withinNanos, long latestNanos) {
    List<Long> inOrder =
        bootIds.entrySet().stream()
            .filter(bootId -> nowNanos - bootId.getValue().heardNanos < withinNanos)
            .sorted(Comparator.comparingLong(bootId -> bootId.getValue().sinceNanos - nowNanos))
            .map(Map.Entry::getKey)
            .toList();
    for (int later = 1; later < inOrder.size(); later++) {
      for (int earlier = 0; earlier < later; earlier++) {
        if (areTwoProcesses(inOrder.get(later), inOrder.get(earlier), latestNanos)) {
          return inOrder.get(later);
        }
      }
    }
    return Header.UNKNOWN_LIFE;
  }

  /** Whether this start has said that it was running after that other one had begun. */
  boolean hasRunBeside(long bootId, long other) {
    Run known = bootIds.get(bootId);
    return known != null && known.beside.contains(other);
  }

  boolean hasProof() {
    return bootIds.values().stream().anyMatch(bootId -> !bootId.beside.isEmpty());
  }

  /** The starts heard here within so much time, in an order that does not depend on it. */
  List<Long> lately(long nowNanos, long withinNanos) {
    return bootIds.entrySet().stream()
        .filter(bootId -> nowNanos - bootId.getValue().heardNanos < withinNanos)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  // --- whether the name is in doubt

  boolean isDoubted() {
    return doubted;
  }

  void doubt() {
    doubted = true;
  }

  /** The start that has to stop for good; {@link Header#UNKNOWN_LIFE} if nobody has said which. */
  long ending() {
    return ending;
  }

  /** The first word counts, so that not both are stopped. */
  void end(long bootId) {
    if (ending == Header.UNKNOWN_LIFE) {
      ending = bootId;
    }
  }

  void trust() {
    doubted = false;
    ending = Header.UNKNOWN_LIFE;
    testimonies.clear();
  }

  void testified(NodeId witness, List<Long> heard, long nowNanos) {
    testimonies.put(witness, new Testimony(heard, nowNanos));
  }

  /**
   * Whether enough members agree that one process at most is left.
   *
   * @param own what was heard here of late
   * @param areEnough whether no majority is left, beside this member and these, that could count
   *     another process of the name
   * @param freshNanos older testimonies count for nothing
   */
  boolean isOneProcess(
      List<Long> own, Predicate<Set<NodeId>> areEnough, long nowNanos, long freshNanos) {
    Set<Long> heard = new HashSet<>(own);
    Set<NodeId> agreeing = new HashSet<>();
    testimonies.forEach(
        (witness, testimony) -> {
          if (nowNanos - testimony.atNanos() < freshNanos) {
            heard.addAll(testimony.bootIds());
            agreeing.add(witness);
          }
        });
    return heard.size() <= 1 && areEnough.test(agreeing);
  }

  // --- what was said of it

  /** True at most once in {@code pauseNanos} for each start. */
  boolean isTimeToAsk(long bootId, long nowNanos, long pauseNanos) {
    Run known = bootIds.get(bootId);
    if (known == null || (known.askedNanos != null && nowNanos - known.askedNanos < pauseNanos)) {
      return false;
    }
    known.askedNanos = nowNanos;
    return true;
  }

  /** False if the same was said less than {@code pauseNanos} ago. */
  boolean isNews(LivesHeard word, long nowNanos, long pauseNanos) {
    if (word.equals(told) && nowNanos - toldNanos < pauseNanos) {
      return false;
    }
    told = word;
    toldNanos = nowNanos;
    return true;
  }
}
