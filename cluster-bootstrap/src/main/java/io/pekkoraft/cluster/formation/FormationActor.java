package io.pekkoraft.cluster.formation;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.formation.Decision.AskMembers;
import io.pekkoraft.cluster.formation.Decision.Form;
import io.pekkoraft.cluster.formation.Decision.Join;
import io.pekkoraft.cluster.formation.Decision.KeepProbing;
import io.pekkoraft.cluster.formation.Decision.Promise;
import io.pekkoraft.cluster.formation.Decision.Refuse;
import io.pekkoraft.cluster.formation.Decision.Start;
import io.pekkoraft.cluster.formation.Formation.Answer;
import io.pekkoraft.cluster.formation.Formation.Command;
import io.pekkoraft.cluster.formation.Formation.Committed;
import io.pekkoraft.cluster.formation.Formation.EventsLost;
import io.pekkoraft.cluster.formation.Formation.HeardOther;
import io.pekkoraft.cluster.formation.Formation.Hears;
import io.pekkoraft.cluster.formation.Formation.Internal;
import io.pekkoraft.cluster.formation.Formation.MembersAre;
import io.pekkoraft.cluster.formation.Formation.SaidElsewhere;
import io.pekkoraft.cluster.formation.Formation.Settings;
import io.pekkoraft.cluster.formation.Formation.TakeNoPart;
import io.pekkoraft.cluster.formation.FormationEvent.Formed;
import io.pekkoraft.cluster.formation.FormationEvent.Joined;
import io.pekkoraft.cluster.formation.FormationEvent.Joins;
import io.pekkoraft.cluster.formation.FormationEvent.Promised;
import io.pekkoraft.cluster.formation.FormationEvent.Started;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.persistence.wal.WalStores;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
 * Carries out what {@link BootstrapDecider} decides: tells and asks the listed nodes over Artery,
 * and keeps each {@link FormationEvent} before anybody hears of it. Lives as long as the process,
 * because whoever is still forming the group asks it.
 */
