package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.Formation.Settings;
import io.pekkoraft.cluster.formation.MemberList.Entry;
import io.pekkoraft.host.Host;
import io.pekkoraft.host.Pacer;
import io.pekkoraft.host.Pacers;
import io.pekkoraft.transport.Transport;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Sends messages to the {@link FormationActor}s of other nodes. */
final class FormationSender {
  private final ActorSystem<?> system;
  private final Settings settings;
  private final Pacer.Turn turnToEnter;
  private final Pacer.Turn turnToCheck;
  private boolean hasAsked;

  /** The connected processes outside the address book that have been asked for the group. */
  private Set<String> askedStrangers = Set.of();

  /** Those that had been asked at the last {@link #beginTimeToAnswer}; null before the first. */
  private @Nullable Set<String> awaitedStrangers;

  FormationSender(ActorSystem<?> system, Settings settings, ActorRef<Formation.Command> self) {
    this.system = system;
    Pacers pacers = Host.of(system).pacers();
    Runnable askAgain = () -> self.tell(Formation.Internal.ASK);
    this.turnToEnter = pacers.questions().newTurn(askAgain);
    this.turnToCheck = pacers.checks().newTurn(askAgain);
    this.settings = settings;
  }

  static String actorName(String group) {
    return "raft-formation-" + group;
  }

  /**
   * Whether a round of questions may be sent now. If not, the actor is told to ask again when its
   * turn has come. The first round is a part of the group's start, which has had its turn.
   *
   * @param enters true if this node is forming or joining the group
   */
  boolean takeTurn(boolean enters) {
    boolean isFirst = !hasAsked;
    hasAsked = true;
    return isFirst || !settings.takesTurns() || (enters ? turnToEnter : turnToCheck).take();
  }

  void tell(String address, FormationMessage message) {
    Transport.of(system).recipient(address, actorName(settings.identity().group())).tell(message);
  }

  /** Says to all founders how far this node is. */
  void tellAll(MemberList founders, FormationState state, boolean question) {
    for (Entry entry : founders.entries()) {
      String address = settings.book().address(entry.id());
      if (address != null && !entry.id().equals(settings.identity().node())) {
        tell(address, statement(founders, state, question));
      }
    }
  }

  /** A round of questions while the group is being formed. */
  void askFounders(MemberList founders, FormationState state) {
    if (takeTurn(true)) {
      tellAll(founders, state, true);
      if (state.step() == FormationState.Step.NEW) {
        // Nodes that do not know this process do not hear its statements.
        askForMembers(state);
      }
    }
  }

  void answer(Statement question, MemberList founders, FormationState state) {
    if (!question.sender().node().equals(settings.identity().node())) {
      tell(question.address(), statement(founders, state, false));
    }
  }

  private Statement statement(MemberList founders, FormationState state, boolean question) {
    return new Statement(settings.identity(), settings.address(), founders, state, question);
  }

  /** Who does not know the group yet only asks which it is: it may be none that admits it. */
  void askForMembers(FormationState state) {
    askForMembers(state, settings.book().addresses().values());
    if (state.step() == FormationState.Step.NEW || state.step().isJoining()) {
      askStrangers();
    }
  }

  /**
   * Asks the connected processes that the address book lacks. The members of a group connect to
   * this process whether or not its settings list them. But they could belong to another cluster,
   * so the question never asks for an admission.
   */
  private void askStrangers() {
    askedStrangers = strangers();
    askForMembers(FormationState.INITIAL, askedStrangers);
  }

  /** Makes sure that all processes which are connected now have been asked. */
  void beginTimeToAnswer() {
    if (!askedStrangers.containsAll(strangers())) {
      askStrangers();
    }
    awaitedStrangers = askedStrangers;
  }

  /** Whether no process has connected since the last {@link #beginTimeToAnswer}. */
  boolean haveAllHadTimeToAnswer() {
    return awaitedStrangers != null && awaitedStrangers.containsAll(strangers());
  }

  private Set<String> strangers() {
    Set<String> strangers = new TreeSet<>(Transport.of(system).connected());
    settings.book().addresses().values().forEach(strangers::remove);
    return strangers;
  }

  void askForMembers(FormationState state, Collection<String> addresses) {
    Entry self = settings.list().entry(settings.identity().node());
    MembersRequest request =
        new MembersRequest(
            settings.identity(),
            settings.address(),
            state.step().isJoining(),
            state.step() == FormationState.Step.LEARNS,
            state.step() == FormationState.Step.RETURNS,
            self != null && self.witness());
    for (String address : new TreeSet<>(addresses)) {
      if (!address.equals(settings.address())) {
        tell(address, request);
      }
    }
  }

  /**
   * From where a message may come: a member speaks from where it is listed; who is not is told why
   * it is no member.
   */
  static @Nullable String speaker(FormationMessage message, Settings settings) {
    if (message instanceof MembersRequest request) {
      return request.address(); // a newcomer may have the name of a member that was elsewhere
    }
    if (message instanceof MembersReply reply) {
      return settings.book().address(reply.teller().node());
    }
    if (message instanceof JoinAnswer answer) {
      return settings.book().address(answer.teller().node());
    }
    return message instanceof Statement statement ? speaker(statement, settings) : null;
  }

  private static String speaker(Statement statement, Settings settings) {
    String listed = settings.book().address(statement.sender().node());
    return listed == null ? statement.address() : listed;
  }
}
