package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.RestoreMark;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a restored or recovered node from replacing groups that still work. Members and clients
 * abandon their epoch as soon as they hear of a later one. So before such a node starts any member,
 * it asks the other processes for their status, which tells them nothing of its epoch.
 *
 * <p>Silence permits the start, because the other nodes may be lost. But the cause may also be a
 * wrong certificate or address here, so each later start asks again until another node has joined.
 * The wait is counted in rounds, so that a stall of this process does not shorten it.
 */
final class RestoreCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreCheck.class);
  private static final Duration ROUND = Duration.ofMillis(500);

  /** The wait if all have answered. It lets members that are not listed connect to this node. */
  private static final int FEWEST_ROUNDS = 6;

  /** The wait for silent nodes. The first requests of the application outlast it by default. */
  private static final int MOST_ROUNDS = 14;

  /** The additional wait until Pekko Discovery or Cluster first names any process. */
  private static final int MOST_LOOKUP_ROUNDS = 120;

  /** Limits the questions to a process with thousands of groups. One working group is enough. */
  private static final int MOST_GROUPS = 100;

  private final ProcessContext here;
  private final LocalNode owner;
  private final RestoreMark mark;
  private final AtomicBoolean isMarked = new AtomicBoolean(true);
  private final Map<String, Identity> restored = new HashMap<>();
  private final CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();

  private final Set<String> answered = new HashSet<>();
  private final Map<GroupIdentity, Set<NodeId>> running = new HashMap<>();
  private Optional<String> finding = Optional.empty();
  private int lookupRoundsLeft = MOST_LOOKUP_ROUNDS;

  private RestoreCheck(ProcessContext here, DataDirectory data, RestoreMark mark) {
    this.here = here;
    this.owner = data.owner();
    this.mark = mark;
    data.groups().forEach(group -> restored.put(group, data.identity(group)));
  }

  /**
   * Begins the check if the directory needs it. Blocks.
   *
   * @return null if it needs none
   * @throws OperatorException if an earlier start was refused
   */
  static @Nullable RestoreCheck begin(ProcessContext here, DataDirectory data) {
    RestoreMark mark = new RestoreMark(data);
    if (!mark.isSet()) {
      return null;
    }
    LOG.info(
        "this node was restored or recovered, and asks whether its groups still run elsewhere");
    RestoreCheck check = new RestoreCheck(here, data, mark);
    check.schedule(1);
    return check;
  }

  /** Returns a future with the reason why no member may start, if there is one. */
  CompletableFuture<Optional<String>> refusal() {
    return refusal;
  }

  synchronized void onProcessesFound() {
    lookupRoundsLeft = 0;
  }

  /** Removes the mark if another node has joined. Configurations of earlier epochs do not count. */
  void onMembers(Configuration members) {
    if (members.has(owner.id(), owner.incarnation())
        && members.members().stream().anyMatch(it -> it.hasJoined() && !it.id().equals(owner.id()))
        && !here.isEnding().getAsBoolean()) {
      here.mayBlock().execute(() -> store(false));
    }
  }

  private void schedule(int round) {
    Runnable next = () -> here.mayBlock().execute(() -> run(round));
    here.system().scheduler().scheduleOnce(ROUND, next, here.system().executionContext());
  }

  private void run(int round) {
    if (here.isEnding().getAsBoolean()) {
      return;
    }
    Set<String> others = new TreeSet<>(here.book().addresses().values());
    others.addAll(Transport.of(here.system()).connected());
    others.remove(here.address());
    boolean haveAllAnswered = haveAllAnswered(others);
    Optional<String> found = finding();
    if (found.isEmpty() && round < (haveAllAnswered ? FEWEST_ROUNDS : MOST_ROUNDS)) {
      others.forEach(this::survey);
      schedule(waitsForLookup() ? round : round + 1);
      return;
    }
    if (found.isPresent() || haveAllAnswered) {
      store(found.isPresent());
    }
    refusal.complete(found.map(mark::refusal));
  }

  private synchronized boolean haveAllAnswered(Set<String> others) {
    return answered.containsAll(others) && knowsListedNodes();
  }

  private synchronized boolean waitsForLookup() {
    return !knowsListedNodes() && lookupRoundsLeft-- > 0;
  }

  private boolean knowsListedNodes() {
    return here.book().addresses().keySet().containsAll(here.list().ids());
  }

  private synchronized Optional<String> finding() {
    return finding;
  }

  private void survey(String process) {
    var unused =
        ask(process, new RemoteQuestion.Groups())
            .thenCompose(groups -> askForStatuses(process, (RemoteAnswer.Groups) groups))
            .thenRun(() -> onAnswered(process));
  }

  private CompletionStage<Void> askForStatuses(String process, RemoteAnswer.Groups groups) {
    return CompletableFuture.allOf(
        groups.all().stream()
            .filter(restored::containsKey)
            .limit(MOST_GROUPS)
            .map(group -> ask(process, new RemoteQuestion.Status(group)))
            .map(answer -> answer.thenAccept(it -> onStatus(((RemoteAnswer.Status) it).status())))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletionStage<RemoteAnswer> ask(String process, RemoteQuestion question) {
    return RemoteAdmin.of(here.system()).ask(process, question, ROUND.multipliedBy(MOST_ROUNDS));
  }

  private synchronized void onAnswered(String process) {
    answered.add(process);
  }

  private synchronized void onStatus(RaftStatus status) {
    if (!isOfRival(status)) {
      return;
    }
    Set<NodeId> nodes = running.computeIfAbsent(status.group(), first -> new TreeSet<>());
    nodes.add(status.node());
    // A majority without a leader is about to elect one.
    if (status.leader() != null || status.configuration().isMajority(nodes::contains)) {
      finding =
          Optional.of(
              "the group '%s' is still running on the nodes %s"
                  .formatted(status.group().group(), nodes));
    }
  }

  /**
   * Returns whether a member has data of another group with the names of a restored one. A node
   * that has lost its disk does not count, although its id is that of a voter. The restored group
   * itself can be running if an older release has used the directory, and left the mark.
   */
  private boolean isOfRival(RaftStatus status) {
    Identity own = restored.get(status.group().group());
    return own != null
        && own.cluster().equals(status.group().cluster())
        && status.lastIndex() > 0
        && status.role() != RaftStatus.Role.FAILED
        && !status.configuration().has(own.node(), own.incarnation());
  }

  private void store(boolean isRefused) {
    try {
      if (isRefused) {
        mark.refuse();
      } else if (isMarked.getAndSet(false)) {
        mark.remove();
      }
    } catch (IOException failed) {
      LOG.warn(
          "the file {} cannot be changed, so the next start asks again: {}",
          isRefused ? RestoreMark.REFUSED : RestoreMark.NAME,
          failed.toString());
    }
  }
}
