package io.pekkoraft.downing.actor;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * Lets Pekko's {@code ClusterSingletonProxy} find a singleton that has lost its lease and started
 * again on the same node. By itself, the proxy searches only when the oldest member changes, and it
 * buffers messages until that happens.
 */
public final class ProxyMailbox implements MailboxType {
  private static final Duration SEARCH_EVERY = Duration.ofMillis(200);

  /** Called by Pekko. */
  public ProxyMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new SearchingQueue(system.get(), owner.get());
  }

  private static final class SearchingQueue implements MessageQueue {
    private final Queue<Envelope> messages = new ConcurrentLinkedQueue<>();
    private final ActorSystem system;
    private final ActorRef proxy;
    private volatile @Nullable ActorRef singleton;
    private volatile @Nullable Cancellable search;

    SearchingQueue(ActorSystem system, ActorRef proxy) {
      this.system = system;
      this.proxy = proxy;
    }

    @Override
    public @Nullable Envelope dequeue() {
      Envelope next = messages.poll();
      if (next != null) {
        observe(next.message());
      }
      return next;
    }

    private void observe(Object message) {
      ActorRef known = singleton;
      if (message instanceof ActorIdentity identity && identity.ref().isDefined()) {
        follow(identity.ref().get());
      } else if (message instanceof ClusterEvent.MemberRemoved removed
          && known != null
          && known.path().address().equals(removed.member().address())) {
        follow(null);
      } else if (message instanceof Terminated ended
          && ended.actor().equals(known)
          && search == null) {
        search =
            system
                .scheduler()
                .scheduleWithFixedDelay(
                    SEARCH_EVERY,
                    SEARCH_EVERY,
                    () ->
                        system
                            .actorSelection(ended.actor().path())
                            .tell(new Identify("again"), proxy),
                    system.dispatcher());
      }
    }

    private void follow(@Nullable ActorRef found) {
      singleton = found;
      Cancellable running = search;
      if (running != null) {
        running.cancel();
        search = null;
      }
    }

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      messages.add(envelope);
    }

    @Override
    public boolean hasMessages() {
      return !messages.isEmpty();
    }

    @Override
    public int numberOfMessages() {
      return messages.size();
    }

    @Override
    public void cleanUp(ActorRef actor, MessageQueue deadLetters) {
      follow(null);
      for (Envelope left = messages.poll(); left != null; left = messages.poll()) {
        deadLetters.enqueue(actor, left);
      }
    }
  }
}
