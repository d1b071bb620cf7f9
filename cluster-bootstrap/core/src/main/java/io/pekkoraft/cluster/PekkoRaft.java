package io.pekkoraft.cluster;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.host.PekkoVersion;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.session.Session;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;

/**
 * The Pekko extension that runs Raft groups in an application's own actor system. Its settings are
 * under {@code pekko-raft}, and {@code reference.conf} explains each of them. It is thread-safe.
 *
 * <p>Every member process starts the group with the same definition of a {@link Replicated} state.
 * Requests wait until the group has a leader:
 *
 * <pre>{@code
 * ActorSystem<Void> shop = ActorSystem.create(Behaviors.empty(), "shop");
 * var counter = PekkoRaft.get(shop).start(
 *     Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta));
 * counter.ask(1L).thenAccept(System.out::println);
 * }</pre>
 *
 * <p>To work with bytes instead, pass a {@link StateMachine} to {@link #start(String,
 * StateMachine)}. With that API, proposals do not wait for a leader, so first wait for {@link
 * io.pekkoraft.api.RaftClient#whenReady()}.
 *
 * <p>A process is a <em>member</em> if its {@code pekko-raft.node.id} is listed in {@code
 * pekko-raft.node.members}. Otherwise it is a <em>client</em>, which hosts no group but can
 * {@linkplain #connect(Replicated) connect} to one, and can use singletons and leases.
 */
@StableApi
@DoNotInherit
public abstract class PekkoRaft implements Extension {
  private final Clock clock;

  PekkoRaft(Clock clock) {
    this.clock = clock;
  }

  /** The id of the extension, for {@code pekko.actor.typed.extensions}. */
  public static final class Id extends ExtensionId<PekkoRaft> {
    private static final Id INSTANCE = new Id();

    private Id() {}

    /** Returns the id. Pekko calls this method when it loads extensions by name. */
    public static Id getInstance() {
      return INSTANCE;
    }

    @Override
    public PekkoRaft createExtension(ActorSystem<?> system) {
      PekkoVersion.check();
      return LocalPekkoRaft.create(system);
    }
  }

  /**
   * Returns the extension of an actor system, and creates it on the first call.
   *
   * @throws OperatorException if the configuration is wrong; the message names the setting
   */
  public static PekkoRaft get(ActorSystem<?> system) {
    return Id.INSTANCE.apply(system);
  }

  /**
   * Returns true if this process is a member, and false if it is a client. The answer does not
   * change while the process runs. With {@code pekko-raft.node.unlisted = client}, the same program
   * can run as a member or as a client:
   *
   * <pre>{@code
   * ReplicatedRef<Accounts> bank =
   *     raft.isMember() ? raft.start(new Bank()) : raft.connect(new Bank());
   * }</pre>
   */
  public abstract boolean isMember();

  /**
   * Returns this process's time of day, in UTC. That is the system's clock in production, and a
   * virtual clock in the test kit, where a test can skew it. It may jump, and differs between
   * processes. A handler of a replicated state must use {@link
   * io.pekkoraft.replicated.HandlerContext#now} instead.
   */
  public final Clock clock() {
    return clock;
  }

  /**
   * Starts this process's member of a group. If the group does not exist yet, the member forms it
   * together with the other members. It instead waits until the group is {@linkplain
   * #form(Duration) formed} if the deployment is new and not on loopback, or if {@code
   * pekko-raft.node.join} is set. Call this method with the same name in every member process. It
   * returns at once, without waiting for the group to form.
   *
   * <p>You can start a group again once its member has completely {@link RaftMember#stop stopped}.
   * The result is a new handle, which continues from the data directory as after a restart of the
   * process. The old handle, its sessions and its subscriptions stay ended.
   *
   * @param group the name of the group: 1 to 64 of the characters {@code A-Z a-z 0-9 . _ -}
   * @param stateMachine a new, empty state machine. The member owns it from now on
   * @throws OperatorException if this process cannot host the group; the message names the setting
   * @throws IllegalStateException if the group's member is running or still stopping, if the group
   *     is being deleted, or if the actor system is terminating
   * @throws IllegalArgumentException if the stopped member used the same state machine instance,
   *     unless that is a {@link io.pekkoraft.api.DurableState}
   */
  public final RaftMember start(String group, StateMachine stateMachine) {
    return start(RaftGroupSetup.of(group, stateMachine));
  }

  /** Starts a member like {@link #start(String, StateMachine)}, with the options in the setup. */
  public abstract RaftMember start(RaftGroupSetup group);

