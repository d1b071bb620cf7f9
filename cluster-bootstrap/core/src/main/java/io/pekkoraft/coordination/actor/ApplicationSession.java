package io.pekkoraft.coordination.actor;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.client.MemberContact;
import io.pekkoraft.client.MemberLookup;
import io.pekkoraft.coordination.SessionId;
import io.pekkoraft.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Session} that the application gets. It runs the application's callbacks outside the
 * session's actor, because that actor must stay free to renew all leases and singletons of the
 * process.
 */
public final class ApplicationSession implements Session {
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationSession.class);

  private final ActorSystem<?> system;
  private final Session direct;
  private final MemberLookup members;
  private final Completions completions;
  private CompletionStage<?> lastCall = CompletableFuture.completedFuture(true);

  ApplicationSession(ActorSystem<?> system, Session direct, MemberLookup members) {
    this.members = members;
    this.system = system;
    this.direct = direct;
    this.completions = Completions.of(system);
  }

  /**
   * Returns the underlying session, which the library uses for its own callbacks. Those callbacks
   * never block, and must not be queued behind the application's callbacks.
   */
  public static Session direct(Session session) {
    return session instanceof ApplicationSession wrapped ? wrapped.direct : session;
  }

  /** Begins to watch which members of the coordination group this process reaches. */
  public MemberContact contactMembers() {
    return new MemberContact(system, members);
  }

  /** Runs a callback after all earlier ones, even if one of them ran out of memory. */
  private synchronized void call(Runnable callback) {
    lastCall =
        lastCall
            .thenRunAsync(callback, completions.executor())
            .exceptionally(thrown -> {
              LOG.error("a callback of the session threw", thrown);
              return null;
            });
  }

  @Override
  public SessionId id() {
    return direct.id();
  }

  @Override
  public boolean holds(String name, long token) {
    return direct.holds(name, token);
  }

  @Override
  public String reason() {
    return direct.reason();
  }

  @Override
  public void offer(String name, Offer offer) {
    direct.offer(name, new QueuedOffer(name, offer));
  }

  @Override
  public void withdraw(String name) {
    direct.withdraw(name);
  }

  @Override
  public void acting(String name, long token, String actorPath) {
    direct.acting(name, token, actorPath);
  }

  @Override
  public void released(String name, long token) {
    direct.released(name, token);
  }

  @Override
  public Runnable watch(String name, Consumer<Optional<Location>> watcher) {
    return direct.watch(name, location -> call(() -> watcher.accept(location)));
  }

  @Override
  public CompletionStage<Acquired> acquire(
      String name, String owner, Duration timeToLive, Duration timeout, Consumer<String> lost) {
    CompletableFuture<String> loss = new CompletableFuture<>();
    GrantAnswer<Acquired> answer =
        new GrantAnswer<>(
            system, direct.acquire(name, owner, timeToLive, timeout, loss::complete), timeToLive);
    var unused = loss.thenAccept(why -> answer.afterwards(any -> call(() -> lost.accept(why))));
    return answer.stage();
  }

  @Override
  public CompletionStage<Boolean> release(String name, String owner, Duration timeout) {
    return completions.handOver(direct.release(name, owner, timeout));
  }

  @Override
  public CompletionStage<Void> leave(Duration timeout) {
    return completions.handOver(direct.leave(timeout));
  }

  private final class QueuedOffer implements Offer {
    private final String name;
    private final Offer offer;

    QueuedOffer(String name, Offer offer) {
      this.name = name;
      this.offer = offer;
    }

    /**
     * Runs a callback of an offer to run a singleton. If the callback throws, this method withdraws
     * the offer and releases the singleton's name. This process would otherwise hold the name
     * without running the singleton.
     */
    private void callOrGiveBack(long token, Runnable callback) {
      call(() -> {
        boolean returned = false;
        try {
          callback.run();
          returned = true;
        } finally {
          if (!returned) {
            direct.withdraw(name);
            direct.released(name, token);
          }
        }
      });
    }

    @Override
    public void assigned(long token) {
      callOrGiveBack(token, () -> offer.assigned(token));
    }

    @Override
    public void handOver(long token) {
      callOrGiveBack(token, () -> offer.handOver(token));
    }

    @Override
    public void lost(long token) {
      call(() -> offer.lost(token));
    }

    @Override
    public void lapsed(long token) {
      call(() -> offer.lapsed(token));
    }

    @Override
    public void resumed(long token) {
      callOrGiveBack(token, () -> offer.resumed(token));
    }
  }
}
