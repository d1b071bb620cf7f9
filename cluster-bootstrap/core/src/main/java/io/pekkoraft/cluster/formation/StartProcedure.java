package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.Decision.Form;
import io.pekkoraft.cluster.formation.Decision.Join;
import io.pekkoraft.cluster.formation.Decision.KeepProbing;
import io.pekkoraft.cluster.formation.Decision.Promise;
import io.pekkoraft.cluster.formation.Decision.Refuse;
import io.pekkoraft.cluster.formation.Formation.Command;
import io.pekkoraft.cluster.formation.Formation.Internal;
import io.pekkoraft.cluster.formation.Formation.ReplyFromOtherAddress;
import io.pekkoraft.cluster.formation.Formation.Settings;
import io.pekkoraft.cluster.formation.FormationEvent.Formed;
import io.pekkoraft.cluster.formation.FormationEvent.Joins;
import io.pekkoraft.cluster.formation.FormationEvent.Promised;
import io.pekkoraft.cluster.formation.StartFacts.Fact;
import io.pekkoraft.log.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Starts a member as {@link StartRule} decides, and forms or finds its group as {@link
 * BootstrapDecider} decides. Runs in the {@link FormationActor}, which stores each returned event
 * and then calls {@link #announce}.
 */
final class StartProcedure {
  /**
   * The number of unlisted nodes whose {@link Statement} is kept. Their statements are only needed
   * for the status message.
   */
  private static final int MAX_UNLISTED = 16;

  private final Settings settings;
  private final FormationListener listener;
  private final FormationPhase phase;
  private final MemberDiscovery discovery;
  private final GroupConflicts conflicts;
  private final FormationSender sender;
  private final TimerScheduler<Command> timers;
  private final Predicate<Proposal> mayRun;
  private final Map<NodeId, Statement> heard = new HashMap<>();

  /** The other founders that are forming the group together with this member. */
  private final Set<NodeId> forming = new HashSet<>();

  private List<String> waitingFor = List.of();

  /** The input of {@link StartRule}. Facts are added as messages arrive. */
  private StartFacts facts;

  /** The latest decision of {@link StartRule}; null before the first. */
  private @Nullable Start start;

  /**
   * The founders named in the latest {@link Permission} to form the group; null if there is none.
   */
  private @Nullable MemberList permitted;

  StartProcedure(
      Settings settings,
      FormationListener listener,
      FormationPhase phase,
      MemberDiscovery discovery,
      GroupConflicts conflicts,
      FormationSender sender,
      TimerScheduler<Command> timers,
      Predicate<Proposal> mayRun) {
    this.settings = settings;
    this.listener = listener;
    this.phase = phase;
    this.discovery = discovery;
    this.conflicts = conflicts;
    this.sender = sender;
    this.timers = timers;
    this.mayRun = mayRun;
    this.facts = settings.facts();
  }

  Optional<FormationEvent> onStatement(FormationState state, Statement statement) {
    if (conflicts.isReplaced(state, statement.sender(), statement.state().proposal())) {
      return Optional.empty();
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
    if (listed
        && statement.list().agreesWith(founders)
        && statement.vouchesFor(settings.identity())) {
      forming.add(from);
    }
    boolean mayAnswer = state.step() != FormationState.Step.NEW || isForming(state);
    if (statement.question() && !phase.isLeftBehind() && mayAnswer) {
      sender.answer(statement, founders, state);
      if (state.step().isFormed()) {
        discovery.onLateFounder(statement.sender());
      }
    }
    return phase.isDeciding() ? decide(state) : Optional.empty();
  }

  void onRoundDue(FormationState state) {
    if (isForming(state)) {
      sender.askFounders(founders(state), state);
    } else {
      discovery.onRoundDue(state);
    }
  }

  /** Tells the other founders of a state that has been stored. */
  void announce(FormationState state) {
    sender.tellAll(founders(state), state, false);
  }

  private Start rule(FormationState state) {
    int needed = listener.mayBeTemporary() ? founders(state).entries().size() / 2 + 1 : 1;
    return StartRule.decide(
        facts
            .with(state, settings.identity())
            .with(Fact.MAY_HAVE_LOST, listener.mayHaveLost())
            .with(Fact.IS_VOUCHED_FOR, forming.size() >= needed));
  }

  private boolean isForming(FormationState state) {
    return phase.isDeciding() && rule(state) == Start.FORM;
  }

  Optional<FormationEvent> decide(FormationState state) {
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
                  "its journal belongs to another data directory, and does not match its IDENTITY file: %s does not admit %s with the incarnation %x. Put back the files that belong together."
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
      sender.tellAll(founders(state), state, true); // the others may be waiting only for this node
    }
    start = next;
    waitingFor = List.of();
    listener.starts(next);
  }

  private void awaitAnswers() {
    timers.startSingleTimer(Internal.ANSWERS_DUE, settings.askAgainAfter());
  }

  /**
   * Called after each round of requests while a founder waits to hear whether the group already
   * exists. The founder waits for two rounds, or longer if a newly connected process has not had a
   * full round to answer.
   */
  Optional<FormationEvent> onAnswersDue(FormationState state) {
    if (sender.haveAllHadTimeToAnswer()) {
      facts = facts.with(Fact.HAS_ASKED, true);
      return decide(state);
    }
    sender.beginTimeToAnswer();
    awaitAnswers();
    return Optional.empty();
  }

  Optional<FormationEvent> onPermission(FormationState state, Permission permission) {
    if (!phase.isDeciding() || !permission.isFor(settings.identity())) {
      return Optional.empty();
    }
    permitted = MemberList.of(permission.founders());
    settings.book().putUnknown(permission.founders());
    facts = facts.with(Fact.IS_PERMITTED, true);
    return decide(state);
  }

  /**
   * Returns the founders, as named by the {@link Permission} or else by the settings. A permission
   * is lost in a restart, so the founders are then taken from the stored promise to form the group.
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

  private Optional<FormationEvent> form(FormationState state) {
    discovery.keepAsking();
    Decision decision = decider(founders(state)).decide(state, heard);
    if (decision instanceof Promise promise) {
      return Optional.of(new Promised(promise.proposal()));
    }
    if (decision instanceof Form form) {
      conflicts.formsOwnGroup();
      return Optional.of(new Formed(form.proposal()));
    }
    if (decision instanceof Refuse refuse) {
      return refuse(refuse);
    }
    if (decision instanceof KeepProbing probing && !probing.waitingFor().equals(waitingFor)) {
      waitingFor = probing.waitingFor();
      listener.waitingFor(waitingFor);
    }
    return Optional.empty();
  }

  private Optional<FormationEvent> run(FormationState state, boolean mayFound) {
    Proposal group = Objects.requireNonNull(state.proposal());
    if (mayRun.test(group)) {
      end();
      if (state.step().isJoining()) {
        discovery.startAsking();
        listener.isJoining();
      }
      listener.formed(group, mayFound);
    }
    return Optional.empty();
  }

  private Optional<FormationEvent> refuse(Refuse refuse) {
    end();
    if (refuse.hasLost()) {
      listener.lost(settings.identity(), refuse.reason());
    } else {
      listener.refused(refuse.reason());
    }
    return Optional.empty();
  }

  void end() {
    phase.decide();
    discovery.stopAsking();
    timers.cancel(Internal.ANSWERS_DUE);
  }

  // --- finding a group that exists

  private Optional<FormationEvent> lookForGroup() {
    discovery.keepAsking();
    if (waitingFor.isEmpty()) {
      waitingFor = List.of("no member of it has answered");
      listener.lookingForGroup(waitingFor);
    }
    return Optional.empty();
  }

  /** Handles a reply from an unexpected address: its sender has moved, or is not known here yet. */
  Optional<FormationEvent> onReplyFromOtherAddress(
      FormationState state, ReplyFromOtherAddress said) {
    MembersReply reply = said.reply();
    if (conflicts.isReplaced(state, reply.teller(), reply.proposal())) {
      return Optional.empty(); // a recovered member may run at another address
    }
    boolean isOwnGroup = reply.proposal().equals(state.proposal());
    // If a founder is rejoining and restarts before it is admitted, it knows its group but not the
    // addresses of the other members.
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
    return Optional.empty();
  }

  private boolean isLookingForGroup(FormationState state) {
    return phase.isDeciding()
        && state.step() == FormationState.Step.NEW
        && !facts.has(Fact.HAS_RUN);
  }

  Optional<FormationEvent> onMembersReply(FormationState state, MembersReply reply) {
    if (conflicts.isReplaced(state, reply.teller(), reply.proposal())) {
      return Optional.empty();
    }
    if (isLookingForGroup(state)) {
      if (settings.former().isReplacedGroup(reply.proposal())) {
        return Optional.empty(); // the sender does not know yet that its group was replaced
      }
      if (reply.teller().sameGroup(settings.identity()) && !facts.has(Fact.WAS_TOLD)) {
        facts = facts.with(Fact.WAS_TOLD, true);
        enter(rule(state), state);
      }
      Decision decision = decider(settings.list()).join(reply, facts, settings.autopilot());
      if (decision instanceof Join join) {
        discovery.learnAddresses(reply);
        return Optional.of(new Joins(join.proposal(), join.as()));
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
    return Optional.empty();
  }
}