  /**
   * Forms the groups that the processes in {@code pekko-raft.node.members} have started but not yet
   * formed, as {@code raft init} does. That includes the replicated journal and the coordination
   * group, and groups with {@link RaftGroupSetup#formedOn}. A new deployment needs this once,
   * unless it runs on loopback. Later groups then form by themselves, except in processes with
   * {@code pekko-raft.node.join = true}.
   *
   * <p>Call it once, in any process, when a person has decided that the groups are new. <b>Do not
   * call it on every start of a process</b>, because it would then form empty groups after a loss
   * of disks. A group is left as it is if one of the listed processes already runs it. A journal is
   * formed even if backups of an earlier journal exist. This process then logs a warning that names
   * those backups.
   *
   * @param timeout how long to wait until all listed processes have started the same groups and
   *     these groups are formed
   * @return a stage with the names of the groups that this call has formed. If the timeout passes,
   *     it fails with a {@link java.util.concurrent.TimeoutException} that says what is missing.
   *     Groups may still be formed after that, and the call can be repeated
   */
  public abstract CompletionStage<List<String>> form(Duration timeout);

  /**
   * Forms one group on the given processes. Each of them starts the group with {@link
   * RaftGroupSetup#joining}, before or after this call, and again after each restart. Call this
   * method once, in any process, when the application creates the group.
   *
   * <pre>{@code
   * raft.start(tenant, RaftGroupSetup::joining); // in a, d and e
   * raft.form(tenant.name(), List.of("a", "d", "e"), Duration.ofSeconds(30)); // in one process
   * }</pre>
   *
   * @param founders the {@code pekko-raft.node.id} of each process. This process must know their
   *     addresses, either from its settings or because they are members of its groups
   * @return a stage that completes when one of the founders runs the group, even if the group
   *     already existed. It fails in the same cases as {@link #form(Duration)}
   * @throws IllegalArgumentException if there is no id, or if one is not valid or is given twice
   * @throws OperatorException if the name is not valid, or belongs to one of the library's own
   *     groups
   */
  public abstract CompletionStage<Done> form(
      String group, Collection<String> founders, Duration timeout);

  /**
   * Permanently deletes this process's log and snapshots of a group. To delete a whole group, stop
   * it on all members and then call this method on each. To take a group off one process, remove
   * that member from the group, stop it, and call this method there. The call also succeeds if this
   * process has no such group.
   *
   * <p>A later start with the same name behaves as with an empty data directory: it creates a new
   * member, which never votes in place of the deleted one. After a crash, the group is either
   * untouched or deleted. This method deletes neither backups nor the store of a {@link
   * io.pekkoraft.api.DurableState}; the application has to delete those.
   *
   * @param timeout how long to wait for the result. The other processes are first asked whether
   *     they still run the group, and a process that is down delays the deletion by three seconds
   * @return a stage that completes when the data is gone. It fails with an {@link
   *     IllegalStateException}, and nothing is deleted, if the group still runs in another process
   *     whose configuration lists this member. It fails with a {@link
   *     java.util.concurrent.TimeoutException} if the timeout passes, but the deletion continues.
   *     After a disk failure the group may or may not be deleted, so call this method again
   * @throws IllegalStateException if the local member has not been {@link RaftMember#stop stopped}
   *     or is still stopping, if the group is being deleted, or if the actor system is terminating
   * @throws OperatorException if this process hosts no groups, if the name is not valid, or if it
   *     is the name of the coordination group
   */
  public abstract CompletionStage<Done> delete(String group, Duration timeout);

  /**
   * Returns this process's most recently started member of the group, even if that member has
   * stopped. The result is empty if the group was never started here or has been deleted.
   */
  public abstract Optional<RaftMember> group(String name);

  /**
   * Returns the sorted names of the application's groups in this process: those that it has
   * started, and those in its data directory. After a restart, use this list to start the groups
   * that were created at run time. A group is listed until it is deleted. The library's own groups
   * are left out.
   */
  public abstract List<String> groupNames();

  /**
   * Asks each member process whose address is known which of the application's groups it has
   * started and not deleted.
   *
   * @return a stage with the sorted names of the groups by {@code pekko-raft.node.id}. A process
   *     that has not answered within the timeout has no entry
   */
  public abstract CompletionStage<Map<String, List<String>>> groupNamesByProcess(Duration timeout);

  /**
   * Returns the combined health of all members in this process. A process that is listed as a
   * member is not ready until it has started all of these:
   *
   * <ul>
   *   <li>at least one group;
   *   <li>every group in its data directory, except those in {@code
   *       pekko-raft.node.optional-groups};
   *   <li>every group in {@code pekko-raft.node.required-groups}.
   * </ul>
   *
   * <p>If only the coordination group is missing, this call starts it. A process without a member
   * is ready, unless it uses the replicated journal and cannot reach the journal's leader.
   */
  public abstract CompletionStage<RaftHealth> health();

  /**
   * Returns this process's session with the coordination group, the built-in group that grants
   * singletons and leases. A client process has a session too.
   *
   * <p>The setting {@code pekko-raft.coordination.group} names that group. A member process starts
   * its member of the group when this method is first called. So either call this method in every
   * member process, or set {@code pekko-raft.coordination.start = at-once}.
   *
   * @throws OperatorException if the group cannot be started here; the message names the setting
   * @throws IllegalStateException if the actor system is terminating
   */
  @InternalApi
  public abstract Session session();

