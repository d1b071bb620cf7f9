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

/**
 * The boot ids that were seen for one member id, and any evidence that two processes with that id
 * run concurrently. Each boot id identifies one run of a process.
 */
final class KnownBootIds {

  /** One run of the member's process. */
  private static final class Run {
    private final long sinceNanos;
    private long heardNanos;
    private @Nullable Long askedNanos;

    /**
     * The boot ids of other runs. This run has confirmed that it was still alive after each of them
     * had started.
     */
    private final Set<Long> beside = new HashSet<>();

    private Run(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }
  }

  /** Another member's report of the boot ids that it has itself seen in messages. */
  private record PeerReport(List<Long> bootIds, long atNanos) {}

  private final Map<Long, Run> bootIds = LeastRecentlyUsed.map(AboutNamesakes.MAX_LIVES);
  private final Map<NodeId, PeerReport> reports = new HashMap<>();
  private boolean doubted;
  private long ending = Header.UNKNOWN_LIFE;
  private @Nullable LivesHeard told;
  private long toldNanos;

  /**
   * Records that a message with this boot id has arrived.
   *
   * @param silentNanos if the boot id has been silent for this long, it is treated as newly seen.
   *     The exception is a process that has confirmed that it was alive after another one had
   *     started, because that is evidence of a duplicate
   */
  void heard(long bootId, long nowNanos, long silentNanos) {
    Run known = bootIds.get(bootId);
    if (known == null || (nowNanos - known.heardNanos >= silentNanos && known.beside.isEmpty())) {
      known = new Run(nowNanos);
      bootIds.put(bootId, known);
    }
    known.heardNanos = nowNanos;
  }

  /** Records that this run was alive after the other runs had started. */
  void ranBeside(long bootId, Collection<Long> others) {
    Run speaker = bootIds.get(bootId);
    if (speaker != null && speaker.beside.size() + others.size() <= AboutNamesakes.MAX_LIVES) {
      speaker.beside.addAll(others);
    }
  }

  /**
   * Returns whether this run overlaps with another recent one. Either each has confirmed that it
   * was alive after the other had started, or both kept sending for longer than any network delay.
   */
  boolean isTwoProcesses(long bootId, long nowNanos, long withinNanos, long maxDelayNanos) {
    Run one = bootIds.get(bootId);
    if (one == null) {
      return false;
    }
    for (long other : recent(nowNanos, withinNanos)) {
      if (other != bootId && areTwoProcesses(bootId, other, maxDelayNanos)) {
        return true;
      }
    }
    return false;
  }

  private boolean areTwoProcesses(long bootId, long other, long maxDelayNanos) {
    Run one = bootIds.get(bootId);
    Run second = bootIds.get(other);
    if (one == null || second == null) {
      return false;
    }
    boolean proven = one.beside.contains(other) && second.beside.contains(bootId);
    boolean inTurns =
        one.heardNanos - second.sinceNanos >= maxDelayNanos
            && second.heardNanos - one.sinceNanos >= maxDelayNanos;
    return proven || inTurns;
  }

  /**
   * Finds two overlapping runs, and returns the boot id that appeared later, or {@link
   * Header#UNKNOWN_LIFE} if no runs overlap.
   */
  long laterOfTwo(long nowNanos, long withinNanos, long maxDelayNanos) {
    List<Long> inOrder =
        bootIds.entrySet().stream()
            .filter(bootId -> nowNanos - bootId.getValue().heardNanos < withinNanos)
            .sorted(Comparator.comparingLong(bootId -> bootId.getValue().sinceNanos - nowNanos))
            .map(Map.Entry::getKey)
            .toList();
    for (int later = 1; later < inOrder.size(); later++) {
      for (int earlier = 0; earlier < later; earlier++) {
        if (areTwoProcesses(inOrder.get(later), inOrder.get(earlier), maxDelayNanos)) {
          return inOrder.get(later);
        }
      }
    }
    return Header.UNKNOWN_LIFE;
  }

  /** Returns whether this run has confirmed that it was alive after the other had started. */
  boolean hasRunBeside(long bootId, long other) {
    Run known = bootIds.get(bootId);
    return known != null && known.beside.contains(other);
  }

  boolean hasProof() {
    return bootIds.values().stream().anyMatch(bootId -> !bootId.beside.isEmpty());
  }

  /** Returns the boot ids that were seen within the given time, in numerical order. */
  List<Long> recent(long nowNanos, long withinNanos) {
    return bootIds.entrySet().stream()
        .filter(bootId -> nowNanos - bootId.getValue().heardNanos < withinNanos)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  // --- whether the id is in doubt, which means that two processes may be using it

  boolean isDoubted() {
    return doubted;
  }

  void doubt() {
    doubted = true;
  }

  /**
   * Returns the boot id of the run that must stop permanently, or {@link Header#UNKNOWN_LIFE} if
   * that is undecided.
   */
  long ending() {
    return ending;
  }

  /**
   * Records which run must stop. Only the first decision counts, because a second decision could
   * stop the other process too.
   */
  void end(long bootId) {
    if (ending == Header.UNKNOWN_LIFE) {
      ending = bootId;
    }
  }

  void trust() {
    doubted = false;
    ending = Header.UNKNOWN_LIFE;
    reports.clear();
  }

  void recordReport(NodeId reporter, List<Long> heard, long nowNanos) {
    reports.put(reporter, new PeerReport(heard, nowNanos));
  }

  /**
   * Returns whether enough members agree that at most one process is left.
   *
   * @param own the boot ids that this member has seen recently
   * @param areEnough a test of whether the agreeing members are enough. They are enough if,
   *     together with the local member, they overlap every possible majority
   * @param freshNanos a member's report is ignored once it is this old
   */
  boolean isOneProcess(
      List<Long> own, Predicate<Set<NodeId>> areEnough, long nowNanos, long freshNanos) {
    Set<Long> heard = new HashSet<>(own);
    Set<NodeId> agreeing = new HashSet<>();
    reports.forEach((reporter, report) -> {
      if (nowNanos - report.atNanos() < freshNanos) {
        heard.addAll(report.bootIds());
        agreeing.add(reporter);
      }
    });
    return heard.size() <= 1 && areEnough.test(agreeing);
  }

  // --- rate limits

  /** Returns true at most once per {@code pauseNanos} for each boot id. */
  boolean isTimeToAsk(long bootId, long nowNanos, long pauseNanos) {
    Run known = bootIds.get(bootId);
    if (known == null || (known.askedNanos != null && nowNanos - known.askedNanos < pauseNanos)) {
      return false;
    }
    known.askedNanos = nowNanos;
    return true;
  }

  /** Returns false if an equal message was sent less than {@code pauseNanos} ago. */
  boolean shouldSend(LivesHeard outgoing, long nowNanos, long pauseNanos) {
    if (outgoing.equals(told) && nowNanos - toldNanos < pauseNanos) {
      return false;
    }
    told = outgoing;
    toldNanos = nowNanos;
    return true;
  }
}
