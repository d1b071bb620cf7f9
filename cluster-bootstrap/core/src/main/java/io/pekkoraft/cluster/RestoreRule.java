package io.pekkoraft.cluster;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides when a restored or recovered node may start its members, and which processes may learn
 * its epochs. {@link RestoreCheck} asks the questions, and reports the answers here. Waits are
 * counted in rounds of questions, so that a stall of this process does not shorten them.
 *
 * <p>A process that <em>claims data</em> has stored one of the groups, but cannot yet say which
 * writes it has. It may have the only copy of confirmed writes, so <b>it is awaited for as long as
 * it repeats its claim</b>. Silent nodes may be lost, so they get only some seconds. A silent node
 * gets a minute more if it accepts connections, or if it has claimed data and may be restarting.
 *
 * <p>This class has no clock and does no input or output. Thread-safe.
 */
final class RestoreRule {
  /**
   * The number of rounds to wait even if all known processes have answered. During this wait,
   * members that are not listed in the configuration can connect to this node.
   */
  private static final int FEWEST_ROUNDS = 6;

  /**
   * The number of rounds to wait for nodes that are gone. This wait is shorter than the default
   * request timeout, so the application's first requests do not time out during it.
   */
  private static final int MOST_ROUNDS = 14;

  /**
   * The number of additional rounds to wait for silent processes that may still be there, and for
   * Pekko Discovery or Cluster to find any process.
   */
  private static final int MOST_EXTRA_ROUNDS = 120;

  /** The interval at which the port of a silent process is tried. */
  private static final int ROUNDS_PER_PROBE = 4;

  /**
   * The number of rounds in which a process that is not listed can show that it is an old node,
   * before its clients are served. A mere client need not answer questions.
   */
  private static final int ROUNDS_UNTIL_SERVED = 3;

  /** The outcome of a question to another process. */
  enum Answer {
    SILENT,
    CLAIMS_DATA,
    /** The process has no writes that this node lacks, unless it was reported as a rival. */
    COMPLETE
  }

  /** The state of the questions to another process. */
  private static final class Other {
    final int firstRound;

    /** The last round in which a client of the process has sent a message. */
    int clientRound;

    /** The round of the newest question that was answered or has timed out. */
    int round;

    /** The newest answer other than {@code SILENT}, if there is one. */
    Answer said = Answer.SILENT;

    boolean isSilent = true;
    boolean acceptsConnections;
    boolean isProbed;

    Other(int firstRound) {
      this.firstRound = firstRound;
    }

    boolean hasAnswered() {
      return said != Answer.SILENT;
    }

    boolean hasClaimedData() {
      return said == Answer.CLAIMS_DATA;
    }

    boolean claimsData() {
      return hasClaimedData() && !isSilent;
    }

    boolean isAwaited() {
      return hasAnswered() ? hasClaimedData() : acceptsConnections;
    }

    boolean isGone() {
      return round > clientRound && isSilent && !isAwaited();
    }
  }

  private final Map<String, Other> others = new TreeMap<>();
  private boolean hasFoundRival;
  private boolean hasFoundProcesses;
  private int round;

  /** The number of rounds in which nothing was awaited. */
  private int plainRounds;

  /** The number of rounds in which something was awaited, since the last claim of data. */
  private int extraRounds;

  /**
   * Begins a round, and returns the processes to ask in it.
   *
   * @param present the other processes that are listed or connected
   */
  synchronized List<String> beginRound(int next, Set<String> present) {
    round = next;
    present.forEach(this::other);
    others.entrySet().removeIf(it -> !present.contains(it.getKey()) && it.getValue().isGone());
    return List.copyOf(others.keySet());
  }

  /**
   * Counts this round as waited, and returns whether the members may start.
   *
   * @param knowsListed whether the addresses of all listed members are known
   */
  synchronized boolean hasWaited(boolean knowsListed) {
    if (!claimingData().isEmpty()) {
      extraRounds = 0;
      return false;
    }
    boolean awaitsNobody = awaited().isEmpty();
    if (!(awaitsNobody && (hasFoundProcesses || knowsListed)) && extraRounds < MOST_EXTRA_ROUNDS) {
      extraRounds++;
      return false;
    }
    boolean haveAllAnswered =
        knowsListed && awaitsNobody && others.values().stream().allMatch(Other::hasAnswered);
    return ++plainRounds >= (haveAllAnswered ? FEWEST_ROUNDS : MOST_ROUNDS) && !hasFoundRival;
  }

  /** Returns the processes that are awaited without a limit. */
  synchronized List<String> claimingData() {
    return processes(Other::claimsData);
  }

  /** Returns the processes that seem to be there, but have not said which writes they have. */
  synchronized List<String> awaited() {
    return processes(Other::isAwaited);
  }

  private List<String> processes(Predicate<Other> which) {
    return others.entrySet().stream()
        .filter(it -> which.test(it.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns whether the process may learn the epochs of this node. */
  synchronized boolean mayTell(String process) {
    Other other = other(process);
    return !hasFoundRival && !other.isSilent && !other.hasClaimedData();
  }

  /**
   * Notes a message from a client, and returns whether that client may learn the epochs.
   *
   * @param isListed whether the client's process is known to be a node
   */
  synchronized boolean onClient(String process, boolean isListed) {
    Other other = other(process);
    other.clientRound = round;
    return isListed
        ? mayTell(process)
        : !hasFoundRival
            && round - other.firstRound >= ROUNDS_UNTIL_SERVED
            && !other.hasClaimedData();
  }

  /** Notes that Pekko Discovery or Cluster has found a process. */
  synchronized void onProcessesFound() {
    hasFoundProcesses = true;
  }

  /** Notes the outcome of a question, unless that of a later round is known already. */
  synchronized void onAnswer(String process, int askedRound, Answer answer) {
    Other other = others.get(process);
    if (other != null && askedRound >= other.round) {
      other.round = askedRound;
      other.isSilent = answer == Answer.SILENT;
      other.said = other.isSilent ? other.said : answer;
    }
  }

  /** Returns whether to try the port of a node now. If so, {@link #onProbed} must follow. */
  synchronized boolean beginProbe(String process) {
    Other other = other(process);
    boolean begins = round % ROUNDS_PER_PROBE == 0 && !other.hasAnswered() && !other.isProbed;
    other.isProbed |= begins;
    return begins;
  }

  /** Notes the result of a probe, and returns whether the process is awaited from now on. */
  synchronized boolean onProbed(String process, boolean accepts) {
    Other other = other(process);
    boolean wasAwaited = other.isAwaited();
    other.isProbed = false;
    other.acceptsConnections = accepts;
    return other.isAwaited() && !wasAwaited;
  }

  /** Notes that a process has writes which this node lacks, and returns whether that is news. */
  synchronized boolean onRival() {
    boolean isFirst = !hasFoundRival;
    hasFoundRival = true;
    return isFirst;
  }

  synchronized boolean hasFoundRival() {
    return hasFoundRival;
  }

  private Other other(String process) {
    return others.computeIfAbsent(process, unknown -> new Other(round));
  }
}