  /**
   * Adds a learner to every group of this process. A learner receives the data, but does not vote
   * until it is {@linkplain #promoteMember(String) promoted}. Call this method before the learner's
   * process joins, because otherwise that process automatically becomes a voter. A group that
   * already has a member with this id, voting or not, is left unchanged. The same applies to a
   * group that was started with {@link RaftGroupSetup#formedOn} or {@link RaftGroupSetup#joining}.
   *
   * @return the result in each group; see {@link #promoteMember(String)}
   */
  public final CompletionStage<MembershipReport> addLearner(String id) {
    return addLearner(id, requestTimeout());
  }

  /** As {@link #addLearner(String)}, with the given timeout. */
  public abstract CompletionStage<MembershipReport> addLearner(String id, Duration timeout);

  /**
   * Makes a member a voter in every group of this process, as {@code raft add} does for one group.
   * It waits until the member's process has joined ({@code pekko-raft.node.join}) and caught up.
   * This process need not lead the groups. A group that was started with {@link
   * RaftGroupSetup#formedOn} or {@link RaftGroupSetup#joining} is changed only if it has that
   * member already.
   *
   * <pre>{@code
   * PekkoRaft.get(system)
   *     .promoteMember("d", Duration.ofMinutes(5))
   *     .thenAccept(report -> log.info("done: {}; {}", report.isDone(), report));
   * }</pre>
   *
   * @param id the member's {@code pekko-raft.node.id}
   * @return a stage with the result in each group. It completes within {@code
   *     pekko-raft.request-timeout}, and never fails. If the change is not done in all groups, the
   *     call can safely be repeated
   * @throws IllegalArgumentException if the id is not a valid node id
   */
  public final CompletionStage<MembershipReport> promoteMember(String id) {
    return promoteMember(id, requestTimeout());
  }

  /** As {@link #promoteMember(String)}, with the given timeout. */
  public abstract CompletionStage<MembershipReport> promoteMember(String id, Duration timeout);

  /**
   * Removes a member from every group of this process, as {@code raft remove} does for one group. A
   * process may remove itself. A group that has no member with this id is reported as unchanged.
   *
   * <p>If the journal uses partition placement, first retire the node, which moves its partitions
   * to other nodes. If the node still stores a partition and this process is not a member of that
   * partition, nothing is changed, and the report names the partition.
   *
   * @return the result in each group; see {@link #promoteMember(String)}
   */
  public final CompletionStage<MembershipReport> removeMember(String id) {
    return removeMember(id, requestTimeout());
  }

  /** As {@link #removeMember(String)}, with the given timeout. */
  public abstract CompletionStage<MembershipReport> removeMember(String id, Duration timeout);

  abstract Duration requestTimeout();

  /**
   * Starts this process's member of a replicated state, and returns its handle at once. Call it on
   * every member. Requests wait until the group has a leader.
   *
   * <pre>{@code
   * ReplicatedRef<Accounts> bank = PekkoRaft.get(system).start(new Bank());
   * }</pre>
   *
   * @throws IllegalArgumentException if the state, a command or a query has no usable serializer
   * @throws OperatorException if this process cannot host the group; the message names the setting
   * @throws IllegalStateException in the same cases as {@link #start(String, StateMachine)}
   */
  public abstract <S> ReplicatedRef<S> start(Replicated<S> definition);

  /**
   * Like {@link #start(Replicated)}, with options.
   *
   * <pre>{@code
   * raft.start(new Bank(), setup -> setup.formedOn("a", "d", "e"));
   * }</pre>
   *
   * @param options a function that receives the default setup and adds options to it
   */
  public abstract <S> ReplicatedRef<S> start(
      Replicated<S> definition, UnaryOperator<RaftGroupSetup> options);

  /** Like {@link #start(ReplicatedValue)}, with options. */
  public final <C, S> ReplicatedValueRef<C, S> start(
      ReplicatedValue<C, S> definition, UnaryOperator<RaftGroupSetup> options) {
    return ReplicatedInternals.valueRef(start((Replicated<S>) definition, options));
  }

  /** Like {@link #start(Replicated)}, for a state that {@link Replicated#of} has defined. */
  public final <C, S> ReplicatedValueRef<C, S> start(ReplicatedValue<C, S> definition) {
    return ReplicatedInternals.valueRef(start((Replicated<S>) definition));
  }

  /**
   * Returns a handle of a replicated state whose members run in other processes. The handle finds
   * those members as {@link DistantGroup#find} does. Close the handle when it is no longer needed.
   *
   * @param definition the same definition that the members use
   * @throws OperatorException if the configuration does not say where the members are
   */
  public abstract <S> ReplicatedRef<S> connect(Replicated<S> definition);

  /** Like {@link #connect(Replicated)}, for a state that {@link Replicated#of} has defined. */
  public final <C, S> ReplicatedValueRef<C, S> connect(ReplicatedValue<C, S> definition) {
    return ReplicatedInternals.valueRef(connect((Replicated<S>) definition));
  }
}
