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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a restored or recovered node from replacing groups that still work. Such a node has a later
 * epoch, and members and clients abandon their own epoch as soon as they hear of a later one. So
 * before the node starts any member, it asks the other processes for their status. The question
 * does not reveal the node's new epoch.
 *
 * <p>If the other nodes do not answer, this node starts its members anyway, because those nodes may
 * be lost. But they may also be silent because this node has a wrong certificate or address. So the
 * {@link RestoreMark} stays in the data directory, and each later start asks again until another
 * node has joined. The wait for answers is counted in rounds of questions, so that a stall of this
 * process does not shorten it.
 *
 * <p>A process that is still starting its members cannot say yet whether their groups work. The
 * check waits longer for it, and then treats it like a silent process.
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
   * The number of rounds to wait for nodes that do not answer. This wait is shorter than the
   * default request timeout, so the application's first requests do not time out during it.
   */
  private static final int MOST_ROUNDS = 14;

  /**
   * The number of additional rounds to wait for processes that are starting, and for Pekko
   * Discovery or Cluster to find any process.
   */
  private static final int MOST_EXTRA_ROUNDS = 120;

  /**
   * The maximum number of groups to ask one process about, because it may have thousands. Finding
   * one working group is enough to refuse the start.
   */
  private static final int MOST_GROUPS = 100;

  private final ProcessContext here;
  private final LocalNode owner;
  private final RestoreMark mark;
  private final AtomicBoolean isMarked = new AtomicBoolean(true);
  private final Map<String, Identity> restored = new HashMap<>();
  private final CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();

  private final Set<String> answered = new HashSet<>();
  private final Set<String> starting = new HashSet<>();
  private final Map<GroupIdentity, Set<NodeId>> running = new HashMap<>();
  private Optional<String> finding = Optional.empty();
  private boolean hasFoundProcesses;
  private int extraRoundsLeft = MOST_EXTRA_ROUNDS;

  private RestoreCheck(ProcessContext here, DataDirectory data, RestoreMark mark) {
    this.here = here;
    this.owner = data.owner();
    this.mark = mark;
    data.groups().forEach(group -> restored.put(group, data.identity(group)));
  }

  /**
   * Begins the check if the directory needs it. Blocks.
   *
   * @return the check, or null if the directory needs none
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

  /**
   * Returns a future with the reason why this node must not start its members. The value is empty
   * if it may start them.
   */
  CompletableFuture<Optional<String>> refusal() {
    return refusal;
  }

  synchronized void onProcessesFound() {
    hasFoundProcesses = true;
  }

  /**
   * Removes the {@link RestoreMark} if another node has joined. A configuration from an earlier
   * epoch, which does not list this node's new incarnation, is ignored.
   */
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
    boolean isExtra = takeExtraRound();
    Optional<String> found = finding();
    if (found.isEmpty() && (isExtra || round < (haveAllAnswered ? FEWEST_ROUNDS : MOST_ROUNDS))) {
      others.forEach(this::survey);
      schedule(isExtra ? round : round + 1);
      return;
    }
    if (found.isPresent() || haveAllAnswered) {
      store(found.isPresent());
    } else {
      warnIfStarting();
    }
    refusal.complete(found.map(mark::refusal));
  }

  private synchronized void warnIfStarting() {
    if (!starting.isEmpty()) {
      LOG.warn(
          "this node was restored or recovered, and no longer waits for {}, which hold data of its"
              + " groups but have not finished starting them. Its groups now replace theirs. If"
              + " that is a mistake, stop all nodes and keep their data directories",
          new TreeSet<>(starting));
    }
  }

  private synchronized boolean haveAllAnswered(Set<String> others) {
    return answered.containsAll(others) && starting.isEmpty() && knowsListedNodes();
  }

  private synchronized boolean takeExtraRound() {
    boolean waitsForLookup = !hasFoundProcesses && !knowsListedNodes();
    return (waitsForLookup || !starting.isEmpty()) && extraRoundsLeft-- > 0;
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
            .thenCompose(groups -> surveyGroups(process, ((RemoteAnswer.Groups) groups).all()));
  }

  private CompletionStage<Void> surveyGroups(String process, List<String> groups) {
    List<RaftStatus> statuses = new CopyOnWriteArrayList<>();
    Consumer<RemoteAnswer> onAnswer =
        answer -> {
          RaftStatus status = ((RemoteAnswer.Status) answer).status();
          onStatus(status);
          statuses.add(status);
        };
    return CompletableFuture.allOf(
            groups.stream()
                .filter(restored::containsKey)
                .limit(MOST_GROUPS)
                .map(group -> ask(process, new RemoteQuestion.Status(group)).thenAccept(onAnswer))
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(all -> isStarting(process, groups, statuses))
        .thenAccept(isStarting -> onAnswered(process, isStarting));
  }

  /**
   * Finds out whether a process has data of a restored group, but does not run its member yet. A
   * client and a node with an empty disk run no member either, so the statuses are not enough.
   */
  private CompletionStage<Boolean> isStarting(
      String process, List<String> groups, List<RaftStatus> statuses) {
    Set<String> notRunning = new HashSet<>(restored.keySet());
    groups.forEach(notRunning::remove);
    for (RaftStatus status : statuses) {
      if (status.role() == RaftStatus.Role.RECOVERING) {
        if (status.group().incarnation() != 0) {
          return CompletableFuture.completedFuture(true); // The member is reading its log.
        }
        notRunning.add(status.group().group());
      }
    }
    if (notRunning.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    return ask(process, new RemoteQuestion.Inventory())
        .thenApply(
            answer ->
                answer instanceof RemoteAnswer.Inventory stored
                    && Stream.concat(
                            stored.idle().stream(),
                            stored.replicas().stream().map(replica -> replica.group().group()))
                        .anyMatch(notRunning::contains));
  }

  private CompletionStage<RemoteAnswer> ask(String process, RemoteQuestion question) {
    return RemoteAdmin.of(here.system()).ask(process, question, ROUND.multipliedBy(MOST_ROUNDS));
  }

  private synchronized void onAnswered(String process, boolean isStarting) {
    answered.add(process);
    if (!isStarting) {
      starting.remove(process);
    } else if (starting.add(process)) {
      LOG.info("waiting up to a minute for {}, which is starting members of these groups", process);
    }
  }

  private synchronized void onStatus(RaftStatus status) {
    if (!isOfRival(status)) {
      return;
    }
    Set<NodeId> nodes = running.computeIfAbsent(status.group(), first -> new TreeSet<>());
    nodes.add(status.node());
    // A running majority that has no leader also counts, because it is about to elect one.
    if (status.leader() != null || status.configuration().isMajority(nodes::contains)) {
      finding =
          Optional.of(
              "the group '%s' is still running on the nodes %s"
                  .formatted(status.group().group(), nodes));
    }
  }

  /**
   * Returns whether the member with this status holds data of a rival group: a different group with
   * the same cluster name and group name as a restored one. A node that has lost its disk does not
   * count, although it has a voter's id. Neither does a member of the restored group itself. That
   * group can already be running if an older release has used this directory without removing the
   * {@link RestoreMark}.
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
