package io.pekkoraft.node;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.callback.Guarded;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.CommandTimes;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.role.SnapshotWay;
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.IdentityRule;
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
import org.jspecify.annotations.Nullable;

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
@StableApi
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
   * @param starter the observer of the code that starts the member, which is notified first
   */
  @InternalApi
  public static NodeObserver of(
      ActorSystem<?> system, GroupIdentity group, NodeId self, NodeObserver starter) {
    NodeObserver all = starter;
    Optional<NodeObservers> others = system.settings().setup().get(NodeObservers.class);
    if (others.isPresent()) {
      all = new Both(all, guarded(others.get().observers, group, self));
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
   * Marks a group that may start before the application can add an observer. {@link #add} then also
   * applies to its running member.
   */
  @InternalApi
  public static void startsEarly(ActorSystem<?> system, String group) {
    Added.ID.apply(system).startsEarly(group);
  }

  /** A running member that can get more observers. */
  private record Running(Both observers, GroupIdentity group, NodeId self) {}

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
        joined = new Both(joined, guarded(later, group, self));
      }
      if (!early.contains(group.group())) {
        return joined;
      }
      Both open = new Both(joined, new NodeObserver() {});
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

  @InternalApi
  public static NodeObserver both(NodeObserver one, NodeObserver other) {
    return new Both(one, other);
  }

  /** Extends an observer so that it adds new members to the address book. */
  @InternalApi
  public static NodeObserver of(NodeObserver usual, AddressBook book) {
    return new Both(
        new NodeObserver() {
          @Override
          public void membersChanged(Configuration members) {
            book.putUnknown(members);
          }
        },
        usual);
  }

  private static final class Both implements NodeObserver {
    private final NodeObserver one;
    private volatile NodeObserver other;

    Both(NodeObserver one, NodeObserver other) {
      this.one = one;
      this.other = other;
    }

    synchronized void add(NodeObserver later) {
      other = new Both(other, later);
    }

    @Override
    public void membersChanged(Configuration members) {
      one.membersChanged(members);
      other.membersChanged(members);
    }

    @Override
    public void membersCommitted(Configuration members) {
      one.membersCommitted(members);
      other.membersCommitted(members);
    }

    @Override
    public void removed() {
      one.removed();
      other.removed();
    }

    @Override
    public void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
      one.roleChanged(from, to, term, reason);
      other.roleChanged(from, to, term, reason);
    }

    @Override
    public void leaderKnown(NodeId leader, long term) {
      one.leaderKnown(leader, term);
      other.leaderKnown(leader, term);
    }

    @Override
    public void leading(@Nullable Leadership leadership) {
      one.leading(leadership);
      other.leading(leadership);
    }

    @Override
    public void voteDecided(NodeId candidate, boolean preVote, VoteVerdict verdict) {
      one.voteDecided(candidate, preVote, verdict);
      other.voteDecided(candidate, preVote, verdict);
    }

    @Override
    public void voteRefused(NodeId voter, boolean preVote, VoteVerdict verdict) {
      one.voteRefused(voter, preVote, verdict);
      other.voteRefused(voter, preVote, verdict);
    }

    @Override
    public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
      one.dropped(header, message, verdict);
      other.dropped(header, message, verdict);
    }

    @Override
    public void fetches(SnapshotDescriptor snapshot, NodeId from) {
      one.fetches(snapshot, from);
      other.fetches(snapshot, from);
    }

    @Override
    public void resumesFetch(SnapshotDescriptor snapshot, long storedBytes) {
      one.resumesFetch(snapshot, storedBytes);
      other.resumesFetch(snapshot, storedBytes);
    }

    @Override
    public void snapshotMoved(SnapshotWay way, long bytes, long nanos) {
      one.snapshotMoved(way, bytes, nanos);
      other.snapshotMoved(way, bytes, nanos);
    }

    @Override
    public void commandTimed(CommandTimes times) {
      one.commandTimed(times);
      other.commandTimed(times);
    }

    @Override
    public void commandAnswered(long nanos) {
      one.commandAnswered(nanos);
      other.commandAnswered(nanos);
    }

    @Override
    public void requestFailed(Outcome outcome) {
      one.requestFailed(outcome);
      other.requestFailed(outcome);
    }

    @Override
    public void alarm(String what) {
      one.alarm(what);
      other.alarm(what);
    }

    @Override
    public void autopilot(AutopilotRule.Decision decision) {
      one.autopilot(decision);
      other.autopilot(decision);
    }

    @Override
    public void hindered(String trouble) {
      one.hindered(trouble);
      other.hindered(trouble);
    }

    @Override
    public void diskHangs(boolean hangs) {
      one.diskHangs(hangs);
      other.diskHangs(hangs);
    }

    @Override
    public void sleeps(boolean asleep) {
      one.sleeps(asleep);
      other.sleeps(asleep);
    }

    @Override
    public void fellAsleep(List<NodeId> absent) {
      one.fellAsleep(absent);
      other.fellAsleep(absent);
    }

    @Override
    public void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {
      one.stoppedApplying(why, cause);
      other.stoppedApplying(why, cause);
    }

    @Override
    public void versionInForce(int version) {
      one.versionInForce(version);
      other.versionInForce(version);
    }

    @Override
    public void resultsDiffer(long index, NodeId member) {
      one.resultsDiffer(index, member);
      other.resultsDiffer(index, member);
    }

    @Override
    public void appliesAgain(long index) {
      one.appliesAgain(index);
      other.appliesAgain(index);
    }

    @Override
    public void failed(String reason, Throwable cause) {
      one.failed(reason, cause);
      other.failed(reason, cause);
    }
  }
}
