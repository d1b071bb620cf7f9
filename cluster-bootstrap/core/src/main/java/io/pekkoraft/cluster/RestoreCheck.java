package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.client.Clients;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.RestoreMark;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.transport.PortProbe;
import io.pekkoraft.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the rule for a restored or recovered node: <b>before its first confirmed write, the node
 * gives way to any node that answers with writes that it lacks. After that write, it never gives
 * way.</b> A write is a command of the application in any of the node's groups. What the library
 * writes by itself does not count. A node that joins ends this time too, because that node can
 * confirm writes and make the new epoch known. The {@link RestoreMark} keeps the outcome through
 * restarts.
 *
 * <p>The node has a later epoch, and members abandon their own epoch as soon as they hear of a
 * later one. So as long as the node gives way, it keeps asking the other processes with a {@link
 * RivalSurvey}, and tells its epoch only to those that have answered without such writes. Clients
 * abandon their epoch too, and old nodes have clients of the groups in which they have no member.
 * So a process is asked before its clients are served.
 *
 * <p>At each start, the members wait for the answers. Silent nodes may be lost, so they get only
 * some seconds. A node that is starting its members, or accepts connections but has not answered,
 * gets a minute. Waits are counted in rounds of questions, so that a stall of this process does not
 * shorten them.
 */
