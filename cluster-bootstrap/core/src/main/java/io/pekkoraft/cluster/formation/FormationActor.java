package io.pekkoraft.cluster.formation;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.formation.Decision.Form;
import io.pekkoraft.cluster.formation.Decision.Join;
import io.pekkoraft.cluster.formation.Decision.KeepProbing;
import io.pekkoraft.cluster.formation.Decision.Promise;
import io.pekkoraft.cluster.formation.Decision.Refuse;
import io.pekkoraft.cluster.formation.Formation.Answer;
import io.pekkoraft.cluster.formation.Formation.Command;
import io.pekkoraft.cluster.formation.Formation.Committed;
import io.pekkoraft.cluster.formation.Formation.EventsLost;
import io.pekkoraft.cluster.formation.Formation.Internal;
import io.pekkoraft.cluster.formation.Formation.LeaderChanged;
import io.pekkoraft.cluster.formation.Formation.MembersChanged;
import io.pekkoraft.cluster.formation.Formation.OtherGroupSeen;
import io.pekkoraft.cluster.formation.Formation.ReplyFromOtherAddress;
import io.pekkoraft.cluster.formation.Formation.Settings;
import io.pekkoraft.cluster.formation.Formation.TakeNoPart;
import io.pekkoraft.cluster.formation.FormationEvent.Formed;
import io.pekkoraft.cluster.formation.FormationEvent.Joined;
import io.pekkoraft.cluster.formation.FormationEvent.Joins;
import io.pekkoraft.cluster.formation.FormationEvent.Promised;
import io.pekkoraft.cluster.formation.FormationEvent.Started;
import io.pekkoraft.cluster.formation.StartFacts.Fact;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.rules.AutopilotRule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a member as {@link StartRule} decides, forms or joins its group as {@link
 * BootstrapDecider} decides, and stores each {@link FormationEvent} before any other node hears of
 * it. It lives as long as the member, because other nodes may still be forming or joining the
 * group. {@link MemberDiscovery} and {@link GroupConflicts} do the work that needs no stored event.
 */
