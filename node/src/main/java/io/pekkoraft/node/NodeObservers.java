package io.pekkoraft.node;

import io.pekkoraft.callback.Guarded;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.transport.AddressBook;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;

/**
 * A setup that registers a {@link NodeObserver} for the members in an actor system, in addition to
 * the normal logging. It is meant for metrics and tests; an application uses {@link
 * io.pekkoraft.api.RaftGroup#subscribe} instead. Observers are called on the members' thread and
 * must not block. Their exceptions are logged.
 *
 * <pre>{@code
 * NodeObserver observer = new NodeObserver() {
 *   public void alarm(String what) {
 *     System.err.println(what);
 *   }
 * };
 * ActorSystem.create(
 *     guardian,
 *     "shop",
 *     BootstrapSetup.create(config).and(new NodeObservers((identity, self) -> observer)));
 * }</pre>
 */
@InternalApi
public final class NodeObservers extends Setup {
  private final BiFunction<GroupIdentity, NodeId, NodeObserver> observers;

  /**
   * Creates the setup.
   *
   * @param observers returns an observer each time a member starts. It is called in the member's
   *     actor
   */
  public NodeObservers(BiFunction<GroupIdentity, NodeId, NodeObserver> observers) {
    this.observers = observers;
  }

  /**
   * Combines the given observer with those that are registered in the actor system.
   *
   * @param starter the observer that is supplied by the code that starts the member. This observer
   *     is notified first
   */
  public static NodeObserver of(
      ActorSystem<?> system, GroupIdentity group, NodeId self, NodeObserver starter) {
    NodeObserver all = starter;
    Optional<NodeObservers> others = system.settings().setup().get(NodeObservers.class);
    if (others.isPresent()) {
      all = new ObserverPair(all, guarded(others.get().observers, group, self));
    }
    return Added.ID.apply(system).join(all, group, self);
  }

  private static NodeObserver guarded(
      BiFunction<GroupIdentity, NodeId, NodeObserver> factory, GroupIdentity group, NodeId self) {
    return Guarded.of(NodeObserver.class, () -> factory.apply(group, self), new NodeObserver() {});
  }

  /**
   * Adds observers for all members that are started in {@code system} from now on. The members of
   * the replicated journal and the coordination group may start with the actor system, so they get
   * an observer even if they are already running.
   *
   * @param observers returns an observer each time a member starts. It is called in the member's
   *     actor, or by this method for a member that is already running
   */
  public static void add(
      ActorSystem<?> system, BiFunction<GroupIdentity, NodeId, NodeObserver> observers) {
    Added.ID.apply(system).add(observers);
  }

  /**
   * Marks a group that may start before the application can add an observer. For such a group,
   * {@link #add} also adds its observers to a member that is already running.
   */
  public static void startsEarly(ActorSystem<?> system, String group) {
    Added.ID.apply(system).startsEarly(group);
  }

  /** A running member that can get more observers. */
  private record Running(ObserverPair observers, GroupIdentity group, NodeId self) {}

  private static final class Added implements Extension {
    static final ExtensionId<Added> ID =
        new ExtensionId<>() {
          @Override
          public Added createExtension(ActorSystem<?> system) {
            return new Added();
          }
        };

    private final List<BiFunction<GroupIdentity, NodeId, NodeObserver>> all =
        new CopyOnWriteArrayList<>();
    private final Set<String> early = new HashSet<>();
    private final Map<String, Running> running = new TreeMap<>();

    synchronized void startsEarly(String group) {
      early.add(group);
    }

    synchronized NodeObserver join(NodeObserver first, GroupIdentity group, NodeId self) {
      NodeObserver joined = first;
      for (BiFunction<GroupIdentity, NodeId, NodeObserver> later : all) {
        joined = new ObserverPair(joined, guarded(later, group, self));
      }
      if (!early.contains(group.group())) {
        return joined;
      }
      ObserverPair open = new ObserverPair(joined, new NodeObserver() {});
      running.put(group.group(), new Running(open, group, self));
      return open;
    }

    synchronized void add(BiFunction<GroupIdentity, NodeId, NodeObserver> observers) {
      all.add(observers);
      for (Running member : running.values()) {
        member.observers().add(guarded(observers, member.group(), member.self()));
      }
    }
  }

  public static NodeObserver both(NodeObserver one, NodeObserver other) {
    return new ObserverPair(one, other);
  }

  /** Extends an observer so that it adds new members to the address book. */
  public static NodeObserver of(NodeObserver usual, AddressBook book) {
    return new ObserverPair(
        new NodeObserver() {
          @Override
          public void membersChanged(Configuration members) {
            book.putUnknown(members);
          }
        },
        usual);
  }
}