final class RestoreCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreCheck.class);
  private static final Duration ROUND = Duration.ofMillis(500);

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
   * The number of additional rounds to wait for processes that are there but cannot tell yet, and
   * for Pekko Discovery or Cluster to find any process.
   */
  private static final int MOST_EXTRA_ROUNDS = 120;

  /** The interval at which the port of a silent process is tried. */
  private static final int ROUNDS_PER_PROBE = 4;

  /**
   * The number of rounds in which a process that is not listed can show that it is an old node,
   * before its clients are served. A mere client need not answer questions.
   */
  private static final int ROUNDS_UNTIL_SERVED = 3;

  /** What is known of another process. */
  private static final class Other {
    final int firstRound;

    /** The last round in which a client of the process has sent a message. */
    int clientRound;

    /** The round of the newest question that was answered or has timed out. */
    int round;

    boolean hasAnswered;
    boolean answers;
    boolean acceptsConnections;
    boolean isProbed;

    /** How many answers in a row have said that the process is starting. */
    int startingRounds;

    Other(int firstRound) {
      this.firstRound = firstRound;
    }

    boolean isGone() {
      return round > clientRound && !answers && !isAwaited();
    }

    boolean mayBecomeRival() {
      return startingRounds > 0 && startingRounds <= MOST_EXTRA_ROUNDS;
    }

    boolean isAwaited() {
      return hasAnswered ? startingRounds > 0 : acceptsConnections;
    }
  }

  private final ProcessContext here;
  private final LocalNode owner;
  private final RestoreMark mark;
  private final RivalSurvey survey;
  private final CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
  private final CompletableFuture<String> gaveWay = new CompletableFuture<>();

  private final Map<String, Other> others = new TreeMap<>();

  private boolean hasFoundRival;
  private boolean hasFoundProcesses;
  private int currentRound;
  private int extraRounds;
  private volatile boolean hasStartedMembers;
  private volatile boolean isJoined;

  private RestoreCheck(ProcessContext here, DataDirectory data, RestoreMark mark) {
    this.here = here;
    this.owner = data.owner();
    this.mark = mark;
    this.survey = new RivalSurvey(here.system(), data, mark.groups());
  }

  /** Begins the check. Blocks. */
  static RestoreCheck begin(ProcessContext here, DataDirectory data, RestoreMark mark) {
    LOG.info(
        "this node was restored or recovered, and asks whether its groups still run elsewhere");
    RestoreCheck check = new RestoreCheck(here, data, mark);
    Clients.of(here.system()).serveOnly(check::mayServe);
    check.schedule(1);
    return check;
  }

  /**
   * Returns a future with the reason why this node must not start its members. The value is empty
   * if it may start them.
   */
  CompletableFuture<Optional<String>> refusal() {
    return refusal;
  }

  /** Returns a future with the reason why the members that have started must stop. */
  CompletableFuture<String> gaveWay() {
    return gaveWay;
  }

  /** Returns whether the process may learn the epochs of this node. Never blocks. */
  boolean mayTell(String process) {
    return isOver() || process.equals(here.address()) || isHarmless(process);
  }

  private synchronized boolean isHarmless(String process) {
    Other other = other(process);
    return !hasFoundRival && other.answers && !other.mayBecomeRival();
  }

  private boolean mayServe(String process) {
    return isOver() || process.equals(here.address()) || onClient(process) || !hasStartedMembers;
  }

  /** Notes a message from a client, and returns whether that client may learn the epochs. */
  private synchronized boolean onClient(String process) {
    Other other = other(process);
    other.clientRound = currentRound;
    return here.book().addresses().containsValue(process)
        ? isHarmless(process)
        : !hasFoundRival
            && currentRound - other.firstRound >= ROUNDS_UNTIL_SERVED
            && !other.mayBecomeRival();
  }

  private synchronized Other other(String process) {
    return others.computeIfAbsent(process, unknown -> new Other(currentRound));
  }

  private boolean isOver() {
    return mark.isOpen() || isJoined;
  }

  synchronized void onProcessesFound() {
    hasFoundProcesses = true;
  }

  /**
   * Ends the check if another node has joined. A configuration from an earlier epoch, which does
   * not list this node's new incarnation, is ignored.
   */
  void onMembers(Configuration members) {
    if (!isOver()
        && members.has(owner.id(), owner.incarnation())
        && members.members().stream().anyMatch(it -> it.hasJoined() && !it.id().equals(owner.id()))
        && !here.isEnding().getAsBoolean()) {
      isJoined = true;
      here.mayBlock().execute(this::removeMark);
    }
  }

  private void removeMark() {
    try {
      mark.remove();
    } catch (IOException failed) {
      LOG.warn("the file {} stays for now: {}", RestoreMark.NAME, failed.toString());
    }
  }

  private void schedule(int round) {
    Runnable next = () -> here.mayBlock().execute(() -> run(round));
    here.system().scheduler().scheduleOnce(ROUND, next, here.system().executionContext());
  }

  private void run(int round) {
    if (here.isEnding().getAsBoolean() || isOver() || hasFoundRival()) {
      return;
    }
    Map<String, Other> asked = processes(round);
    if (!refusal.isDone() && hasWaited(round)) {
      hasStartedMembers = true;
      refusal.complete(Optional.empty());
    }
    asked.forEach((process, other) -> ask(process, other, round));
    schedule(round + 1);
  }

  private void giveWay(String finding) {
    String reason = isOver() ? null : mark.refuse(finding).orElse(null);
    if (reason != null && !refusal.complete(Optional.of(reason))) {
      gaveWay.complete(
          reason + ". In the first case, also restart the clients that have reached this node");
    }
  }

  private synchronized boolean hasFoundRival() {
    return hasFoundRival;
  }

  /** Returns the processes to ask in this round. */
  private synchronized Map<String, Other> processes(int round) {
    currentRound = round;
    Set<String> present = new TreeSet<>(here.book().addresses().values());
    present.addAll(Transport.of(here.system()).connected());
    present.remove(here.address());
    present.forEach(this::other);
    others.entrySet().removeIf(it -> !present.contains(it.getKey()) && it.getValue().isGone());
    return new TreeMap<>(others);
  }

  private synchronized boolean hasWaited(int round) {
    List<String> awaited =
        others.entrySet().stream()
            .filter(it -> it.getValue().isAwaited())
            .map(Map.Entry::getKey)
            .toList();
    boolean knowsListed = here.book().addresses().keySet().containsAll(here.list().ids());
    if ((!awaited.isEmpty() || !(hasFoundProcesses || knowsListed))
        && extraRounds < MOST_EXTRA_ROUNDS) {
      extraRounds++;
      return false;
    }
    boolean haveAllAnswered =
        knowsListed
            && awaited.isEmpty()
            && others.values().stream().allMatch(other -> other.hasAnswered);
    if (hasFoundRival || round - extraRounds < (haveAllAnswered ? FEWEST_ROUNDS : MOST_ROUNDS)) {
      return false;
    }
    if (!awaited.isEmpty()) {
      LOG.warn(
          "this node was restored or recovered, and no longer waits for {}, which have not said"
              + " which writes they have. Its groups now replace theirs. If that is a mistake, stop"
              + " all nodes and keep their data directories",
          awaited);
    }
    return true;
  }

  private void ask(String process, Other other, int round) {
    var unused =
        survey
            .ask(process, round, this::onRival)
            .whenComplete((isStarting, silent) -> onAnswer(process, other, round, isStarting));
    if (round % ROUNDS_PER_PROBE == 0 && beginProbe(process, other)) {
      var unusedToo =
          PortProbe.accepts(here.system(), process)
              .thenAccept(accepts -> onProbed(process, other, accepts));
    }
  }

  /** Only the ports of nodes are tried, because a connected client need not answer questions. */
  private synchronized boolean beginProbe(String process, Other other) {
    boolean begins =
        !refusal.isDone()
            && !other.hasAnswered
            && !other.isProbed
            && here.book().addresses().containsValue(process);
    other.isProbed |= begins;
    return begins;
  }

  private synchronized void onProbed(String process, Other other, boolean accepts) {
    if (accepts && !other.acceptsConnections && !other.hasAnswered) {
      LOG.info("waiting up to a minute for {}, which accepts connections but is silent", process);
    }
    other.isProbed = false;
    other.acceptsConnections = accepts;
  }

  /**
   * @param isStarting null if the process has not answered
   */
  private synchronized void onAnswer(
      String process, Other other, int round, @Nullable Boolean isStarting) {
    if (round < other.round) {
      return;
    }
    other.round = round;
    other.answers = isStarting != null;
    if (isStarting != null) {
      other.hasAnswered = true;
      other.startingRounds = isStarting ? other.startingRounds + 1 : 0;
      if (other.startingRounds == 1) {
        LOG.info(
            "waiting up to a minute for {}, which is starting members of these groups", process);
      }
    }
  }

  /**
   * Two restored nodes that already lead must not both give way. The later one does, unless it has
   * confirmed a write. In that case it stops the earlier one, like any member of an old epoch.
   */
  private synchronized void onRival(RaftStatus status) {
    if (!hasFoundRival && !(refusal.isDone() && survey.isOfLaterEpoch(status))) {
      hasFoundRival = true;
      String finding =
          "the group '%s' is still running on the node '%s', which may have writes that this node lacks"
              .formatted(status.group().group(), status.node());
      here.mayBlock().execute(() -> giveWay(finding));
    }
  }
}