@InternalApi
public final class FormationActor
    extends EventSourcedBehavior<Command, FormationEvent, FormationState> {

  private static final Logger LOG = LoggerFactory.getLogger(FormationActor.class);

  private static final String FORMATION = "|formation";

  /**
   * Limits the statements kept from unlisted nodes, which are only needed for the status message.
   */
  private static final int MAX_UNLISTED = 16;

  private final Settings settings;
  private final FormationListener listener;
  private final Predicate<Proposal> mayRun;
  private final TimerScheduler<Command> timers;
  private final ActorContext<Command> context;
  private final FormationSender sender;
  private final MemberDiscovery discovery;
  private final GroupConflicts conflicts;
  private final FormationPhase phase = new FormationPhase();
  private final Map<NodeId, Statement> heard = new HashMap<>();
  private List<String> waitingFor = List.of();
  private Runnable endWatch = () -> {};

  /** Cached, because Pekko requests the handler for each command and building it is expensive. */
  private final CommandHandler<Command, FormationEvent, FormationState> commandHandler;

  /** The input of {@link StartRule}. Facts are added as messages arrive. */
  private StartFacts facts;

  /** The latest decision of {@link StartRule}; null before the first. */
  private @Nullable Start start;

  /** The founders of the newest permission; null if there is none. */
  private @Nullable MemberList permitted;

  private FormationActor(
      Settings settings,
      FormationListener listener,
      MemberSleep sleep,
      Predicate<Proposal> mayRun,
      ActorContext<Command> context,
      TimerScheduler<Command> timers) {
    super(PersistenceId.ofUniqueId(persistenceId(settings.identity(), settings.hasOwnIds())));
    this.settings = settings;
    this.listener = listener;
    this.context = context;
    this.sender = new FormationSender(context.getSystem(), settings, context.getSelf());
    this.discovery =
        new MemberDiscovery(
            settings, listener, phase, sleep, sender, timers, GroupLogs.of(context.getSystem()));
    this.conflicts = new GroupConflicts(settings, listener, phase, discovery);
    this.mayRun = mayRun;
    this.timers = timers;
    this.facts = settings.facts();
    commandHandler = buildCommandHandler();
  }

  /**
   * @param mayRun whether the member of this group may run now; if not, the actor is told later to
   *     decide again
   */
  static Behavior<Command> create(
      Settings settings,
      FormationListener listener,
      MemberSleep sleep,
      Predicate<Proposal> mayRun) {
    return Behaviors.setup(
        context ->
            OwnRecoveryPermit.around(
                context,
                WaitForRoom.around(
                    settings.journalPlugin(),
                    Behaviors.withTimers(
                        timers ->
                            new FormationActor(
                                settings, listener, sleep, mayRun, context, timers)))));
  }

  /**
   * Returns the persistence id of a member's formation events.
   *
   * @param hasOwnIds as in {@link Settings}
   */
  public static String persistenceId(Identity identity, boolean hasOwnIds) {
    return "pekko-raft|"
        + identity.cluster()
        + "|"
        + identity.group()
        + "|"
        + identity.node()
        + (hasOwnIds ? JournalSettings.suffix(identity.incarnation()) : "")
        + FORMATION;
  }

  /** Whether the id has the form that {@link #persistenceId} produces. */
  public static boolean isPersistenceId(String id) {
    return id.startsWith("pekko-raft|") && id.endsWith(FORMATION);
  }

  /**
   * Given the persistence id of a log, returns its formation's ids with and without the
   * incarnation.
   */
  public static List<String> persistenceIdsBeside(String log) {
    return List.of(log + FORMATION, log.replaceFirst("#.*", "") + FORMATION);
  }

  @Override
  public FormationState emptyState() {
    return FormationState.INITIAL;
  }

  @Override
  public String journalPluginId() {
    return settings.journalPlugin();
  }

  @Override
  public String snapshotPluginId() {
    return "pekko.persistence.no-snapshot-store"; // there are at most three events
  }

  @Override
  public EventHandler<FormationState, FormationEvent> eventHandler() {
    return FormationState::apply;
  }

  @Override
  public CommandHandler<Command, FormationEvent, FormationState> commandHandler() {
    return commandHandler;
  }

  private CommandHandler<Command, FormationEvent, FormationState> buildCommandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Statement.class, this::onStatement)
        .onCommand(Internal.class, this::onInternal)
        .onCommand(Permission.class, this::onPermission)
        .onCommand(TakeNoPart.class, this::onTakeNoPart)
        .onCommand(MembersRequest.class, withoutEvent(discovery::onMembersRequest))
        .onCommand(MembersReply.class, this::onMembersReply)
        .onCommand(MembersChanged.class, this::onMembersChanged)
        .onCommand(Committed.class, this::onCommitted)
        .onCommand(ReplyFromOtherAddress.class, this::onReplyFromOtherAddress)
        .onCommand(LeaderChanged.class, withoutEvent(discovery::onLeaderChanged))
        .onCommand(JoinAnswer.class, this::onJoinAnswer)
        .onCommand(Answer.class, withoutEvent((state, answer) -> discovery.onAnswer(answer)))
        .onCommand(OtherGroupSeen.class, withoutEvent(discovery::onOtherGroupSeen))
        .onCommand(EventsLost.class, this::onEventsLost)
        .build();
  }

  /** A handler that stores nothing. */
  private <C> BiFunction<FormationState, C, Effect<FormationEvent, FormationState>> withoutEvent(
      BiConsumer<FormationState, C> handler) {
    return (state, command) -> {
      handler.accept(state, command);
      return Effect().none();
    };
  }

  @Override
  public SignalHandler<FormationState> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.class, (state, signal) -> begin())
        .onSignal(RecoveryFailed.class, (state, failed) -> onRecoveryFailed(failed.getFailure()))
        .onSignal(PostStop.class, (state, signal) -> onStop())
        .build();
  }

  private void begin() {
    watchJournal();
    context.getSelf().tell(Internal.DECIDE);
  }

  /**
   * Watches for damage to the stored events. No more events are written once the group is formed,
   * so the damage would otherwise go unnoticed until the next restart. The group would then lose a
   * voter without warning.
   */
  private void watchJournal() {
    ActorRef<Command> self = context.getSelf();
    endWatch =
        WalStores.watch(
            Adapter.toClassic(context.getSystem()),
            Persistence.get(context.getSystem())
                .journalConfigFor(journalPluginId(), ConfigFactory.empty()),
            persistenceId().id(),
            cause -> self.tell(new EventsLost(cause)));
  }

  private Effect<FormationEvent, FormationState> onEventsLost(EventsLost lost) {
    if (!phase.isRefused() && Readmission.isNeededAfter(lost.cause())) {
      phase.refuse();
      end();
      listener.lost(settings.identity(), "NEEDS_READMISSION: " + lost.cause().getMessage());
    }
    return Effect().none();
  }

  private void onStop() {
    endWatch.run();
    fail("stopped accepting writes");
  }

  /** May be called several times for the same failure. */
  private void onRecoveryFailed(Throwable failure) {
    if (phase.isDeciding() && Readmission.isNeededAfter(failure)) {
      phase.decide();
      Throwable first = failure;
      for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
        first = cause;
      }
      listener.lost(settings.identity(), "NEEDS_READMISSION: " + first.getMessage());
    } else {
      fail("cannot be read: " + failure);
    }
  }

  private void fail(String what) {
    if (phase.isDeciding()) {
      phase.decide();
      listener.failed("the journal of the group's formation " + what);
    }
  }

  private Effect<FormationEvent, FormationState> onStatement(
      FormationState state, Statement statement) {
    if (conflicts.isReplaced(state, statement.sender(), statement.state().proposal())) {
      return Effect().none();
    }
    NodeId from = statement.sender().node();
    MemberList founders = founders(state);
    boolean listed = founders.address(from) != null;
    if (listed
        && settings.hasNamedFounders()
        && settings.book().address(from) == null
        && statement.sender().sameGroup(settings.identity())) {
      settings.book().put(from, statement.address());
    }
    if (listed
        || heard.containsKey(from)
        || heard.size() < founders.entries().size() + MAX_UNLISTED) {
      heard.put(from, statement);
    }
    facts = facts.with(Fact.WAS_TOLD, statement.tellsOfGroup(settings.identity()));
    boolean mayAnswer = state.step() != FormationState.Step.NEW || isForming(state);
    if (statement.question() && !phase.isLeftBehind() && mayAnswer) {
      sender.answer(statement, founders, state);
      if (state.step().isFormed()) {
        discovery.onLateFounder(statement.sender());
      }
    }
    return phase.isDeciding() ? decide(state) : Effect().none();
  }

  private Effect<FormationEvent, FormationState> onInternal(
      FormationState state, Internal command) {
    return switch (command) {
      case ASK -> {
        if (isForming(state)) {
          sender.askFounders(founders(state), state);
        } else {
          discovery.onRoundDue(state);
        }
        yield Effect().none();
      }
      case ANSWERS_DUE -> phase.isDeciding() ? onAnswersDue(state) : Effect().none();
      case WOKEN -> {
        discovery.onWoken(state);
        yield Effect().none();
      }
      case DECIDE -> phase.isDeciding() ? decide(state) : Effect().none();
      case RECORD_STARTED ->
          state.step() == FormationState.Step.FORMED
              ? Effect().persist(new Started())
              : Effect().none();
      case REMOVED -> state.step().isJoining() ? Effect().persist(new Joined()) : Effect().none();
    };
  }

  // --- how the member starts

  private Start rule(FormationState state) {
    return StartRule.decide(facts.with(state, settings.identity()));
  }

  private boolean isForming(FormationState state) {
    return phase.isDeciding() && rule(state) == Start.FORM;
  }

  private Effect<FormationEvent, FormationState> decide(FormationState state) {
    Start now = rule(state);
    if (now != start) {
      enter(now, state);
    }
    return switch (now) {
      case FORM -> form(state);
      case JOIN, RETURN, WAIT_FOR_PERMISSION, WAIT_FOR_ANSWERS -> lookForGroup();
      case BEGIN, RESUME -> run(state, now == Start.BEGIN);
      case REFUSE_LOST_JOURNAL ->
          refuse(
              new Refuse(
                  "NEEDS_READMISSION: this node has been a running member, but the journal in its"
                      + " data directory is empty. It cannot take part without its log, because"
                      + " confirmed writes could be lost.",
                  true));
      case REFUSE_FOREIGN_JOURNAL ->
          refuse(
              new Refuse(
                  "its journal belongs to another data directory than its IDENTITY file: %s does not admit %s with the incarnation %x. Put back the files that belong together."
                      .formatted(
                          Objects.requireNonNull(state.proposal()).group(),
                          settings.identity().node(),
                          settings.identity().incarnation())));
    };
  }

  private void enter(Start next, FormationState state) {
    if (start == null && next.canForm()) {
      awaitAnswers();
    } else if (start != null && next == Start.FORM) {
      sender.tellAll(founders(state), state, true); // the others may be waiting for this node alone
    }
    start = next;
    waitingFor = List.of();
    listener.starts(next);
  }

  private void awaitAnswers() {
    timers.startSingleTimer(Internal.ANSWERS_DUE, settings.askAgainAfter());
  }

  /**
   * A founder waits two rounds for reports of an existing group, and longer if a newly connected
   * process has not had a full round to answer.
   */
  private Effect<FormationEvent, FormationState> onAnswersDue(FormationState state) {
    if (sender.haveAllHadTimeToAnswer()) {
      facts = facts.with(Fact.HAS_ASKED, true);
      return decide(state);
    }
    sender.beginTimeToAnswer();
    awaitAnswers();
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> onPermission(
      FormationState state, Permission permission) {
    if (!phase.isDeciding() || !permission.isFor(settings.identity())) {
      return Effect().none();
    }
    permitted = MemberList.of(permission.founders());
    settings.book().putUnknown(permission.founders());
    facts = facts.with(Fact.IS_PERMITTED, true);
    return decide(state);
  }

  /**
   * Returns the founders. A permission is lost in a restart, but the stored promise names them too.
   */
  private MemberList founders(FormationState state) {
    if (permitted != null) {
      return permitted;
    }
    Proposal promised = state.step() == FormationState.Step.PROMISED ? state.proposal() : null;
    return promised != null && facts.has(Fact.JOINS)
        ? MemberList.of(promised.configuration())
        : settings.list();
  }

  private BootstrapDecider decider(MemberList founders) {
    return new BootstrapDecider(settings.identity(), founders, settings.drawnIncarnation());
  }

  private Effect<FormationEvent, FormationState> form(FormationState state) {
    discovery.keepAsking();
    Decision decision = decider(founders(state)).decide(state, heard);
    if (decision instanceof Promise promise) {
      return persistAndAnnounce(new Promised(promise.proposal()));
    }
    if (decision instanceof Form form) {
      conflicts.formsOwnGroup();
      return persistAndAnnounce(new Formed(form.proposal()));
    }
    if (decision instanceof Refuse refuse) {
      return refuse(refuse);
    }
    if (decision instanceof KeepProbing probing && !probing.waitingFor().equals(waitingFor)) {
      waitingFor = probing.waitingFor();
      listener.waitingFor(waitingFor);
    }
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> run(FormationState state, boolean mayFound) {
    Proposal group = Objects.requireNonNull(state.proposal());
    if (mayRun.test(group)) {
      end();
      if (state.step().isJoining()) {
        discovery.startAsking();
        listener.isJoining();
      }
      listener.formed(group, mayFound);
    }
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> refuse(Refuse refuse) {
    end();
    if (refuse.hasLost()) {
      listener.lost(settings.identity(), refuse.reason());
    } else {
      listener.refused(refuse.reason());
    }
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> onTakeNoPart(
      FormationState state, TakeNoPart command) {
    if (phase.isDeciding()) {
      end();
      listener.refused(command.reason());
    } else if (state.step().isJoining() && !discovery.isAdmitted() && !phase.isRefused()) {
      phase.refuse();
      listener.joinAnswered(command.reason(), true);
    }
    return Effect().none();
  }

  private void end() {
    phase.decide();
    discovery.stopAsking();
    timers.cancel(Internal.ANSWERS_DUE);
  }

  /** Persists an event, and only then announces the new state to the other founders. */
  private Effect<FormationEvent, FormationState> persistAndAnnounce(FormationEvent event) {
    return Effect()
        .persist(event)
        .thenRun(
            (FormationState state) -> {
              LOG.debug("{}", event);
              sender.tellAll(founders(state), state, false);
              context.getSelf().tell(Internal.DECIDE);
            });
  }

  // --- joining a group that exists

  private Effect<FormationEvent, FormationState> lookForGroup() {
    discovery.keepAsking();
    if (waitingFor.isEmpty()) {
      waitingFor = List.of("no member of it has answered");
      listener.lookingForGroup(waitingFor);
    }
    return Effect().none();
  }

  /** Handles a reply from an unexpected address: its sender has moved, or is not known here yet. */
  private Effect<FormationEvent, FormationState> onReplyFromOtherAddress(
      FormationState state, ReplyFromOtherAddress said) {
    MembersReply reply = said.reply();
    if (conflicts.isReplaced(state, reply.teller(), reply.proposal())) {
      return Effect().none(); // a recovered member may run at another address
    }
    boolean isOwnGroup = reply.proposal().equals(state.proposal());
    // A founder that restarts before its admission knows its group, but none of the addresses.
    boolean needsAddress =
        isOwnGroup
            ? settings.book().address(reply.teller().node()) == null
                && (state.step().isJoining() || conflicts.claimsLoneNode(reply))
            : isLookingForGroup(state) && conflicts.claimsThisProcess(reply);
    if (needsAddress) {
      settings.book().put(reply.teller().node(), said.process());
      return onMembersReply(state, reply);
    } else if (isOwnGroup) {
      discovery.onReplyFrom(state, reply.teller(), said.process());
    } else {
      conflicts.noteOtherGroup(state, reply);
    }
    return Effect().none();
  }

  private boolean isLookingForGroup(FormationState state) {
    return phase.isDeciding()
        && state.step() == FormationState.Step.NEW
        && !facts.has(Fact.HAS_RUN);
  }

  private Effect<FormationEvent, FormationState> onMembersReply(
      FormationState state, MembersReply reply) {
    if (conflicts.isReplaced(state, reply.teller(), reply.proposal())) {
      return Effect().none();
    }
    if (isLookingForGroup(state)) {
      if (settings.former().isReplacedGroup(reply.proposal())) {
        return Effect().none(); // the sender does not know yet that its group was replaced
      }
      if (reply.teller().sameGroup(settings.identity()) && !facts.has(Fact.WAS_TOLD)) {
        facts = facts.with(Fact.WAS_TOLD, true);
        enter(rule(state), state);
      }
      Decision decision = decider(settings.list()).join(reply, facts, settings.autopilot());
      if (decision instanceof Join join) {
        discovery.learnAddresses(reply);
        return persistAndAnnounce(new Joins(join.proposal(), join.as()));
      }
      if (decision instanceof Refuse refuse) {
        return refuse(refuse);
      }
      if (decision instanceof KeepProbing probing && !probing.waitingFor().equals(waitingFor)) {
        waitingFor = probing.waitingFor();
        listener.lookingForGroup(waitingFor);
      }
    } else if (reply.proposal().equals(state.proposal())) {
      discovery.onReply(state, reply);
      conflicts.checkReadmission(state, reply);
    } else {
      conflicts.noteOtherGroup(state, reply);
    }
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> onJoinAnswer(
      FormationState state, JoinAnswer answer) {
    if (state.step().isJoining()
        && answer.teller().sameGroup(settings.identity())
        && answer.incarnation() == settings.identity().incarnation()) {
      if (answer.isFinal()) {
        phase.refuse();
      }
      listener.joinAnswered(answer.answer(), answer.isFinal());
    }
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> onMembersChanged(
      FormationState state, MembersChanged now) {
    Identity self = settings.identity();
    discovery.onMembersChanged(state, now.members());
    boolean isThere =
        !now.members().isJoint() && now.members().has(self.node(), self.incarnation());
    boolean votes = isThere && now.members().isVoter(self.node());
    boolean learns =
        state.step() == FormationState.Step.LEARNS || now.members().onlyLearns(self.node());
    if (votes || (isThere && learns)) {
      listener.isMember();
    }
    // The promotion is final, because the joint configuration before this one is committed.
    return votes && state.step().isJoining() ? Effect().persist(new Joined()) : Effect().none();
  }

  /**
   * A learner or a standby has joined once its admission is committed. If it went on asking to
   * join, it would be admitted again after a removal.
   */
  private Effect<FormationEvent, FormationState> onCommitted(FormationState state, Committed now) {
    Identity self = settings.identity();
    boolean standsBy = AutopilotRule.standsBy(settings.autopilot(), now.members(), self.node());
    boolean staysLearner =
        state.step() == FormationState.Step.LEARNS
            || now.members().onlyLearns(self.node())
            || (standsBy && state.step() == FormationState.Step.JOINS);
    if (state.step().isJoining()
        && staysLearner
        && now.members().has(self.node(), self.incarnation())) {
      listener.isMember();
      return Effect().persist(new Joined());
    }
    return Effect().none();
  }
}
