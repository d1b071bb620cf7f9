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
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The handle of a member's formation actor, which forms or finds the group and answers other nodes'
 * questions about it. Calls made before {@link #start} are delivered once the actor runs.
 */
@InternalApi
public final class Formation {

  /** The messages of the formation actor. */
  sealed interface Command
      permits FormationMessage,
          Internal,
          Permission,
          TakeNoPart,
          MembersChanged,
          Committed,
          ReplyFromOtherAddress,
          LeaderChanged,
          Answer,
          OtherGroupSeen,
          EventsLost,
          Restart {}

  enum Internal implements Command {
    /** The next round of requests is due. */
    ASK,
    /** The other nodes have had time to answer whether the group already exists. */
    ANSWERS_DUE,
    /** {@link StartRule} has to be evaluated again. */
    DECIDE,
    /** The member's log has been initialized. */
    RECORD_STARTED,
    /** The member was removed from the group. */
    REMOVED,
    /** The node's member has woken; see {@link MemberSleep}. */
    WOKEN
  }

  /** The node must not form or join the group, for a reason that was found outside this actor. */
  record TakeNoPart(String reason) implements Command {}

  /** The latest configuration in the member's own log. */
  record MembersChanged(Configuration members) implements Command {}

  /** The given configuration has been committed in the member's log. */
  record Committed(Configuration members) implements Command {}

  /** A reply has arrived from an address other than its sender's known address. */
  record ReplyFromOtherAddress(String process, MembersReply reply) implements Command {}

  record LeaderChanged(@Nullable NodeId leader, long term) implements Command {}

  /**
   * A message has arrived from a member of another group with the same name. This group may have
   * replaced that group in a recovery or a restore.
   */
  record OtherGroupSeen(NodeId member, GroupIdentity group) implements Command {}

  /** An answer to send to a node that wants to join. */
  record Answer(Member newcomer, String text, boolean isFinal) implements Command {}

  /** The process's write-ahead log was damaged, and events of the formation may be lost. */
  record EventsLost(RuntimeException cause) implements Command {}

  /** Tells {@link FormationSupervisor} to restart the formation for a replacement member. */
  record Restart(Settings settings) implements Command {}

  /**
   * The settings of the formation actor.
   *
   * @param identity the identity of this member
   * @param address the Artery address of this node
   * @param list the configured members, including this node
   * @param book the addresses of the other nodes
   * @param drawnIncarnation a random number that becomes the group's incarnation if this node
   *     proposes the group
   * @param facts the inputs of {@link StartRule} that are known before the actor's stored events
   *     are replayed
   * @param journalPlugin the configuration path of the plugin that stores the actor's events and
   *     the member's log
   * @param askAgainAfter the interval between two rounds of requests
   * @param hasOwnIds true if the persistence id contains the incarnation, because an earlier member
   *     with the same node id has used the journal plugin
   * @param hasNamedFounders true if the application has named the founders in its code. The address
   *     book may then lack some of them
   * @param takesTurns true if the group's start and its requests must wait in a queue with those of
   *     the process's other groups
   * @param autopilot decides whether a joining node becomes a voter
   * @param former the removed members that this process knows of
   * @param mayTell whether messages may be sent to the process at an address now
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
      FormerMembers former,
      Predicate<String> mayTell) {}

  private final CompletableFuture<ActorRef<Command>> actor = new CompletableFuture<>();

  private final MemberSleep sleep = new MemberSleep(() -> tell(Internal.WOKEN));

  private volatile boolean stopped;

  private void tell(Command command) {
    if (!stopped) {
      var unused = actor.thenAccept(formation -> formation.tell(command));
    }
  }

  /** Starts the actor under {@code /system}, where the other nodes look for it. Call this once. */
  public void start(ActorSystem<?> system, Settings settings, FormationListener listener) {
    actor.complete(
        Transport.of(system)
            .start(
                FormationSupervisor.create(settings, listener, sleep),
                FormationSender.actorName(settings.identity().group()),
                Props.empty(),
                FormationMessage.class,
                senderResolver(settings)));
  }

  /**
   * Stops the actor, so that this node no longer sends or answers requests about the group. If it
   * has not been started, it must not be started afterwards.
   *
   * @return a stage that completes when a new formation actor can be started for the group
   */
  public CompletionStage<Done> stop(ActorSystem<?> system) {
    stopped = true;
    return actor.isDone()
        ? actor.thenCompose(Host.of(system)::stopActor)
        : CompletableFuture.completedFuture(Done.done());
  }

  private Transport.SenderResolver<FormationMessage> senderResolver(Settings settings) {
    return new Transport.SenderResolver<>() {
      @Override
      public @Nullable String of(FormationMessage message) {
        return FormationSender.speaker(message, settings);
      }

      @Override
      public void onWrongProcess(String process, FormationMessage message) {
        if (message instanceof MembersReply reply) {
          tell(new ReplyFromOtherAddress(process, reply));
        }
      }
    };
  }

  /**
   * Restarts the formation with a new member identity, after the node has lost data and has set
   * aside the remaining files.
   */
  public void restart(Settings settings) {
    tell(new Restart(settings));
  }

  /**
   * Permits the founders to form the group. The call is ignored unless {@code founders} contains
   * this member's id and current incarnation.
   */
  public void permit(Configuration founders) {
    tell(new Permission(founders));
  }

  /** Call this when {@link FormationListener#mayHaveLost} or {@code mayBeTemporary} has changed. */
  public void reconsider() {
    tell(Internal.DECIDE);
  }

  /** Records that the log was initialized. From now on, an empty log means data loss. */
  public void recordStarted() {
    tell(Internal.RECORD_STARTED);
  }

  /** Keeps this node from forming or joining the group. An admitted member is not affected. */
  public void takeNoPart(String reason) {
    tell(new TakeNoPart(reason));
  }

  /** Reports a new configuration in the member's own log. */
  public void membersAre(Configuration members) {
    tell(new MembersChanged(members));
  }

  /** Reports a committed configuration. */
  public void committed(Configuration members) {
    tell(new Committed(members));
  }

  /**
   * Reports a new leader, or the loss of the leader. The leader may have joined while this member
   * was cut off. In that case the actor has to find the leader's address.
   *
   * @param leader null if no leader is known
   */
  public void hears(@Nullable NodeId leader, long term) {
    tell(new LeaderChanged(leader, term));
  }

  /**
   * Reports that the member is asleep, because its idle group has stopped its heartbeats. {@code
   * absent} lists the members that were unreachable at that time. They can start or stop without
   * waking this member.
   */
  public void fellAsleep(List<NodeId> absent) {
    sleep.fellAsleep(absent);
  }

  /** Reports that the member has woken, or was stopped while asleep. */
  public void wakes() {
    sleep.wakes();
  }

  /**
   * Reports a message from a member of another group with the same name. If this group has replaced
   * the sender's group, the sender is told so. The sender would not find out by itself, because a
   * member that has a leader does not ask other nodes about its group.
   */
  public void heardOther(NodeId member, GroupIdentity group) {
    tell(new OtherGroupSeen(member, group));
  }

  /** Reports that the member was removed, so that it does not ask to join again. */
  public void removed() {
    tell(Internal.REMOVED);
  }

  /** Tells a newcomer why it does not vote yet. */
  public void answer(Member newcomer, String text, boolean isFinal) {
    tell(new Answer(newcomer, text, isFinal));
  }
}
