package io.pekkoraft.downing.actor;

import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.FSM;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Finds out whether this node's singleton managers have handed their singletons over to another
 * Cluster.
 *
 * <p>When Pekko removes the oldest node, the next oldest sends a handover request to the removed
 * node's address. A new process at that address hands its singletons over, even if it has formed a
 * second Cluster. That process stays the oldest node of the second Cluster, but never runs a
 * singleton or shard coordinator again. A special mailbox for the managers cannot filter the
 * request out, because Pekko keeps only one deployment entry under {@code /singletonManager*}, and
 * the singletons need that entry.
 */
final class SingletonManagers {
  private static final Set<String> HANDED_OVER = Set.of("HandingOver", "End");

  private SingletonManagers() {}

  /**
   * Asks each singleton manager for its state. Only the first two levels below the guardians are
   * searched, which is enough to find Sharding's managers too.
   */
  static void askForStates(ActorSystem<?> system, ActorRef replyTo) {
    ActorRefProvider provider = ((ExtendedActorSystem) system.classicSystem()).provider();
    Stream.of(provider.systemGuardian(), provider.guardian())
        .flatMap(guardian -> LocalWork.namedChildren(guardian).stream())
        .flatMap(top -> Stream.concat(Stream.of(top), LocalWork.namedChildren(top).stream()))
        .filter(actor -> LocalWork.className(actor).equals(ChosenMailbox.MANAGER))
        .forEach(manager -> {
          manager.tell(new FSM.SubscribeTransitionCallBack(replyTo), replyTo);
          manager.tell(new FSM.UnsubscribeTransitionCallBack(replyTo), replyTo);
        });
  }

  /** Returns true if the message is the answer of a manager that has given its singleton up. */
  static boolean hasHandedOver(Object message) {
    return message instanceof FSM.CurrentState<?> answer
        && HANDED_OVER.contains(String.valueOf(answer.state()));
  }
}
