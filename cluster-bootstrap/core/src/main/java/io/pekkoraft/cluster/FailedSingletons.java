package io.pekkoraft.cluster;

import io.pekkoraft.observe.GroupNames;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;

/**
 * The singletons that this process holds although an exception has stopped their instances, and
 * those of its singletons that work nowhere for another reason. They show in {@code raft health}
 * and in the meters. They do not affect readiness, because the process still serves everything
 * else. Thread-safe.
 */
@InternalApi
public final class FailedSingletons implements Extension {
  // Every non-empty result of describe() has one of these beginnings.
  private static final String PROBLEM = "an exception has stopped the singleton";
  private static final String NOWHERE = "no process works as the singleton";

  private static final ExtensionId<FailedSingletons> ID =
      new ExtensionId<>() {
        @Override
        public FailedSingletons createExtension(ActorSystem<?> system) {
          return new FailedSingletons();
        }
      };

  private final Set<String> names = new ConcurrentSkipListSet<>();
  private final Map<String, BooleanSupplier> watched = new ConcurrentSkipListMap<>();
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

  /**
   * @param worksNowhere is called on any thread, and must not block
   */
  public void watch(String name, BooleanSupplier worksNowhere) {
    watched.put(name, worksNowhere);
  }

  private List<String> nowhere() {
    return watched.entrySet().stream()
        .filter(one -> !names.contains(one.getKey()) && one.getValue().getAsBoolean())
        .map(Map.Entry::getKey)
        .toList();
  }

  public int count() {
    return names.size() + nowhere().size();
  }

  /**
   * Whether a node's obstacle comes from {@link #describe}. The released message in which a node
   * reports its condition has only a text for the obstacle, so the text must keep its beginning.
   */
  public static boolean isCauseOf(String obstacle) {
    return obstacle.startsWith(PROBLEM) || obstacle.startsWith(NOWHERE);
  }

  /** Names the singletons and the remedy. Returns an empty string if there are none. */
  String describe() {
    return Stream.of(
            sentence(
                PROBLEM,
                names,
                "The node's log has the stack trace. Restart the node, and supervise the behavior"),
            sentence(
                NOWHERE,
                nowhere(),
                "Start a process that may host it, or see in the last host's log why its instance"
                    + " has stopped, is blocked or keeps failing"))
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private static String sentence(String problem, Collection<String> singletons, String remedy) {
    List<String> quoted = singletons.stream().map(name -> "'" + name + "'").toList();
    return quoted.isEmpty()
        ? ""
        : "%s%s %s. %s (docs/singleton.md)"
            .formatted(problem, quoted.size() == 1 ? "" : "s", GroupNames.brief(quoted), remedy);
  }
}
