package io.pekkoraft.cluster.formation;

import io.pekkoraft.host.Host;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.transport.AddressBook;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * How this process forms its group, finds it again, and tells others of it. What is said before
 * {@link #start} is heard after it.
 */
@InternalApi
public final class Formation {

  /** What the actor is told. */
  sealed interface Command
      permits FormationMessage,
          Internal,
          Permission,
          TakeNoPart,
          MembersAre,
          Committed,
          SaidElsewhere,
          Hears,
          Answer,
          HeardOther,
          EventsLost,
          Restart {}

  enum Internal implements Command {
    /** Time to ask again. */
    ASK,
    /** Those who were asked for the group have had time to answer. */
    ANSWERS_DUE,
    /** Something changed. */
    DECIDE,
    /** The node's own log is founded. */
    RECORD_STARTED,
    /** The node is no member any more. */
    REMOVED,
    /** The node's member has woken; see {@link MemberSleep}. */
    WOKEN
  }

  /** The node must not take part, for a reason that the rules of formation do not know. */
  record TakeNoPart(String reason) implements Command {}

  /** The members by the node's own log. */
  record MembersAre(Configuration members) implements Command {}

  /** These members are committed. */
  record Committed(Configuration members) implements Command {}

  /** A reply has come from a process that is not where its teller is known to be. */
  record SaidElsewhere(String process, MembersReply reply) implements Command {}

  record Hears(@Nullable NodeId leader, long term) implements Command {}

  /** A member speaks of another group, perhaps the one whose place this one took. */
  record HeardOther(NodeId member, GroupIdentity group) implements Command {}

  /** To be told to a newcomer. */
  record Answer(Member newcomer, String text, boolean isFinal) implements Command {}

  /** The shared log was damaged, and events of the formation may be lost. */
  record EventsLost(RuntimeException cause) implements Command {}

  /** The node is another member from now on; for {@link FormationSupervisor}. */
  record Restart(Settings settings) implements Command {}

  /**
   * What it needs to know.
   *
   * @param identity who this node is
   * @param address where this node's actor system is
   * @param list the configured list, with this node
   * @param book where the others are
   * @param drawnIncarnation random; see {@link BootstrapDecider}
   * @param facts what is known before the formation's journal is read
   * @param journalPlugin configuration path of the journal, the same as the node's
   * @param askAgainAfter pause between two rounds of asking
   * @param hasOwnIds true if the persistence id contains the incarnation, because an earlier member
   *     of this name has used the journal
   * @param hasNamedFounders true if the list comes from the application, so that the book may lack
   *     the address of a founder
   * @param takesTurns false if the group never waits for the other groups of the process
   * @param autopilot decides whether a node that joins is to vote
   * @param former those that were removed, as far as this process has seen
   */
  public record Settings(
      Identity identity,
      String address,
      MemberList list,
      AddressBook book,
      long drawnIncarnation,
      StartFacts facts,
      String journalPlugin,
      Duration askAgainAfter,
      boolean hasOwnIds,
      boolean hasNamedFounders,
      boolean takesTurns,
      AutopilotSettings autopilot,
      FormerMembers former) {}

  private final CompletableFuture<ActorRef<Command>> actor = new CompletableFuture<>();

  private final MemberSleep sleep = new MemberSleep(() -> tell(Internal.WOKEN));

  private volatile boolean stopped;

  private void tell(Command command) {
    if (!stopped) {
      var unused = actor.thenAccept(formation -> formation.tell(command));
    }
  }

  /** To be called once; the actor is under {@code /system}, where the other nodes look for it. */
  public void start(ActorSystem<?> system, Settings settings, FormationListener listener) {
    actor.complete(
        Transport.of(system)
            .start(
                FormationSupervisor.create(settings, listener, sleep),
                FormationSender.actorName(settings.identity().group()),
                Props.empty(),
                FormationMessage.class,
                speaker(settings)));
  }

  /**
   * Ends the actor: this node neither asks nor answers about the group any more.
   *
   * @return completed when another formation of the group can be started
   */
  public CompletionStage<Done> stop(ActorSystem<?> system) {
    stopped = true;
    return actor.thenCompose(Host.of(system)::stopActor);
  }

  private Transport.Speaker<FormationMessage> speaker(Settings settings) {
    return new Transport.Speaker<>() {
      @Override
      public @Nullable String of(FormationMessage message) {
        return FormationSender.speaker(message, settings);
      }

      @Override
      public void saidBy(String process, FormationMessage message) {
        if (message instanceof MembersReply reply) {
          tell(new SaidElsewhere(process, reply));
        }
      }
    };
  }

  /**
   * This node was told that it has lost what it had stored, and has set aside what is left: it is
   * another member from now on.
   */
  public void restart(Settings settings) {
    tell(new Restart(settings));
  }

  /**
   * Permits the founders to form the group. This member ignores that unless it is one of them, with
   * its present data directory.
   */
  public void permit(Configuration founders) {
    tell(new Permission(founders));
  }

  /** The node's log is founded: from now on an empty one is refused as lost. */
  public void recordStarted() {
    tell(Internal.RECORD_STARTED);
  }

  /** This node must not take part; the listener is told so unless it is a member already. */
  public void takeNoPart(String reason) {
    tell(new TakeNoPart(reason));
  }

  /** The members by the node's own log have changed. */
  public void membersAre(Configuration members) {
    tell(new MembersAre(members));
  }

  /** These members are committed. */
  public void committed(Configuration members) {
    tell(new Committed(members));
  }

  /**
   * The node hears another leader, or begins to look for one: that may be a member that has come
   * while this one heard nobody, and has to be found.
   *
   * @param leader null while it hears none
   */
  public void hears(@Nullable NodeId leader, long term) {
    tell(new Hears(leader, term));
  }

  /** The node's member has fallen asleep. These members can come or go without waking it. */
  public void fellAsleep(List<NodeId> absent) {
    sleep.fellAsleep(absent);
  }

  /** The node's member has woken, or has stopped in its sleep. */
  public void wakes() {
    sleep.wakes();
  }

  /**
   * A member speaks of another group of this name. If this one took the place of that, it is told
   * so: while it has a leader it does not ask.
   */
  public void heardOther(NodeId member, GroupIdentity group) {
    tell(new HeardOther(member, group));
  }

  /** The node was a member, and is none any more: it does not ask to join again. */
  public void removed() {
    tell(Internal.REMOVED);
  }

  /** Tells a newcomer why it does not vote yet. */
  public void answer(Member newcomer, String text, boolean isFinal) {
    tell(new Answer(newcomer, text, isFinal));
  }
}
