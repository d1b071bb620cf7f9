package io.pekkoraft.cluster.member;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.cluster.NodeConfiguration;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.backup.BackupSchedule;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.directory.GrowthMark;
import io.pekkoraft.cluster.formation.Formation;
import io.pekkoraft.cluster.formation.FormationListener;
import io.pekkoraft.cluster.formation.FormerMembers;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.formation.Proposal;
import io.pekkoraft.host.Listeners;
import io.pekkoraft.host.RaftNode;
import io.pekkoraft.host.RaftNodeSettings;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.persistence.JournalRefusedException;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.identity.DuplicateProcessException;
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.IdentityRule;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A member of a group in the application's actor system: it helps to form the group if that has not
 * happened yet, then runs the application's state machine.
 */
public final class LocalMember extends MemberRequests {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);
  private static final String TAKES_NO_PART = "the node takes no part: ";
  private static final Duration STOPS_WITHIN = Duration.ofSeconds(10);

  /**
   * Processes of one application start within this time; who is missing then is worth a warning.
   */
  private static final Duration ALL_START_WITHIN = Duration.ofSeconds(10);

  private static final String REMOVE_AND_JOIN =
      " If another process runs under this name, stop this one. Otherwise put back what is missing,"
          + " or remove this member and let it join with an empty data directory.";

  private static final String RECOVER_OR_RESTORE =
      " No other member votes, so keep this data directory. Put back what is missing, or stop this"
          + " process and run bin/raft recover; if too little is left for that, restore a backup.";

  /** In one life of the process, without voting in between. */
  private static final int MOST_RETURNS = 3;

  private final ProcessContext here;
  private final DataDirectory data;
  private final StateMachine stateMachine;
  private final Consumer<OperatorException> onFailure;
  private final Listeners listeners;
  private final Formation formation = new Formation();

  /** Held while the group's member is being started, so that it is not missed by who stops it. */
  private final Object starting = new Object();

  /** This member's part of {@link #data}; another one after it has begun anew. */
  private volatile GroupDirectory directory;

  private volatile @Nullable RaftGroup group;
  private volatile String whyNotStarted;

  /** Set before the reason: it is for good, so that asking again is of no use. */
  private volatile boolean takesNoPart;

  private final AtomicBoolean toldOfFailure = new AtomicBoolean();
  private final FormerMembers former = new FormerMembers();
  private final Newcomers newcomers;
  private final SecondGroup secondGroup;
  private final GrowthMark growth;

  /** Whether no other member votes: by the log, or by the settings until the log is read. */
  private volatile boolean isAlone;

  /** By the log; empty until it is read. */
  private volatile List<Member> loggedMembers = List.of();

  private volatile boolean stopping;

  private final FirstState firstState;

  private final AtomicInteger returns = new AtomicInteger();

  /** From when the old member has to end until the new one begins. */
  private final AtomicBoolean beginsAnew = new AtomicBoolean();

  /** Why this member does not vote yet; empty if it does, or never did. */
  private volatile String whyNotVoting = "";

  private volatile String whyNoBackup = "";

  private LocalMember(
      ProcessContext here,
      DataDirectory data,
      String group,
      StateMachine stateMachine,
      Consumer<OperatorException> onFailure) {
    this.here = here;
    this.data = data;
    this.directory = data.group(group);
    this.whyNotStarted = "the member of the group '" + group + "' is starting";
    this.stateMachine = stateMachine;
    this.firstState = new FirstState(stateMachine);
    this.onFailure = onFailure;
    this.listeners = Listeners.in(here.system());
    NodeSettings protocol = here.configuration().protocol();
    this.newcomers =
        new Newcomers(
            protocol.autopilot(), protocol.electionTimeout(), former, this::answerNewcomer);
    this.secondGroup =
        new SecondGroup(
            TimeAndChance.of(here.system())::monotonicNanos, here.configuration().askAgainAfter());
    this.growth = new GrowthMark(data.files(), group);
    this.isAlone = listsOnlyItself() && !directory.isLater() && !growth.isSet();
  }

  /**
   * Starts a member; returns at once, formed or not.
   *
   * @param stateMachine fresh and empty; from now on in the member's hands
   * @param onFailure told at most once, by any thread, if the member finds later that it cannot
   *     take part
   */
  public static LocalMember start(
      ProcessContext here,
      DataDirectory data,
      String group,
      StateMachine stateMachine,
      Consumer<OperatorException> onFailure) {
    LocalMember member = new LocalMember(here, data, group, stateMachine, onFailure);
    member.form();
    return member;
  }

  @Override
  public Identity identity() {
    return directory.identity();
  }

  @Override
  public String whyNotStarted() {
    return whyNotStarted;
  }

  @Override
  @Nullable RaftGroup running() {
    return group;
  }

  @Override
  boolean takesNoPart() {
    return takesNoPart;
  }

  /** Whether the log has a member that is known to be at this address. */
  public boolean hasMemberAt(String address) {
    return loggedMembers.stream().anyMatch(one -> address.equals(here.book().address(one.id())));
  }

  /** The actor system is going to end: what ends by that is no failure. */
  public void prepareToStop() {
    stopping = true;
  }

  /** This process must not be this node; a member that its group has admitted goes on. */
  public void takeNoPart(String reason) {
    formation.takeNoPart(reason);
  }

  @Override
  public Runnable subscribe(Consumer<? super GroupEvent> listener) {
    return listeners.add(listener);
  }

  @Override
  public CompletionStage<Done> stop(Duration timeout) {
    stopping = true;
    synchronized (starting) {
      RaftGroup running = group;
      if (running != null) {
        return running.stop(timeout);
      }
      takeNoPart("this member was stopped before its group was formed");
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  @Override
  public CompletionStage<RaftStatus> status() {
    RaftGroup running = group;
    return running == null
        ? CompletableFuture.completedFuture(notStarted())
        : running.status().thenApply(this::explained);
  }

  @Override
  public CompletionStage<Explanation> why() {
    RaftGroup running = group;
    return running == null
        ? CompletableFuture.completedFuture(new Explanation(notStarted()))
        : running
            .why()
            .thenApply(
                why ->
                    new Explanation(
                        explained(why.status()),
                        why.members(),
                        why.requests(),
                        why.queues(),
                        why.votes(),
                        why.changes()))
            .thenApply(why -> HostReport.addTo(why, here.system()));
  }

  /** {@link BackupSchedule.Listener#troubled}. */
  public void backupTroubled(String reason) {
    whyNoBackup = reason;
  }

  /** With the reasons that the protocol does not know. */
  private RaftStatus explained(RaftStatus status) {
    return status.withReason(
        Stream.of(whyNotVoting, status.reason(), secondGroup.warning(), whyNoBackup)
            .filter(reason -> !reason.isEmpty())
            .collect(Collectors.joining("; ")));
  }

  private RaftStatus notStarted() {
    return new RaftStatus(
        new GroupIdentity(identity().cluster(), identity().group(), 0),
        identity().node(),
        takesNoPart ? Role.FAILED : Role.RECOVERING,
        0,
        null,
        0,
        0,
        0,
        0,
        0,
        0,
        here.listedMembers(),
        whyNotStarted);
  }

  // --- forming the group

  private Formation.Settings formationSettings() {
    return new Formation.Settings(
        identity(),
        here.address(),
        here.list(),
        here.book(),
        TimeAndChance.of(here.system()).random().nextLong(),
        directory.wasStarted(),
        here.configuration().journalPlugin(),
        here.configuration().askAgainAfter(),
        // A member that has lost its disk returns only to a place that it still has.
        here.joins() && (directory.mayBeFirst() || !directory.isLater()),
        here.configuration().learner(),
        directory.isLater(),
        directory.mayBeFirst() && !here.joins() && !listsOnlyItself(),
        former);
  }

  private boolean listsOnlyItself() {
    return here.list().ids().size() == 1 && !here.joins();
  }

  private void form() {
    Listener listener = new Listener();
    formation.start(here.system(), formationSettings(), listener);
    here.system()
        .scheduler()
        .scheduleOnce(ALL_START_WITHIN, listener::warn, here.system().executionContext());
  }

  private final class Listener implements FormationListener {
    private volatile boolean late;

    @Override
    public void waitingFor(List<String> obstacles) {
      if (directory.isLater()) {
        lookingForGroup(obstacles); // most likely there is one
        return;
      }
      whyNotStarted =
          "the group '"
              + identity().group()
              + "' is not formed yet (its first start needs all members): "
              + String.join("; ", obstacles)
              + here.unknownAddresses();
      LOG.atLevel(late ? Level.WARN : Level.INFO).log("{}", whyNotStarted);
    }

    @Override
    public void lookingForGroup(List<String> obstacles) {
      whyNotStarted =
          (directory.isLater()
                  ? "this member is to come back to the group '" + identity().group() + "'"
                  : "this process is to join the group '"
                      + identity().group()
                      + (here.joins() ? "' (pekko-raft.node.join)" : "'"))
              + ", and has not found it: "
              + String.join("; ", obstacles)
              + here.unknownAddresses()
              + (directory.isLater() ? "; if all members go on saying so: bin/raft recover" : "");
      LOG.atLevel(late ? Level.WARN : Level.INFO).log("{}", whyNotStarted);
    }

    @Override
    public void asksToJoin(Member newcomer, boolean learns, boolean returns) {
      RaftGroup running = group;
      if (running != null && !stopping) {
        newcomers.admit(running, newcomer, learns, returns);
      }
    }

    void warn() {
      late = true;
      if (group == null && !takesNoPart && !stopping) {
        LOG.warn("{}", whyNotStarted);
      }
    }

    @Override
    public void formed(Proposal proposal, boolean mayFound) {
      try {
        RaftGroup started = startUnlessStopping(settings(proposal, mayFound));
        if (started == null) {
          return;
        }
        whyNotStarted = "";
        LOG.info(
            "the group {} is formed of {}",
            proposal.group(),
            proposal.configuration().members().stream().map(Member::id).toList());
        GroupDirectory present = directory;
        FoundedLog.await(
            here.system(),
            started,
            () -> stopping || group != started,
            () -> founded(present),
            why -> fail(OperatorException.failed(TAKES_NO_PART + why)));
      } catch (Throwable e) {
        UserCode.rethrowIfFatal(e); // the state machine is asked for its version here
        LOG.debug("cannot start the group's member", e);
        takeNoPartBecause(
            "the node cannot start: "
                + (e instanceof RuntimeException && e.getMessage() != null ? e.getMessage() : e));
      }
    }

    @Override
    public void refused(String reason) {
      takeNoPartBecause(reason);
    }

    @Override
    public void lost(Identity member, String reason) {
      // The member's log may report the same damage, before or after this.
      if (!takesNoPart && member.equals(identity()) && beginsAnew.compareAndSet(false, true)) {
        String whatHelps = isAlone ? RECOVER_OR_RESTORE : REMOVE_AND_JOIN;
        end(reason, Runnable::run, () -> comeBackOrGiveUp(reason, whatHelps));
      }
    }

    @Override
    public void memberOfOther(
        NodeId teller, GroupIdentity other, Configuration members, boolean formedByThisProcess) {
      secondGroup.count(teller, other, members);
      RaftGroup running = group;
      if (running != null) {
        var unused =
            running
                .status()
                .thenAccept(own -> decide(running, own, teller, other, formedByThisProcess));
      }
    }

    private synchronized void decide(
        RaftGroup running, RaftStatus own, NodeId teller, GroupIdentity other, boolean isNew) {
      if (group != running || own.role() == Role.RECOVERING || own.role() == Role.FAILED) {
        return; // the other group is heard again
      }
      if (SecondGroup.isOwn(own, isNew)) {
        String waits = SecondGroup.whyItWaits(own, teller, other);
        LOG.warn("{}", waits);
        Runnable giveWay =
            () -> {
              isAlone = false;
              comeBack(SecondGroup.whyItEnds(own, teller, other), REMOVE_AND_JOIN);
            };
        end(waits, Runnable::run, () -> secondGroup.whenSafe(own, other, giveWay));
      } else {
        secondGroup.heard(teller, other);
      }
    }

    @Override
    public void replaced(String reason) {
      end(reason, Runnable::run, () -> takeNoPartBecause(reason));
    }

    @Override
    public void isJoining() {
      if (directory.isLater() && whyNotVoting.isEmpty()) {
        whyNotVoting = "this member comes back as a new one, and does not vote yet";
      }
    }

    @Override
    public void isMember() {
      returns.set(0);
      if (!whyNotVoting.isEmpty()) {
        whyNotVoting = "";
        LOG.info("{}: this member is whole", identity().group());
      }
    }

    @Override
    public void joinAnswered(String answer, boolean isFinal) {
      if (isFinal) {
        end(answer, Runnable::run, () -> takeNoPartBecause(answer));
      } else if (!answer.equals(whyNotVoting)) {
        whyNotVoting =
            (directory.isLater() ? "this member comes back as a new one, and" : "this member")
                + " does not vote yet: "
                + answer;
      }
    }

    @Override
    public void failed(String reason) {
      takeNoPartBecause("the node cannot start: " + reason);
    }
  }

  private void takeNoPartBecause(String reason) {
    takesNoPart = true;
    whyNotStarted = reason;
    listeners.failed(reason);
    fail(OperatorException.refused(reason));
  }

  private void answerNewcomer(Member newcomer, String why, boolean isFinal) {
    formation.answer(newcomer, why, isFinal);
  }

  // --- coming back as a new member

  /**
   * This member must not vote or acknowledge any more as what it was.
   *
   * @param whatHelps if it does not come back by itself
   */
  private void comeBack(String reason, String whatHelps) {
    if (beginsAnew.compareAndSet(false, true)) {
      comeBackOrGiveUp(reason, whatHelps);
    }
  }

  private void comeBackOrGiveUp(String reason, String whatHelps) {
    if (!here.configuration().readmitsItself()
        || isAlone
        || returns.incrementAndGet() > MOST_RETURNS) {
      takeNoPartBecause(reason + whatHelps);
      return;
    }
    LOG.warn("{}: this member comes back as a new one, since {}", identity().group(), reason);
    end(
        "this member comes back as a new one, since " + reason,
        mayBlock(),
        () -> beginAnew(reason));
  }

  private Executor mayBlock() {
    return here.system()
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig("pekko-raft.state-machine-dispatcher"));
  }

  /**
   * Stops what runs here of the group.
   *
   * @param then done by {@code executor} when nothing of it is left
   */
  private void end(String reason, Executor executor, Runnable then) {
    RaftGroup old;
    synchronized (starting) {
      whyNotStarted = reason;
      old = group;
      group = null;
    }
    CompletionStage<Done> ended =
        old == null ? CompletableFuture.completedFuture(Done.done()) : old.stop(STOPS_WITHIN);
    var unused =
        ended.whenCompleteAsync(
            (done, failure) -> {
              if (failure == null) {
                then.run();
              } else {
                takeNoPartBecause(reason + "; start this process again, as " + failure);
              }
            },
            executor);
  }

  /** Blocks. */
  private void beginAnew(String reason) {
    if (stopping) {
      return;
    }
    try {
      firstState.restore();
      whyNotVoting = "this member comes back as a new one, since " + reason;
      String journal = here.configuration().journalPlugin();
      var unused =
          RejoinPreparation.prepare(here.system(), journal, data, identity().group())
              .whenComplete(
                  (prepared, failure) -> {
                    if (failure == null) {
                      directory = prepared;
                      beginsAnew.set(false);
                      formation.beginAnew(formationSettings());
                    } else {
                      takeNoPartBecause(reason + "; and the log cannot be used: " + failure);
                    }
                  });
    } catch (IOException | RuntimeException failed) {
      takeNoPartBecause(reason + "; and it cannot come back by itself: " + failed.getMessage());
    }
  }

  /** Hears of what the member cannot do any more. */
  private final class Watch implements NodeObserver {
    @Override
    public void membersChanged(Configuration members) {
      here.admitted().accept(members);
      loggedMembers = members.members();
      formation.membersAre(members);
      NodeId self = identity().node();
      isAlone = members.has(self, identity().incarnation()) && members.isMajority(self::equals);
      if (listsOnlyItself()) {
        mayBlock().execute(() -> growth.update(() -> !isAlone));
      }
    }

    @Override
    public void membersCommitted(Configuration members) {
      former.committed(members);
      formation.committed(
          members,
          AutopilotRule.standsBy(
              here.configuration().protocol().autopilot(), members, identity().node()));
    }

    /** One message in so many is answered: the answer may be lost. */
    private static final int ANSWERED = 20;

    private final AtomicInteger ofOtherGroups = new AtomicInteger();

    @Override
    public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
      if (verdict == IdentityRule.Verdict.WRONG_GROUP
          && ofOtherGroups.getAndIncrement() % ANSWERED == 0) {
        formation.heardOther(header.from(), header.group());
      }
    }

    @Override
    public void removed() {
      LOG.info(
          "{}: this member was removed from the group; it can be started as a newcomer, with an"
              + " empty data directory",
          identity().group());
      formation.removed();
    }

    @Override
    public void roleChanged(Role from, Role to, long term, String reason) {
      if (to == Role.PRE_CANDIDATE) {
        formation.hears(null);
      }
    }

    @Override
    public void leaderKnown(NodeId leader, long term) {
      formation.hears(leader);
    }

    @Override
    public void failed(String reason, Throwable cause) {
      if (here.configuration().readmitsItself() && Readmission.isNeededAfter(cause)) {
        comeBack(TAKES_NO_PART + reason, "");
        return;
      }
      boolean forGood =
          cause instanceof DuplicateProcessException
              || (cause instanceof JournalRefusedException refused
                  && refused.reason() == JournalRefusedException.Reason.NEEDS_READMISSION);
      String what = TAKES_NO_PART + reason;
      fail(forGood ? OperatorException.refused(what) : OperatorException.failed(what));
    }

    @Override
    public void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {
      if (cause != null) {
        fail(OperatorException.stoppedApplying(why.toString()));
      }
    }
  }

  private @Nullable RaftGroup startUnlessStopping(RaftNodeSettings settings) {
    synchronized (starting) {
      if (!stopping) {
        if (here.configuration().readmitsItself()) {
          firstState.keep();
        }
        group = RaftNode.start(here.system(), settings, here.book(), new Watch(), listeners);
      }
      return group;
    }
  }

  private RaftNodeSettings settings(Proposal proposal, boolean mayFound) {
    NodeConfiguration configuration = here.configuration();
    return new RaftNodeSettings(
        proposal.group(),
        identity().node(),
        identity().incarnation(),
        PresentAddresses.of(proposal.configuration(), here.book()),
        mayFound,
        stateMachine,
        directory.snapshots(),
        configuration.protocol(),
        configuration.journalPlugin(),
        configuration.snapshotPlugin(),
        configuration.maxRequests(),
        here.isWitness(identity().node()));
  }

  /** From now on an empty log is a lost one. */
  private void founded(GroupDirectory present) {
    formation.recordStarted();
    try {
      present.markStarted();
    } catch (IOException e) {
      LOG.warn("the data directory cannot be marked as started: {}", e.toString());
    }
  }

  /** Tells the application, on a thread where it may block or throw. */
  private void fail(OperatorException why) {
    if (stopping || !toldOfFailure.compareAndSet(false, true)) {
      return;
    }
    LOG.error("{}: {}", identity().group(), why.getMessage());
    Completions.of(here.system()).executor().execute(() -> onFailure.accept(why));
  }
}
