package io.pekkoraft.cluster.member;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.formation.Formation;
import io.pekkoraft.cluster.formation.FormationListener;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.formation.Proposal;
import io.pekkoraft.cluster.formation.Start;
import io.pekkoraft.cluster.member.MemberState.Suspended;
import io.pekkoraft.host.HostedMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.time.TimeAndChance;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reacts to the formation's progress. It reports why the member is waiting, starts the member's
 * actors once the group exists, and stops them if the member turns out not to belong to the group.
 */
final class FormationHandler implements FormationListener {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

  private static final String FORMATION_ENDED =
      "this member could not store a step of the group's formation, so it neither admits new"
          + " members nor finds members that have moved. Check its disk, then restart the group or"
          + " the process";

  /** Starts the member's actors. */
  interface Runs {
    HostedMember start(Proposal proposal, boolean mayFound);
  }

  private final ProcessContext here;
  private final MemberLifecycle lifecycle;
  private final LocalMembership membership;
  private final Formation formation;
  private final Rejoin rejoin;
  private final Runs runs;
  private final Newcomers newcomers;
  private final SecondGroup secondGroup;

  /** The log level of messages about waiting for the group: INFO at first, and WARN later. */
  private volatile Level levelOfWaiting = Level.INFO;

  private volatile boolean isReplaced;
  private volatile boolean isNewcomer;
  private volatile Runnable onSecondGroup = () -> {};

  FormationHandler(
      ProcessContext here,
      MemberLifecycle lifecycle,
      LocalMembership membership,
      Formation formation,
      Rejoin rejoin,
      Runs runs) {
    this.here = here;
    this.lifecycle = lifecycle;
    this.membership = membership;
    this.formation = formation;
    this.rejoin = rejoin;
    this.runs = runs;
    this.newcomers =
        new Newcomers(
            line -> lifecycle.log(Level.INFO, line),
            membership.autopilot(),
            here.configuration().protocol().electionTimeout(),
            membership.former(),
            formation::answer);
    this.secondGroup =
        new SecondGroup(
            TimeAndChance.of(here.system())::monotonicNanos, here.configuration().askAgainAfter());
  }

  boolean isReplaced() {
    return isReplaced;
  }

  private String group() {
    return membership.identity().group();
  }

  private boolean isRejoining() {
    return membership.directory().isLater();
  }

  // --- until the group is found

  @Override
  public boolean mayHaveLost() {
    return here.init().mayHaveLost(membership.isAsConfigured());
  }

  @Override
  public boolean mayBeTemporary() {
    return here.init().mayBeTemporary();
  }

  @Override
  public void starts(Start start) {
    membership.starts(start);
  }

  @Override
  public void waitingFor(List<String> obstacles) {
    if (isRejoining()) {
      lookingForGroup(obstacles); // the group most likely exists already
      return;
    }
    waits(
        "the group '"
            + group()
            + "' is not formed yet (its first start needs all members): "
            + String.join("; ", obstacles)
            + here.unknownAddresses());
  }

  @Override
  public void lookingForGroup(List<String> obstacles) {
    Start start = membership.start();
    if (start == Start.WAIT_FOR_ANSWERS && !isRejoining()) {
      lifecycle.stillForming(
          "the group '%s' is not formed yet: this process first asks the others whether it exists"
              .formatted(group()));
      return;
    }
    waits(
        (isRejoining()
                ? "this member is trying to rejoin the group '" + group() + "'"
                : "this process is trying to join the group '"
                    + group()
                    + (here.joins() && membership.isAsConfigured()
                        ? "' (pekko-raft.node.join)"
                        : "'"))
            + ", and has not found it: "
            + String.join("; ", obstacles)
            + here.unknownAddresses()
            + (start == Start.WAIT_FOR_PERMISSION
                ? howToForm()
                : isRejoining()
                    ? ". If all members keep reporting this, see bin/raft recover --help"
                    : ""));
  }

  private String howToForm() {
    if (!membership.isAsConfigured() && here.joins()) {
      return ". If the group is new, form it once with PekkoRaft.form";
    }
    String init = "raft init --member " + here.address().substring(here.address().indexOf('@') + 1);
    String backup = membership.earlierBackup();
    return backup.isEmpty()
        ? ". Check that its members run and that their volumes are mounted (here at "
            + Objects.requireNonNull(here.configuration().dataDirectory())
            + "). Then, if the group is new, form it once with "
            + init
            + ". If it has existed, restore a backup"
        : ". It is not formed by itself, because there is a backup of an earlier one: "
            + backup
            + ". Check that the members' volumes are mounted, or restore the backups. To begin"
            + " without that data, move the backups away and run "
            + init;
  }

  private void waits(String reason) {
    lifecycle.stillForming(reason);
    lifecycle.log(levelOfWaiting, reason);
  }

