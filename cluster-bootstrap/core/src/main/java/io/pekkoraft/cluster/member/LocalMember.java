package io.pekkoraft.cluster.member;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.Readiness;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.DiskSpace;
import io.pekkoraft.cluster.formation.Formation;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.formation.Proposal;
import io.pekkoraft.cluster.formation.Start;
import io.pekkoraft.cluster.member.MemberState.Degraded;
import io.pekkoraft.cluster.member.MemberState.Stopped;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteAnswer.Founder.Stage;
import io.pekkoraft.downing.actor.DowningLog;
import io.pekkoraft.host.EventStreams;
import io.pekkoraft.host.HostedMember;
import io.pekkoraft.host.Listeners;
import io.pekkoraft.host.RaftNode;
import io.pekkoraft.host.RaftNodeSettings;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * This process's member of a group, from one start until it is stopped. This class is the handle
 * that the application holds, and it connects the parts: {@link MemberLifecycle} holds the {@link
 * MemberState}, {@link FormationHandler} starts the member's actors (a <em>run</em>) when the group
 * is formed, {@link RunObserver} receives their events, and {@link Rejoin} replaces a member that
 * has lost its data.
 */
public final class LocalMember extends MemberRequests {
  public static final String ASKS_AFTER_RESTORE =
      "this node was restored or recovered, and first asks whether its groups still run elsewhere";

  /** The time within which all processes are expected to start. Longer waits cause a warning. */
  private static final Duration ALL_START_WITHIN = Duration.ofSeconds(10);

  private static final String IF_MAJORITY_IS_LOST =
      "if most voters have lost their data, no leader can be elected: see raft recover --help";

  private final ProcessContext here;
  private final DiskSpace diskSpace;
  private final StateMachine stateMachine;
  private final Listeners listeners;
  private final Formation formation = new Formation();
  private final LocalMembership membership;
  private final MemberLifecycle lifecycle;
  private final boolean hasNamedFounders;
  private final Rejoin rejoin;
  private final FormationHandler handler;
  private volatile @Nullable RunObserver latestRun;
  private volatile String whyNoBackup = "";
  private volatile boolean isFounder;
  private volatile Supplier<String> remark = () -> "";

  private LocalMember(
      ProcessContext here,
      DataDirectory data,
      DiskSpace diskSpace,
      String group,
      Participation participation,
      StateMachine stateMachine,
      Consumer<OperatorException> onFailure) {
    super(ClientScheduler.of(here.system()));
    this.here = here;
    this.diskSpace = diskSpace;
    this.hasNamedFounders = participation instanceof Participation.Forms;
    this.stateMachine = stateMachine;
    this.membership =
        new LocalMembership(here, data, group, participation, GroupPolicy.of(stateMachine));
    this.listeners = Listeners.in(here.system());
    this.lifecycle = new MemberLifecycle(here, group, formation, listeners, onFailure);
    this.rejoin = new Rejoin(here, data, lifecycle, membership, stateMachine);
    this.handler =
        new FormationHandler(here, lifecycle, membership, formation, rejoin, this::startRun);
  }

  /**
   * Starts a member, without waiting for its group to form.
   *
   * @param stateMachine a new, empty state machine, which the member owns from now on
   * @param onFailure called at most once, on any thread, if the member later finds that it cannot
   *     take part
   * @param restoreRefusal completes with an empty value when the member may contact other nodes, or
   *     with the reason why it must not
   */
  public static LocalMember start(
      ProcessContext here,
      DataDirectory data,
      DiskSpace diskSpace,
      String group,
      Participation participation,
      StateMachine stateMachine,
      Consumer<OperatorException> onFailure,
      CompletableFuture<Optional<String>> restoreRefusal) {
    LocalMember member =
        new LocalMember(
            here.with(participation),
            data,
            diskSpace,
            group,
            participation,
            stateMachine,
            onFailure);
    member.formAfter(restoreRefusal);
    return member;
  }

  /** Sets the status of a member that may not contact other nodes yet, after a restore. */
  public void stillWaits(String reason) {
    lifecycle.stillForming(reason);
  }

  private void formAfter(CompletableFuture<Optional<String>> refusal) {
    if (refusal.isDone()) {
      refusal.getNow(Optional.empty()).ifPresentOrElse(handler::refused, this::form);
      return;
    }
    stillWaits(ASKS_AFTER_RESTORE);
    var unused =
        refusal
            .thenRun(() -> lifecycle.unlessStopped(() -> formAfter(refusal)))
            .whenComplete((formed, failure) -> {
              if (failure != null) {
                handler.failed(String.valueOf(failure.getCause()));
              }
            });
  }

  private void form() {
    formation.start(here.system(), membership.formationSettings(), handler);
    here.system()
        .scheduler()
        .scheduleOnce(ALL_START_WITHIN, handler::warnIfWaiting, here.system().executionContext());
  }