@InternalApi
public final class FormationActor
    extends EventSourcedBehavior<Command, FormationEvent, FormationState> {

  private static final Logger LOG = LoggerFactory.getLogger(FormationActor.class);

  private static final String FORMATION = "|formation";

  /** Statements of nodes that are not listed: kept for the message only, so few are enough. */
  private static final int MAX_UNLISTED = 16;

  private final Settings settings;
  private final FormationListener listener;
  private final BootstrapDecider decider;
  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final Map<NodeId, Statement> heard = new HashMap<>();
  private final Askers askers;
  private final MemberAddresses addresses;
  private final LaterDirectory laterDirectory;
  private final FormationSender voice;
  private List<String> waitingFor = List.of();
  private @Nullable Configuration members;
  private @Nullable NodeId leader;
  private boolean done;
  private boolean isRefusedForGood;
  private boolean formedByThisProcess;
  private Runnable endWatch = () -> {};

  /** Its group is no more: nobody hears of that from this node, and looks for it. */
  private boolean isLeftBehind;

  /** The group was formed without this node: its present members say whether it is one. */
  private boolean mayHaveJoined;

  private FormationActor(
      Settings settings,
      FormationListener listener,
      ActorContext<Command> context,
      TimerScheduler<Command> timers) {
    super(PersistenceId.ofUniqueId(persistenceId(settings.identity(), settings.returns())));
    this.settings = settings;
    this.listener = listener;
    this.context = context;
    this.timers = timers;
    this.voice = new FormationSender(context.getSystem(), settings);
    this.askers = new Askers(settings.former());
    this.addresses =
        new MemberAddresses(settings.identity().node(), settings.list(), settings.book());
    this.laterDirectory = new LaterDirectory(settings.identity(), settings.address());
    decider =
        new BootstrapDecider(
            settings.identity(),
            settings.list(),
            settings.drawnIncarnation(),
            settings.wasStarted());
  }

  static Behavior<Command> create(Settings settings, FormationListener listener) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new FormationActor(settings, listener, context, timers)));
  }

  /**
   * Under which the node keeps how far it is.
   *
   * @param returns as in {@link Settings}
   */
  public static String persistenceId(Identity identity, boolean returns) {
    return "pekko-raft|"
        + identity.cluster()
        + "|"
        + identity.group()
        + "|"
        + identity.node()
        + (returns ? JournalSettings.suffix(identity.incarnation()) : "")
        + FORMATION;
  }

  /** Whether it is one that {@link #persistenceId} makes. */
  public static boolean isPersistenceId(String id) {
    return id.startsWith("pekko-raft|") && id.endsWith(FORMATION);
  }

  /** Those that the member with this log can have used: if it has come back, and if not. */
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
    return "pekko.persistence.no-snapshot-store"; // three events, ever
  }

  @Override
  public EventHandler<FormationState, FormationEvent> eventHandler() {
    return FormationState::apply;
  }

  @Override
  public CommandHandler<Command, FormationEvent, FormationState> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Statement.class, this::onStatement)
        .onCommand(Internal.class, this::onInternal)
        .onCommand(TakeNoPart.class, this::onTakeNoPart)
        .onCommand(MembersRequest.class, this::onMembersRequest)
        .onCommand(MembersReply.class, this::onMembersReply)
        .onCommand(MembersAre.class, this::onMembersAre)
        .onCommand(Committed.class, this::onCommitted)
        .onCommand(SaidElsewhere.class, this::onSaidElsewhere)
        .onCommand(Hears.class, this::onHears)
        .onCommand(JoinAnswer.class, this::onJoinAnswer)
        .onCommand(Answer.class, this::onAnswer)
        .onCommand(HeardOther.class, this::onHeardOther)
        .onCommand(EventsLost.class, this::onEventsLost)
        .build();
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
    if (settings.list().entries().size() > 1 || settings.joins() || settings.returns()) {
      startAsking();
    }
    context.getSelf().tell(Internal.DECIDE);
  }

  /**
   * A formed group writes no more events here. Without a watch their loss would show only at the
   * next start, and that restart would take a voter away when nobody expects it.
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
    if (!isRefusedForGood && Readmission.isNeededAfter(lost.cause())) {
      isRefusedForGood = true;
      end();
      listener.lost(settings.identity(), "NEEDS_READMISSION: " + lost.cause().getMessage());
    }
    return Effect().none();
  }

  private void onStop() {
    endWatch.run();
    fail("stopped accepting writes");
  }

  private void startAsking() {
    timers.startTimerWithFixedDelay(
        Internal.ASK, Internal.ASK, Duration.ZERO, settings.askAgainAfter());
  }

  /** Called for one failure more than once. */
  private void onRecoveryFailed(Throwable failure) {
    if (!done && Readmission.isNeededAfter(failure)) {
      done = true;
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
    if (!done) {
      done = true;
      listener.failed("the journal of the group's formation " + what);
    }
  }

  /**
   * Whether somebody is of the group that took the place of this node's after that had lost its
   * majority. This node has no part in it.
   */
  private boolean isReplaced(FormationState state, Identity teller, @Nullable Proposal told) {
    Proposal own = state.proposal();
    if (own == null || told == null || !own.isReplacedBy(told)) {
      return false;
    }
    if (!isRefusedForGood) {
      isRefusedForGood = true;
      isLeftBehind = true;
      end();
      listener.replaced(
          "the group '%s' was started anew without this member, from survivors or a backup, says"
                  .formatted(own.group().group())
              + " '%s': it is %s, and this member is of %s, which is no more. Stop this process,"
                  .formatted(teller.node(), told.group(), own.group())
              + " rename its data directory, and let it join with an empty one"
              + " (pekko-raft.node.join = true, PEKKO_RAFT_JOIN). But if this member's group was"
              + " started anew too, and is to stay, stop the other one, and start this process"
              + " again");
    }
    return true;
  }

  private Effect<FormationEvent, FormationState> onStatement(
      FormationState state, Statement statement) {
    if (isReplaced(state, statement.sender(), statement.state().proposal())) {
      return Effect().none();
    }
    NodeId sender = statement.sender().node();
    boolean listed = settings.list().address(sender) != null;
    if (listed
        || heard.containsKey(sender)
        || heard.size() < settings.list().entries().size() + MAX_UNLISTED) {
      heard.put(sender, statement);
    }
    if (statement.question() && !isLeftBehind && helpsToForm(state)) {
      voice.answer(statement, state);
      Configuration present = members;
      if (state.step().isFormed() && present != null) {
        askers.looksForGroup(statement.sender(), present);
      }
    }
    return done ? Effect().none() : decide(state);
  }

  private Effect<FormationEvent, FormationState> onInternal(
      FormationState state, Internal command) {
    return switch (command) {
      case ASK -> {
        if (!done && helpsToForm(state)) {
          voice.tellAll(state, true);
          if (state.step() == FormationState.Step.NEW) {
            voice.askForMembers(
                state); // those who do not know this process do not hear its statements
          }
        } else if (hasRounds(state)) {
          takeRound(state);
        } else {
          timers.cancel(Internal.ASK);
        }
        yield Effect().none();
      }
      case DECIDE -> done ? Effect().none() : decide(state);
      case RECORD_STARTED ->
          state.step() == FormationState.Step.FORMED
              ? Effect().persist(new Started())
              : Effect().none();
      case REMOVED -> state.step().isJoining() ? Effect().persist(new Joined()) : Effect().none();
    };
  }

  private Effect<FormationEvent, FormationState> decide(FormationState state) {
    if (!helpsToForm(state)) {
      return lookForGroup();
    }
    Decision decision = decider.decide(state, heard);
    if (decision instanceof Promise promise) {
      return keep(new Promised(promise.proposal()));
    }
    if (decision instanceof Form form) {
      formedByThisProcess = true;
      return keep(new Formed(form.proposal()));
    }
    if (decision instanceof Start start) {
      end();
      if (state.step().isJoining()) {
        startAsking();
        listener.isJoining();
      }
      listener.formed(start.proposal(), start.mayFound());
    } else if (decision instanceof Refuse refuse) {
      refuse(refuse);
    } else if (decision instanceof AskMembers ask) {
      mayHaveJoined = true;
      if (!ask.waitingFor().equals(waitingFor)) {
        waitingFor = ask.waitingFor();
        listener.lookingForGroup(waitingFor);
      }
    } else if (decision instanceof KeepProbing probing
        && !probing.waitingFor().equals(waitingFor)) {
      waitingFor = probing.waitingFor();
      listener.waitingFor(waitingFor);
    }
    return Effect().none();
  }

  private void refuse(Refuse refuse) {
    end();
    if (refuse.hasLost()) {
      listener.lost(settings.identity(), refuse.reason());
    } else {
      listener.refused(refuse.reason());
    }
  }

  private Effect<FormationEvent, FormationState> onTakeNoPart(
      FormationState state, TakeNoPart command) {
    if (!done) {
      end();
      listener.refused(command.reason());
    } else if (state.step().isJoining() && !isAdmitted() && !isRefusedForGood) {
      isRefusedForGood = true;
      listener.joinAnswered(command.reason(), true);
    }
    return Effect().none();
  }

  private boolean isAdmitted() {
    Identity self = settings.identity();
    return members != null && members.has(self.node(), self.incarnation());
  }

  private void end() {
    done = true;
    timers.cancel(Internal.ASK);
  }

  /** Nobody hears of a step before it is durable. */
  private Effect<FormationEvent, FormationState> keep(FormationEvent event) {
    return Effect()
        .persist(event)
        .thenRun(
            (FormationState state) -> {
              LOG.debug("{}", event);
              voice.tellAll(state, false);
              context.getSelf().tell(Internal.DECIDE);
            });
  }

  // --- joining a group that exists

  private boolean isToJoin(FormationState state) {
    return (settings.joins() || settings.returns())
        && !settings.wasStarted()
        && state.step() == FormationState.Step.NEW;
  }

  /** Whoever joins forms nothing, unless nobody knows of a group that this node could have lost. */
  private boolean helpsToForm(FormationState state) {
    return !isToJoin(state)
        || (settings.mayForm()
            && heard.values().stream()
                .noneMatch(
                    statement ->
                        statement.step().isFormed()
                            && statement.sender().sameGroup(settings.identity())));
  }

  private Effect<FormationEvent, FormationState> lookForGroup() {
    if (waitingFor.isEmpty()) {
      waitingFor = List.of("no member of it has answered");
      listener.lookingForGroup(waitingFor);
    }
    return Effect().none();
  }

  private boolean mustAsk(FormationState state) {
    NodeId heardLeader = leader;
    return !isRefusedForGood
        && (isToJoin(state)
            || state.step().isJoining()
            || heardLeader == null
            || (!heardLeader.equals(settings.identity().node())
                && settings.book().address(heardLeader) == null));
  }

  /** Whether there is something to ask or to tell again and again. */
  private boolean hasRounds(FormationState state) {
    return mustAsk(state)
        || (!isRefusedForGood
            && (addresses.hasDoubts() || neverStands() || soleFounder(state) != null));
  }

  private void keepRounds(FormationState state) {
    if (done && !timers.isTimerActive(Internal.ASK) && hasRounds(state)) {
      startAsking();
    }
  }

  private void takeRound(FormationState state) {
    if (mustAsk(state)) {
      voice.askForMembers(state);
    } else if (neverStands()) {
      voice.askForMembers(state, addressesOfMembers());
    }
    voice.askForMembers(state, addresses.nextRound());
    NodeId founder = soleFounder(state);
    String address = founder == null ? null : settings.book().address(founder);
    if (founder != null && address != null) {
      tellMembers(state, founder, address);
    }
  }

  /** A learner or a witness asks for no election, so nothing says when it has lost its leader. */
  private boolean neverStands() {
    NodeId self = settings.identity().node();
    return members != null && isAdmitted() && (!members.isVoter(self) || members.isWitness(self));
  }

  private List<String> addressesOfMembers() {
    return Stream.ofNullable(members)
        .flatMap(present -> present.members().stream())
        .flatMap(member -> Stream.ofNullable(settings.book().address(member.id())))
        .toList();
  }

  /**
   * The other member that formed the group alone; null if there is none. Its settings may list
   * nobody else, so it has nobody to ask when it loses its disk, and is told of the group unasked.
   */
  private @Nullable NodeId soleFounder(FormationState state) {
    Proposal proposal = state.proposal();
    if (proposal == null || members == null || proposal.configuration().members().size() > 1) {
      return null;
    }
    NodeId founder = proposal.configuration().members().get(0).id();
    boolean isOther = !founder.equals(settings.identity().node());
    return isOther && members.member(founder) != null && isAdmitted() ? founder : null;
  }

  private void tellMembers(FormationState state, NodeId to, String address) {
    Proposal proposal = state.proposal();
    Configuration present = members;
    if (proposal != null && present != null) {
      voice.tell(
          address,
          new MembersReply(settings.identity(), proposal, present, askers.isAwaited(to, present)));
    }
  }

  private Effect<FormationEvent, FormationState> onMembersRequest(
      FormationState state, MembersRequest request) {
    Identity self = settings.identity();
    Identity asker = request.asker();
    Configuration present = members;
    if (asker.sameGroup(self)) {
      addresses.heard(asker, request.address(), request.joins());
      keepRounds(state);
    }
    if (present != null && !isLeftBehind && isAdmitted() && asker.sameGroup(self)) {
      tellMembers(state, asker.node(), request.address());
      if (request.joins()) {
        askers.asksToJoin(request, present);
        listener.asksToJoin(
            new Member(asker.node(), asker.incarnation(), request.address(), request.witness()),
            request.learns(),
            request.returns());
      }
    }
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> onHeardOther(
      FormationState state, HeardOther other) {
    String address = settings.book().address(other.member());
    Proposal proposal = state.proposal();
    Configuration present = members;
    if (address != null
        && proposal != null
        && present != null
        && other.group().isReplacedBy(proposal.group())) {
      voice.tell(address, new MembersReply(settings.identity(), proposal, present, false));
    }
    return Effect().none();
  }

  /** It says where a member is, or it is for a founder that knows nobody: nothing else is heard. */
  private Effect<FormationEvent, FormationState> onSaidElsewhere(
      FormationState state, SaidElsewhere said) {
    MembersReply reply = said.reply();
    boolean isOwnGroup = reply.proposal().equals(state.proposal());
    // A founder that restarts before its admission knows its group, but none of the addresses.
    boolean needsAddress =
        isOwnGroup
            ? settings.book().address(reply.teller().node()) == null
            : isToJoin(state) && !done;
    if (needsAddress && claimsLoneNode(reply)) {
      settings.book().put(reply.teller().node(), said.process());
      return onMembersReply(state, reply);
    } else if (isOwnGroup) {
      addresses.heard(reply.teller(), said.process(), false);
      keepRounds(state);
    } else {
      noteOtherGroup(state, reply);
    }
    return Effect().none();
  }

  /** Whether this node lists only itself, and the teller has it as a member of its group. */
  private boolean claimsLoneNode(MembersReply reply) {
    return settings.list().entries().size() == 1
        && reply.teller().sameGroup(settings.identity())
        && reply.members().member(settings.identity().node()) != null;
  }

  private void noteOtherGroup(FormationState state, MembersReply reply) {
    Proposal own = state.proposal();
    Proposal other = reply.proposal();
    if (own != null
        && !state.step().isLater()
        && !isRefusedForGood
        && claimsLoneNode(reply)
        && !other.isReplacedBy(own)) {
      listener.memberOfOther(
          reply.teller().node(), other.group(), reply.members(), formedByThisProcess);
    }
  }

  private void onReplyOfOwnGroup(FormationState state, MembersReply reply) {
    addresses.logged(reply.teller().node(), reply.members());
    String address = settings.book().address(reply.teller().node());
    if (address != null) {
      addresses.heard(reply.teller(), address, false);
    }
    keepRounds(state);
    Configuration own = members;
    boolean wasAdmitted = own != null && !state.step().isJoining() && !isRefusedForGood;
    if (own != null && wasAdmitted && laterDirectory.isProvenBy(reply, own)) {
      isRefusedForGood = true;
      listener.lost(
          settings.identity(),
          "NEEDS_READMISSION: the group has readmitted '%s' with another data directory since this"
                  .formatted(settings.identity().node())
              + " one was last used, as happens when a volume is not mounted for one start.");
    }
  }

  private Effect<FormationEvent, FormationState> onMembersReply(
      FormationState state, MembersReply reply) {
    if (isReplaced(state, reply.teller(), reply.proposal())) {
      return Effect().none();
    }
    boolean isNew = state.step() == FormationState.Step.NEW && !done;
    boolean isKnown = reply.members().member(settings.identity().node()) != null;
    if (isNew && (isToJoin(state) || isKnown || mayHaveJoined)) {
      Decision decision =
          decider.join(reply, settings.joins(), settings.learner(), settings.returns());
      if (decision instanceof Join join) {
        addresses.logged(reply.teller().node(), reply.members());
        return keep(new Joins(join.proposal(), join.as()));
      }
      if (decision instanceof Refuse refuse) {
        refuse(refuse);
      } else if (decision instanceof KeepProbing probing
          && !probing.waitingFor().equals(waitingFor)) {
        waitingFor = probing.waitingFor();
        listener.lookingForGroup(waitingFor);
      }
    } else if (reply.proposal().equals(state.proposal())) {
      onReplyOfOwnGroup(state, reply);
    } else {
      noteOtherGroup(state, reply);
    }
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> onAnswer(FormationState state, Answer answer) {
    Member newcomer = answer.newcomer();
    voice.tell(
        newcomer.address(),
        new JoinAnswer(
            settings.identity(), newcomer.incarnation(), answer.text(), answer.isFinal()));
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> onJoinAnswer(
      FormationState state, JoinAnswer answer) {
    if (state.step().isJoining()
        && answer.teller().sameGroup(settings.identity())
        && answer.incarnation() == settings.identity().incarnation()) {
      isRefusedForGood |= answer.isFinal();
      listener.joinAnswered(answer.answer(), answer.isFinal());
    }
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> onMembersAre(
      FormationState state, MembersAre now) {
    Identity self = settings.identity();
    addresses.logged(self.node(), now.members());
    boolean isFirst = members == null;
    members = now.members();
    if (isFirst && settings.wasStarted()) {
      voice.askForMembers(state, addressesOfMembers()); // for LaterDirectory
    }
    if (addresses.hasDoubts() || neverStands() || soleFounder(state) != null) {
      keepRounds(state);
    }
    askers.membersAre(now.members());
    boolean isThere =
        !now.members().isJoint() && now.members().has(self.node(), self.incarnation());
    boolean votes = isThere && now.members().isVoter(self.node());
    boolean learns =
        state.step() == FormationState.Step.LEARNS || now.members().onlyLearns(self.node());
    if (votes || (isThere && learns)) {
      listener.isMember();
    }
    // Who votes in a configuration that is not joint does so for good: the joint one is committed.
    return votes && state.step().isJoining() ? Effect().persist(new Joined()) : Effect().none();
  }

  /**
   * A learner or a standby has joined once its admission is committed. If it went on asking to
   * join, it would be admitted again after a removal.
   */
  private Effect<FormationEvent, FormationState> onCommitted(FormationState state, Committed now) {
    Identity self = settings.identity();
    boolean staysLearner =
        state.step() == FormationState.Step.LEARNS
            || now.members().onlyLearns(self.node())
            || (now.standsBy() && state.step() == FormationState.Step.JOINS);
    if (state.step().isJoining()
        && staysLearner
        && now.members().has(self.node(), self.incarnation())) {
      listener.isMember();
      return Effect().persist(new Joined());
    }
    return Effect().none();
  }

  private Effect<FormationEvent, FormationState> onHears(FormationState state, Hears now) {
    leader = now.leader();
    if (leader != null) {
      addresses.forgetOtherLogs();
    }
    if (done && mustAsk(state)) {
      startAsking();
    }
    return Effect().none();
  }
}
