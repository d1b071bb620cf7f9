package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.client.Clients;
import io.pekkoraft.cluster.RestoreRule.Answer;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.RestoreMark;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.transport.PortProbe;
import io.pekkoraft.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
 * <p>At each start, the members wait for the answers, for as long as the {@link RestoreRule} says.
 */
final class RestoreCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreCheck.class);
  private static final Duration ROUND = Duration.ofMillis(500);

  /** The number of rounds between two warnings about the nodes that claim data. */
  private static final int ROUNDS_PER_WARNING = 60;

  private final ProcessContext here;
  private final LocalNode owner;
  private final RestoreMark mark;
  private final RivalSurvey survey;
  private final CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
  private final CompletableFuture<String> gaveWay = new CompletableFuture<>();
  private final RestoreRule rule = new RestoreRule();

  private volatile Consumer<String> waitListener = reason -> {};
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

  /** Tells the listener in each round why the members still wait, on any thread. */
  void onWait(Consumer<String> listener) {
    waitListener = listener;
  }

  /** Returns a future with the reason why the members that have started must stop. */
  CompletableFuture<String> gaveWay() {
    return gaveWay;
  }

  /** Returns whether the process may learn the epochs of this node. Never blocks. */
  boolean mayTell(String process) {
    return isOver() || process.equals(here.address()) || rule.mayTell(process);
  }

  private boolean mayServe(String process) {
    return isOver()
        || process.equals(here.address())
        || rule.onClient(process, isListed(process))
        || !hasStartedMembers;
  }

  private boolean isListed(String process) {
    return here.book().addresses().containsValue(process);
  }

  private boolean isOver() {
    return mark.isOpen() || isJoined;
  }

  void onProcessesFound() {
    rule.onProcessesFound();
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
    if (here.isEnding().getAsBoolean() || isOver() || rule.hasFoundRival()) {
      return;
    }
    Set<String> present = new TreeSet<>(here.book().addresses().values());
    present.addAll(Transport.of(here.system()).connected());
    present.remove(here.address());
    List<String> asked = rule.beginRound(round, present);
    if (!refusal.isDone()) {
      startOrWait(round);
    }
    asked.forEach(process -> ask(process, round));
    schedule(round + 1);
  }

  private void startOrWait(int round) {
    if (rule.hasWaited(here.book().addresses().keySet().containsAll(here.list().ids()))) {
      if (!rule.awaited().isEmpty()) {
        LOG.warn(
            "this node was restored or recovered, and no longer waits for {}, which are silent."
                + " Its groups now replace theirs. If that is a mistake, stop all nodes and keep"
                + " their data directories",
            rule.awaited());
      }
      hasStartedMembers = true;
      refusal.complete(Optional.empty());
      return;
    }
    List<String> claiming = rule.claimingData();
    String reason = claiming.isEmpty() ? LocalMember.ASKS_AFTER_RESTORE : waitsFor(claiming);
    waitListener.accept(reason);
    if (round % ROUNDS_PER_WARNING == ROUNDS_PER_WARNING / 4 && !claiming.isEmpty()) {
      LOG.warn("{}", reason);
    }
  }

  private static String waitsFor(List<String> claiming) {
    return "this node was restored or recovered, and waits for "
        + claiming
        + ", which have data of its groups but have not said which writes. To keep their writes,"
        + " let them read their data and start their members. To go on with this node's data, stop"
        + " them, rename their data directories, and let them join with empty ones. If several"
        + " nodes were restored or recovered, they wait for each other: stop all but one, and"
        + " empty the stopped ones in that way";
  }

  private void giveWay(String finding) {
    String reason = isOver() ? null : mark.refuse(finding).orElse(null);
    if (reason != null && !refusal.complete(Optional.of(reason))) {
      gaveWay.complete(
          reason + ". In the first case, also restart the clients that have reached this node");
    }
  }

  private void ask(String process, int round) {
    var unused =
        survey
            .ask(process, round, this::onRival)
            .exceptionally(silent -> Answer.SILENT)
            .thenAccept(answer -> rule.onAnswer(process, round, answer));
    // Only the ports of nodes are tried, because a connected client need not answer questions.
    if (!refusal.isDone() && isListed(process) && rule.beginProbe(process)) {
      var unusedToo =
          PortProbe.accepts(here.system(), process)
              .thenAccept(accepts -> onProbed(process, accepts));
    }
  }

  private void onProbed(String process, boolean accepts) {
    if (rule.onProbed(process, accepts)) {
      LOG.info("waiting up to a minute for {}, which accepts connections but is silent", process);
    }
  }

  /**
   * Two restored nodes that already lead must not both give way. The later one does, unless it has
   * confirmed a write. In that case it stops the earlier one, like any member of an old epoch.
   */
  private void onRival(RaftStatus status) {
    if (!(refusal.isDone() && survey.isOfLaterEpoch(status)) && rule.onRival()) {
      String finding =
          "the group '%s' is still running on the node '%s', which may have writes that this node lacks"
              .formatted(status.group().group(), status.node());
      here.mayBlock().execute(() -> giveWay(finding));
    }
  }
}