  private HostedMember startRun(Proposal proposal, boolean mayFound) {
    RaftNodeSettings settings = membership.runSettings(proposal, mayFound, stateMachine);
    isFounder = proposal.configuration().member(identity().node()) != null;
    rejoin.beforeRun();
    RunObserver observer = new RunObserver(here, lifecycle, membership, formation, rejoin);
    latestRun = observer;
    return RaftNode.start(here.system(), settings, here.book(), observer, listeners);
  }

  @Override
  public Identity identity() {
    return membership.identity();
  }

  @Override
  public String whyNotStarted() {
    return whyNotStarted(lifecycle.state());
  }

  private String whyNotStarted(MemberState state) {
    return state.reason().isEmpty() || state.isOver()
        ? state.reason()
        : joined(Stream.of(state.reason(), quarantines(here.listedMembers())));
  }

  @Override
  @Nullable HostedMember running() {
    return lifecycle.state().run();
  }

  /** Returns the member's present run, or null if it has none. */
  public @Nullable HostedMember run() {
    return lifecycle.state().run();
  }

  /** See {@link HostedMember#removeSnapshotFiles}. */
  public CompletionStage<Done> removeSnapshotFiles(byte[] idleCommand, Duration timeout) {
    HostedMember run = lifecycle.state().run();
    return run == null
        ? CompletableFuture.failedFuture(new IOException(whyNotStarted()))
        : run.removeSnapshotFiles(idleCommand, timeout);
  }

  @Override
  boolean takesNoPart() {
    return lifecycle.state().isOver();
  }

  /** Whether the configuration in the log has a member that is known to be at this address. */
  public boolean hasMemberAt(String address) {
    return membership.hasMemberAt(address);
  }

  /** Whether the group is meant to have a member in every process. */
  public boolean isOnAllProcesses() {
    return membership.isAsConfigured();
  }

  /** Whether the data directory holds a log of this member, whether it can be read or not. */
  public boolean hasLog() {
    return membership.directory().wasStarted();
  }

  /**
   * Whether this node is one of the group's founders, even if it has lost its disk since. False
   * until the member's first run.
   */
  public boolean isFounder() {
    return isFounder;
  }

  /** Whether this member is waiting to be promoted to a voter. */
  public boolean waitsToVote() {
    return membership.waitsToVote();
  }

  /** Whether this member waits for {@code raft init}, and has found no sign of an earlier group. */
  public boolean waitsForInit() {
    return lifecycle.state() instanceof MemberState.Forming
        && membership.start() == Start.WAIT_FOR_PERMISSION
        && membership.isAsConfigured()
        && membership.earlierBackup().isEmpty();
  }

  /**
   * Whether the application has named the founders, and this member waits for {@code raft init}.
   */
  public boolean waitsWithNamedFounders() {
    return lifecycle.state() instanceof MemberState.Forming
        && membership.start() == Start.WAIT_FOR_PERMISSION
        && hasNamedFounders;
  }

  /** Answers another process that asks whether this member could form its group now. */
  public RemoteAnswer.Founder asFounder() {
    MemberState state = lifecycle.state();
    Start start = membership.start();
    long incarnation = identity().incarnation();
    if (state.isRunning()) {
      return new RemoteAnswer.Founder(incarnation, Stage.RUNS, "");
    }
    return state instanceof MemberState.Forming && start != null && start.canForm()
        ? new RemoteAnswer.Founder(incarnation, Stage.WAITS, membership.earlierBackup())
        : new RemoteAnswer.Founder(incarnation, Stage.CANNOT_FORM, state.reason());
  }

  /** See {@link Formation#permit}. Founders that the application has named cannot be overruled. */
  public void permitToForm(Configuration founders) {
    List<NodeId> ids = founders.members().stream().map(Member::id).sorted().toList();
    if (!hasNamedFounders || ids.equals(here.list().ids())) {
      formation.permit(founders);
    }
  }

  /** See {@link Formation#reconsider}. */
  public void reconsider() {
    formation.reconsider();
  }

  /** Whether this member was started with the given state machine instance. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public boolean uses(StateMachine other) {
    return stateMachine == other;
  }

  /** Keeps this member from forming or joining its group. An admitted member keeps running. */
  public void takeNoPart(String reason) {
    formation.takeNoPart(reason);
  }

  /** Makes this member fail, even if it is running. */
  public void giveWay(String reason) {
    formation.takeNoPart(reason);
    lifecycle.endRunAndFail(reason);
  }

  /** Runs the action when this member has stopped serving a group that it formed by mistake. */
  public void onSecondGroup(Runnable action) {
    handler.onSecondGroup(action);
  }

  /** Whether this member is the only voter, as far as is known. */
  public boolean isAlone() {
    return membership.isAlone();
  }

