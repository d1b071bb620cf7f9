package io.pekkoraft.singleton;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.session.Session;
import io.pekkoraft.session.Session.Acquired;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Obtains fencing tokens from the coordination group, by acquiring a lease under a new name and
 * releasing it at once. One request is pending at a time, and its token goes to all callers that
 * asked before the request was sent. So a caller's token is greater than all tokens that existed
 * when it asked. Because callers share requests, a process holds only one or two of these leases at
 * a time. The class is thread-safe.
 */
final class TokenSource implements Extension {
  /** The request timeout, and also the time after which the lease expires if this process dies. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final ExtensionId<TokenSource> ID =
      new ExtensionId<>() {
        @Override
        public TokenSource createExtension(ActorSystem<?> system) {
          return new TokenSource(PekkoRaft.get(system).session());
        }
      };

  private final Session session;
  private final List<Consumer<Acquired>> waiting = new ArrayList<>();
  private boolean isDrawing;
  private long draws;

  private TokenSource(Session session) {
    this.session = session;
  }

  static TokenSource of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** The receiver is called once, and must neither block nor throw. */
  synchronized void ask(Consumer<Acquired> receiver) {
    waiting.add(receiver);
    if (!isDrawing) {
      draw();
    }
  }

  private synchronized void draw() {
    List<Consumer<Acquired>> receivers = List.copyOf(waiting);
    waiting.clear();
    isDrawing = !receivers.isEmpty();
    if (!isDrawing) {
      return;
    }
    String name = "fencing-token/" + session.id().life() + "/" + draws++;
    session
        .acquire(name, "", TIMEOUT, TIMEOUT, lost -> {})
        .thenAccept(answer -> {
          session.release(name, "", TIMEOUT);
          receivers.forEach(receiver -> receiver.accept(answer));
          draw();
        });
  }
}
