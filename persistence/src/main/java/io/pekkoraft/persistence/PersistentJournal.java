package io.pekkoraft.persistence;

import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.SnapshotDescriptor;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefFactory;
import org.apache.pekko.actor.Props;

/**
 * A {@link Journal} on Pekko Persistence, with whatever journal and snapshot-store plug-in is
 * configured. Its actor is a child of the member's actor.
 */
public final class PersistentJournal implements Journal {
  /**
   * Stashing needs a deque mailbox, which Pekko cannot infer from the class in our {@link Props}.
   */
  private static final String MAILBOX = "pekko.actor.mailbox.unbounded-deque-based";

  private final ActorRef actor;

  /**
   * @param actor an actor created from {@link #props}
   */
  public PersistentJournal(ActorRef actor) {
    this.actor = actor;
  }

  /**
   * Returns the props of the journal's actor, which starts recovery immediately.
   *
   * @param listener called from the journal's actor
   */
  public static Props props(JournalSettings settings, Listener listener) {
    return Props.create(AbstractActor.class, () -> create(settings, listener)).withMailbox(MAILBOX);
  }

  private static AbstractActor create(JournalSettings settings, Listener listener) {
    try {
      return JournalActor.create(settings, listener);
    } catch (RuntimeException e) {
      // Rethrowing would make a typed parent restart this child endlessly.
      listener.failed(e);
      return new NotOpened();
    }
  }

  /**
   * Opens the journal as a child of {@code parent}.
   *
   * @param parent context of a classic actor, or of a typed one through {@code Adapter.toClassic}
   * @param name the name of the child actor
   * @param dispatcher the dispatcher of the child. The child never blocks. Prefer the member's
   *     dispatcher, so that writes do not queue behind the application's actors
   * @param listener called from the journal's actor
   */
  public static PersistentJournal open(
      ActorRefFactory parent,
      String name,
      String dispatcher,
      JournalSettings settings,
      Listener listener) {
    return new PersistentJournal(
        parent.actorOf(props(settings, listener).withDispatcher(dispatcher), name));
  }

  /**
   * Returns the journal's actor. The caller should watch it, because the listener is not notified
   * when the actor stops.
   */
  public ActorRef actor() {
    return actor;
  }

  @Override
  public void write(long ticket, LogBatch batch) {
    actor.tell(new JournalActor.Write(ticket, batch), ActorRef.noSender());
  }

  @Override
  public void compact(SnapshotDescriptor snapshot, long firstIndex, KeptLog kept) {
    actor.tell(new JournalActor.Compact(snapshot, firstIndex, kept), ActorRef.noSender());
  }

  @Override
  public void read(long firstIndex, long maxBytes) {
    actor.tell(new JournalActor.Read(firstIndex, maxBytes), ActorRef.noSender());
  }

  /** Replaces the journal's actor if a plug-in cannot be loaded, and stops immediately. */
  private static final class NotOpened extends AbstractActor {
    @Override
    public void preStart() {
      getContext().stop(getSelf());
    }

    @Override
    public Receive createReceive() {
      return AbstractActor.emptyBehavior();
    }
  }
}