  @Override
  public Runnable subscribe(Consumer<? super GroupEvent> listener) {
    return listeners.add(listener);
  }

  @Override
  public Runnable subscribe(ActorRef<? super GroupEvent> subscriber) {
    return EventStreams.subscribe(here.system(), listeners, subscriber);
  }

  @Override
  public Source<GroupEvent, NotUsed> events() {
    return EventStreams.source(listeners);
  }

  @Override
  public CompletionStage<Done> stop(Duration timeout) {
    CompletionStage<Done> stopped = lifecycle.stop(timeout);
    var unused = stopped.whenComplete((done, failure) -> listeners.close());
    return stopped;
  }

  /** Whether {@link #stop} was called. */
  public boolean isStopped() {
    return lifecycle.state() instanceof Stopped;
  }

  /** Whether this member has stopped because its group was recovered or restored without it. */
  public boolean isReplaced() {
    return handler.isReplaced();
  }

  /**
   * Whether this member is unable to store entries, or has yet to join its group. False for a
   * member that was stopped on purpose.
   */
  public boolean isOutOfService() {
    RunObserver run = latestRun;
    boolean stores = lifecycle.state().isRunning() && run != null && run.canStore();
    return !stores && !isStopped();
  }

  /** Whether the stop is complete, so that the group can be started again or deleted. */
  public boolean isReleased() {
    return lifecycle.isReleased();
  }

  @Override
  public CompletionStage<RaftStatus> status() {
    RaftGroup running = running();
    return running == null
        ? CompletableFuture.completedFuture(notStarted())
        : running.status().thenApply(this::explained);
  }

  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    return Readiness.await(scheduler(), timeout, () -> status().thenApply(RaftHealth::of));
  }

  @Override
  public CompletionStage<Explanation> why() {
    RaftGroup running = running();
    String remarks = joined(Stream.of(diskSpace.remark(), remark.get()));
    return running == null
        ? CompletableFuture.completedFuture(new Explanation(with(remarks, notStarted())))
        : running
            .why()
            .thenApply(why ->
                new Explanation(
                    with(remarks, explained(PresentAddresses.in(why.status(), here.book()))),
                    why.members(),
                    why.requests(),
                    why.queues(),
                    why.votes(),
                    why.changes()))
            .thenApply(DowningLog.of(here.system())::addTo)
            .thenApply(why -> HostReport.addTo(why, here.system()));
  }

  /**
   * Appends remarks to the status's reason, for {@link #why}. {@link #status} omits them, because
   * any text in that field makes a learner count as not ready.
   */
  private static RaftStatus with(String remarks, RaftStatus status) {
    return status.withReason(joined(Stream.of(status.reason(), remarks)));
  }

  /**
   * Sets a source of additional problems for {@link #why}. The supplier may be called on any
   * thread.
   */
  public void setProblemSource(Supplier<String> problemOrEmpty) {
    remark = problemOrEmpty;
  }

  /** The disk that all members of this process share. */
  public DiskSpace diskSpace() {
    return diskSpace;
  }

  /** Reports in the status why the scheduled backups fail. An empty reason removes the report. */
  public void backupTroubled(String reason) {
    whyNoBackup = reason;
  }

  /** Adds the problems from outside the Raft protocol to the status's reason. */
  private RaftStatus explained(RaftStatus status) {
    String degraded = lifecycle.state() instanceof Degraded state ? state.warning() : "";
    // Any text in the status's reason makes a learner count as not ready. So a learner that has a
    // leader does not report that Artery has quarantined another member.
    boolean needsOthers = status.leader() == null || status.configuration().isVoter(status.node());
    return status.withReason(
        joined(
            Stream.of(
                membership.whyNotVoting(),
                status.reason(),
                membership.waitsToVote() && status.leader() == null ? IF_MAJORITY_IS_LOST : "",
                degraded,
                handler.secondGroupWarning(),
                needsOthers ? quarantines(status.configuration()) : "",
                whyNoBackup)));
  }

  private String quarantines(Configuration members) {
    return joined(
        members.members().stream()
            .map(member -> here.book().address(member.id()))
            .filter(Objects::nonNull)
            .map(Transport.of(here.system())::describeQuarantine));
  }

  private static String joined(Stream<String> reasons) {
    return reasons.filter(reason -> !reason.isEmpty()).collect(Collectors.joining("; "));
  }

  private RaftStatus notStarted() {
    MemberState state = lifecycle.state();
    return new RaftStatus(
        new GroupIdentity(identity().cluster(), identity().group(), 0),
        identity().node(),
        state.isOver() ? Role.FAILED : Role.RECOVERING,
        0,
        null,
        0,
        0,
        0,
        0,
        0,
        0,
        here.listedMembers(),
        whyNotStarted(state));
  }
}
