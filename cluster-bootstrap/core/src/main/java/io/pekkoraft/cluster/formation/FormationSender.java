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

  /**
   * The strangers that have been asked about the group. A stranger is a process that is connected
   * to this process, but is not in the address book.
   */
  private Set<String> askedStrangers = Set.of();

  /**
   * The value of {@link #askedStrangers} at the last {@link #beginTimeToAnswer}; initially null.
   */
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
   * Whether this group may send a round of requests now. A {@link Pacer} makes the groups of a
   * process take turns. If this group has to wait, the pacer notifies the actor later. The first
   * round is always allowed, because the group has already waited for its turn to start.
   *
   * @param enters true if this node is forming or joining the group
   */
  boolean takeTurn(boolean enters) {
    boolean isFirst = !hasAsked;
    hasAsked = true;
    return isFirst || !settings.takesTurns() || (enters ? turnToEnter : turnToCheck).take();
  }

  void tell(String address, FormationMessage message) {
    if (settings.mayTell().test(address)) {
      Transport.of(system).recipient(address, actorName(settings.identity().group())).tell(message);
    }
  }

  /** Sends this node's {@link Statement} to all other founders. */
  void tellAll(MemberList founders, FormationState state, boolean question) {
    for (Entry entry : founders.entries()) {
      String address = settings.book().address(entry.id());
      if (address != null && !entry.id().equals(settings.identity().node())) {
        tell(address, statement(founders, state, question));
      }
    }
  }

  /** Sends one round of requests while the group is being formed. */
  void askFounders(MemberList founders, FormationState state) {
    if (takeTurn(true)) {
      tellAll(founders, state, true);
      if (state.step() == FormationState.Step.NEW) {
        // Statements go only to the listed founders, so other nodes need a separate request.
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

  /**
   * Asks the other nodes who the group's members are. The request also asks for admission, but only
   * once this node has found the group and decided that it may join.
   */
  void askForMembers(FormationState state) {
    askForMembers(state, settings.book().addresses().values());
    if (state.step() == FormationState.Step.NEW || state.step().isJoining()) {
      askStrangers();
    }
  }

  /**
   * Asks the connected processes that are not in the address book. They may be members of an
   * existing group, which connect to this process even if this process's settings do not list them.
   * But a connected process could also belong to another cluster, so this request never asks for
   * admission.
   */
  private void askStrangers() {
    askedStrangers = strangers();
    askForMembers(FormationState.INITIAL, askedStrangers);
  }

  /**
   * Asks the connected processes that have not been asked yet, and begins the wait for their
   * answers.
   */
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
   * Returns the address from which a message must come to be accepted. That is normally the
   * sender's entry in the address book. For an unknown node it is the sender address in the message
   * itself, so that this node can reply why the sender is not a member.
   */
  static @Nullable String speaker(FormationMessage message, Settings settings) {
    if (message instanceof MembersRequest request) {
      return request.address(); // a newcomer may reuse the id of a member at another address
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
