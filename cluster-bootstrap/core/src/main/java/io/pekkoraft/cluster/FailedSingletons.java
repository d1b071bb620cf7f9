package io.pekkoraft.cluster;

import io.pekkoraft.observe.GroupNames;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;

/**
 * The singletons that this process holds although an exception has stopped their instances. They
 * show in {@code raft health} and in the meters. They do not affect readiness, because the process
 * still serves everything else. Thread-safe.
 */
@InternalApi
public final class FailedSingletons implements Extension {
  /** The beginning of every non-empty result of {@link #describe}. */
  private static final String PROBLEM = "an exception has stopped the singleton";

  private static final ExtensionId<FailedSingletons> ID =
      new ExtensionId<>() {
        @Override
        public FailedSingletons createExtension(ActorSystem<?> system) {
          return new FailedSingletons();
        }
      };

  private final Set<String> names = new ConcurrentSkipListSet<>();
  private final CompletableFuture<Done> used = new CompletableFuture<>();

  private FailedSingletons() {}

  public static FailedSingletons of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Records that this process uses singletons. */
  public void markUsed() {
    used.complete(Done.done());
  }

  /** Runs the action as soon as this process uses singletons. */
  void whenUsed(Runnable action) {
    var unused = used.thenRun(action);
  }

  public void add(String name) {
    names.add(name);
  }

  public void remove(String name) {
    names.remove(name);
  }

  public int count() {
    return names.size();
  }

  /**
   * Whether a node's obstacle comes from {@link #describe}. The released message in which a node
   * reports its condition has only a text for the obstacle, so the text must keep its beginning.
   */
  public static boolean isCauseOf(String obstacle) {
    return obstacle.startsWith(PROBLEM);
  }

  /** Names the singletons and the remedy. Returns an empty string if there are none. */
  String describe() {
    List<String> failed = names.stream().map(name -> "'" + name + "'").toList();
    return failed.isEmpty()
        ? ""
        : "%s%s %s. The node's log has the stack trace. Restart the node, and supervise the behavior (docs/singleton.md)"
            .formatted(PROBLEM, failed.size() == 1 ? "" : "s", GroupNames.brief(failed));
  }
}