  /**
   * Raises the messages about waiting to warnings, because all processes should have started by
   * now.
   */
  void warnIfWaiting() {
    levelOfWaiting = Level.WARN;
    MemberState state = lifecycle.state();
    if (!state.isRunning() && !state.isOver() && !lifecycle.isStopping()) {
      lifecycle.log(Level.WARN, state.reason());
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public void formed(Proposal proposal, boolean mayFound) {
    isNewcomer =
        !isRejoining() && proposal.configuration().member(membership.identity().node()) == null;
    try {
      HostedMember run = lifecycle.startRun(() -> runs.start(proposal, mayFound));
      if (run == null) {
        return;
      }
      lifecycle.log(
          Level.INFO,
          "the group "
              + proposal.group()
              + " is formed of "
              + proposal.configuration().members().stream().map(Member::id).toList());
      GroupDirectory directory = membership.directory();
      LogStartupWatch.await(
          here.system(),
          run,
          () -> lifecycle.isStopping() || lifecycle.state().run() != run,
          () -> founded(directory),
          why -> lifecycle.report(OperatorException.failed(MemberLifecycle.TAKES_NO_PART + why)));
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e); // the start asks user code for the state machine's version
      LOG.debug("cannot start the group's member", e);
      if (TransientIoException.isCauseOf(e)) {
        startLater(proposal, mayFound, e);
        return;
      }
      failed(
          e instanceof RuntimeException && e.getMessage() != null ? e.getMessage() : e.toString());
    }
  }

  private void startLater(Proposal proposal, boolean mayFound, Throwable cause) {
    waits(
        "the member of the group '%s' starts when this error has passed: %s"
            .formatted(group(), cause.getMessage()));
    Identity member = membership.identity();
    Runnable again =
        () -> {
          if (member.equals(membership.identity())) {
            formed(proposal, mayFound);
          }
        };
    here.system()
        .scheduler()
        .scheduleOnce(
            TransientIoException.PAUSE,
            () -> here.mayBlock().execute(again),
            here.system().executionContext());
  }

  private void founded(GroupDirectory directory) {
    formation.recordStarted();
    lifecycle.unlessStopped(() -> LocalMembership.markStarted(directory));
  }

  // --- joining

  @Override
  public void asksToJoin(Member newcomer, boolean learns, boolean returns) {
    RaftGroup run = lifecycle.state().run();
    if (run != null && !lifecycle.isStopping()) {
      newcomers.admit(run, newcomer, learns, returns);
    }
  }

  @Override
  public void isJoining() {
    if (isRejoining() && !membership.waitsToVote()) {
      membership.whyNotVoting("this member comes back as a new one, and does not vote yet");
    }
  }

  @Override
  public void isMember() {
    rejoin.succeeded();
    updateInitMark();
    if (membership.waitsToVote()) {
      membership.waitsNoLonger();
      lifecycle.log(Level.INFO, group() + ": this member has finished joining the group");
    }
  }

  private void updateInitMark() {
    RaftGroup run = lifecycle.state().run();
    if (run == null || !here.init().mayHaveLost(true)) {
      return;
    }
    var unused =
        run.status()
            .thenAcceptAsync(
                own -> {
                  if (hasReadLog(own)) {
                    lifecycle.unlessStopped(() -> recordMembership(own));
                  }
                },
                here.mayBlock());
  }

  /**
   * A group that was restored or recovered shows nothing about the others, because they may have
   * been left out. Its terms give it away.
   */
  private void recordMembership(RaftStatus own) {
    if (membership.isAsConfigured() && own.term() < GroupIdentity.TERMS) {
      here.init().hasBecomeMember(isNewcomer);
    } else if ((isNewcomer || isRejoining())
        && own.configuration().isVoter(membership.identity().node())) {
      here.init().wasAdmitted();
    }
  }

  private static boolean hasReadLog(RaftStatus own) {
    return own.role() != Role.RECOVERING && own.role() != Role.FAILED;
  }

  @Override
  public void joinAnswered(String answer, boolean isFinal) {
    if (isFinal) {
      lifecycle.endRunAndFail(answer);
    } else {
      membership.whyNotVoting(
          (isRejoining() ? "this member comes back as a new one, and" : "this member")
              + " does not vote yet: "
              + answer);
    }
  }

  // --- failures

  @Override
  public void refused(String reason) {
    lifecycle.fail(reason);
  }

  @Override
  public void failed(String reason) {
    lifecycle.fail("the node cannot start: " + reason);
  }

  @Override
  public void ended() {
    lifecycle.degrade(FORMATION_ENDED);
  }

  @Override
  public void replaced(String reason) {
    isReplaced = true;
    lifecycle.endRunAndFail(reason);
  }

  @Override
  public void lost(Identity member, String reason) {
    if (member.equals(membership.identity())) {
      rejoin.afterLoss(reason);
    }
  }

  @Override
  public void unreadable(Identity member, String reason) {
    if (member.equals(membership.identity())) {
      rejoin.unreadableLog().begin(Rejoin::takesPart, reason);
    }
  }

  // --- a second group of the same name

  @Override
  public void memberOfOther(
      NodeId teller, GroupIdentity other, Configuration members, boolean formedByThisProcess) {
    secondGroup.count(teller, other, members);
    RaftGroup run = lifecycle.state().run();
    if (run != null) {
      var unused =
          run.status().thenAccept(own -> decide(run, own, teller, other, formedByThisProcess));
    }
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private void decide(
      RaftGroup run, RaftStatus own, NodeId teller, GroupIdentity other, boolean isNew) {
    Predicate<MemberState> isSameRun = state -> state.run() == run;
    if (!isSameRun.test(lifecycle.state()) || !hasReadLog(own)) {
      return; // the other group will repeat its announcement
    }
    if (SecondGroup.isOwn(own, isNew)) {
      Suspended waits = new Suspended(SecondGroup.whyItWaits(own, teller, other));
      lifecycle.log(Level.WARN, waits.reason());
      Runnable giveWay =
          () -> {
            membership.knowsOfOtherVoters();
            rejoin.begin(
                MemberLifecycle.is(waits),
                SecondGroup.whyItEnds(own, teller, other),
                Rejoin.REMOVE_AND_JOIN);
          };
      Runnable ended =
          () -> {
            onSecondGroup.run();
            secondGroup.whenSafe(own, other, giveWay);
          };
      lifecycle.endRun(isSameRun, waits, Runnable::run, ended);
    } else {
      secondGroup.heard(teller, other);
    }
  }

  void onSecondGroup(Runnable action) {
    onSecondGroup = action;
  }

  /** Returns a warning for the status, or an empty string if no second group is known. */
  String secondGroupWarning() {
    return secondGroup.warning();
  }
}
