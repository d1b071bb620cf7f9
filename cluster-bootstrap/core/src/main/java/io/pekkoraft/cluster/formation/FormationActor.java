package io.pekkoraft.cluster.formation;

import com.typesafe.config.ConfigFactory;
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
import io.pekkoraft.cluster.formation.FormationEvent.Joined;
import io.pekkoraft.cluster.formation.FormationEvent.Started;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.persistence.wal.WalStores;
import java.util.List;
import java.util.Optional;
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
 * The actor that forms or joins a member's group. It stores each {@link FormationEvent} before any
 * other node hears of it. {@link StartProcedure} and {@link JoinProgress} produce the events, while
 * {@link MemberDiscovery} and {@link GroupConflicts} handle the tasks that produce no events. The
 * actor lives as long as the member, because other nodes may still be forming or joining the group.
 */
@InternalApi
public final class FormationActor
    extends EventSourcedBehavior<Command, FormationEvent, FormationState> {

  private static final Logger LOG = LoggerFactory.getLogger(FormationActor.class);

  private static final String FORMATION = "|formation";

  private final Settings settings;
  private final FormationListener listener;
  private final ActorContext<Command> context;
  private final MemberDiscovery discovery;
  private final StartProcedure start;
  private final JoinProgress joining;
  private final FormationPhase phase = new FormationPhase();
  private Runnable endWatch = () -> {};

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
    FormationSender sender = new FormationSender(context.getSystem(), settings, context.getSelf());
    this.discovery =
        new MemberDiscovery(
            settings, listener, phase, sleep, sender, timers, GroupLogs.of(context.getSystem()));
    GroupConflicts conflicts = new GroupConflicts(settings, listener, phase, discovery);
    this.start =
        new StartProcedure(settings, listener, phase, discovery, conflicts, sender, timers, mayRun);
    this.joining = new JoinProgress(settings, listener, phase, discovery);
  }

  /**
   * @param mayRun tests whether the local member of the given group may start now. If not, the
   *     actor later receives {@code DECIDE}, and repeats the test
   */
  static Behavior<Command> create(
      Settings settings,
      FormationListener listener,
      MemberSleep sleep,
      Predicate<Proposal> mayRun) {
    return Behaviors.setup(context ->
        OwnRecoveryPermit.around(
            context,
            WaitForRoom.around(
                settings.journalPlugin(),
                Behaviors.withTimers(timers ->
                    new FormationActor(settings, listener, sleep, mayRun, context, timers)))));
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
   * Given the persistence id of a member's log, returns the two ids that its formation events may
   * have: with and without the incarnation.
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
    return this::onCommand;
  }

  /** A builder of handlers would take some KiB of heap for each member. */
  private Effect<FormationEvent, FormationState> onCommand(FormationState state, Command command) {
    return switch (command) {
      case Statement statement -> persistAndAnnounce(start.onStatement(state, statement));
      case Internal internal -> onInternal(state, internal);
      case Permission permission -> persistAndAnnounce(start.onPermission(state, permission));
      case TakeNoPart order -> withoutEvent(() -> onTakeNoPart(state, order));
      case MembersRequest request -> withoutEvent(() -> discovery.onMembersRequest(state, request));
      case MembersReply reply -> persistAndAnnounce(start.onMembersReply(state, reply));
      case MembersChanged changed -> persist(joining.onMembersChanged(state, changed));
      case Committed committed -> persist(joining.onCommitted(state, committed));
      case ReplyFromOtherAddress reply ->
          persistAndAnnounce(start.onReplyFromOtherAddress(state, reply));
      case LeaderChanged changed -> withoutEvent(() -> discovery.onLeaderChanged(state, changed));
      case JoinAnswer answer -> withoutEvent(() -> joining.onJoinAnswer(state, answer));
      case Answer answer -> withoutEvent(() -> discovery.onAnswer(answer));
      case OtherGroupSeen seen -> withoutEvent(() -> discovery.onOtherGroupSeen(state, seen));
      case EventsLost lost -> onEventsLost(lost);
      case Formation.Restart forSupervisor -> Effect().unhandled();
    };
  }

  /** Stores the event, if there is one, without announcing it to the other founders. */
  private Effect<FormationEvent, FormationState> persist(Optional<FormationEvent> event) {
    return event.isPresent() ? Effect().persist(event.get()) : Effect().none();
  }

  private Effect<FormationEvent, FormationState> withoutEvent(Runnable handler) {
    handler.run();
    return Effect().none();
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
   * so the damage would otherwise go unnoticed until the next restart. This member could then not
   * start, and the group would lose a voter without warning.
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
      start.end();
      reportLoss(lost.cause(), lost.cause().getMessage());
    }
    return Effect().none();
  }

  private void reportLoss(Throwable failure, @Nullable String message) {
    if (Readmission.isUnreadable(failure)) {
      listener.unreadable(settings.identity(), String.valueOf(message));
    } else {
      listener.lost(settings.identity(), "NEEDS_READMISSION: " + message);
    }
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
      reportLoss(failure, first.getMessage());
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

  private Effect<FormationEvent, FormationState> onInternal(
      FormationState state, Internal command) {
    return switch (command) {
      case ASK -> {
        start.onRoundDue(state);
        yield Effect().none();
      }
      case ANSWERS_DUE ->
          phase.isDeciding() ? persistAndAnnounce(start.onAnswersDue(state)) : Effect().none();
      case WOKEN -> {
        discovery.onWoken(state);
        yield Effect().none();
      }
      case DECIDE -> phase.isDeciding() ? persistAndAnnounce(start.decide(state)) : Effect().none();
      case RECORD_STARTED ->
          state.step() == FormationState.Step.FORMED
              ? Effect().persist(new Started())
              : Effect().none();
      case REMOVED -> state.step().isJoining() ? Effect().persist(new Joined()) : Effect().none();
    };
  }

  private void onTakeNoPart(FormationState state, TakeNoPart command) {
    if (phase.isDeciding()) {
      start.end();
      listener.refused(command.reason());
    } else {
      joining.giveUp(state, command.reason());
    }
  }

  /** Persists an event, and only then announces the new state to the other founders. */
  private Effect<FormationEvent, FormationState> persistAndAnnounce(
      Optional<FormationEvent> decided) {
    if (decided.isEmpty()) {
      return Effect().none();
    }
    FormationEvent event = decided.get();
    return Effect()
        .persist(event)
        .thenRun((FormationState state) -> {
          LOG.debug("{}", event);
          start.announce(state);
          context.getSelf().tell(Internal.DECIDE);
        });
  }
}
