package io.pekkoraft.mailbox;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.dispatch.Mailbox;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Pauses or stops the children of an actor, and theirs. Pekko passes a suspension or a stop on to
 * the children only when their parent has finished its handler, and on a host that is cut off, that
 * handler may wait for a database for minutes. So each descendant is told directly.
 *
 * <p>Pekko counts suspensions, and a new child inherits the count of its parent. So each pair of
 * {@code suspend} and {@code resume} evens out, whatever fails or is spawned in between. The
 * mailboxes stay as the application has chosen them. One thread at a time may use an instance.
 */
public final class Descendants {
  private final ActorRef ancestor;
  private final Set<InternalActorRef> suspended = new LinkedHashSet<>();

  public Descendants(ActorRef ancestor) {
    this.ancestor = ancestor;
  }

  /**
   * Lets no descendant begin another message. Call this regularly during a pause, for the children
   * that a running handler still spawns, and to put off receive timeouts.
   */
  public void pause() {
    for (InternalActorRef actor : of(ancestor)) {
      putOffReceiveTimeout(actor);
      if (suspended.add(actor)) {
        actor.suspend();
      }
    }
  }

  @SuppressWarnings("NullAway") // To Pekko, null means that no failure has caused the suspension.
  public void resume() {
    suspended.forEach(actor -> actor.resume(null));
    suspended.clear();
  }

  /** Stops each descendant after its current message, whether it is paused or not. */
  public static void stop(ActorRef ancestor) {
    of(ancestor).forEach(InternalActorRef::stop);
  }

  /** Lists parents before their children. */
  private static List<InternalActorRef> of(ActorRef ancestor) {
    List<InternalActorRef> found = new ArrayList<>();
    addChildren(ancestor, found);
    for (int next = 0; next < found.size(); next++) {
      addChildren(found.get(next), found);
    }
    return found;
  }

  private static void addChildren(ActorRef parent, List<InternalActorRef> found) {
    if (parent instanceof ActorRefWithCell local) {
      CollectionConverters.asJavaCollection(local.children())
          .forEach(child -> found.add((InternalActorRef) child));
    }
  }

  /**
   * Starts the timer of a receive timeout again, because one that fires behind waiting messages can
   * make the actor fail; see {@link ReceiveTimeouts}. The timer is not thread-safe, so this method
   * reserves the mailbox as a dispatcher's thread does.
   */
  private static void putOffReceiveTimeout(ActorRef actor) {
    if (actor instanceof ActorRefWithCell local
        && local.underlying() instanceof ActorCell cell
        && cell.receiveTimeout().isFinite()) {
      Mailbox mailbox = cell.mailbox();
      if (mailbox.setAsScheduled()) {
        try {
          cell.checkReceiveTimeout(/* reschedule= */ true);
        } finally {
          mailbox.setAsIdle();
          cell.dispatcher().registerForExecution(mailbox, false, false);
        }
      }
    }
  }
}
