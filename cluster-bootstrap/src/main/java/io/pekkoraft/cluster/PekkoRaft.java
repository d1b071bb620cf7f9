package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * Runs Raft groups in an application's own actor system. Configured under {@code pekko-raft};
 * {@code reference.conf} explains each key. Safe to use from any thread.
 *
 * <p>The process is a <em>member</em> if its {@code pekko-raft.node.id} is one of {@code
 * pekko-raft.node.members}. Otherwise it is a <em>client</em>, which hosts no group but has a
 * {@link #session}.
 *
 * <p>Abstract so that tests can put a stand-in in its place, by {@link PekkoRaftSetup}; not meant
 * for other inheritance.
 */
@DoNotInherit
public abstract class PekkoRaft implements Extension {

  /** For those who replace it in tests. */
  protected PekkoRaft() {}

  /** The extension's name, for {@code pekko.actor.typed.extensions}. */
  public static final class Id extends ExtensionId<PekkoRaft> {
    private static final Id INSTANCE = new Id();

    private Id() {}

    /** Called by Pekko when it loads extensions by name. */
    public static Id getInstance() {
      return INSTANCE;
    }

    @Override
    public PekkoRaft createExtension(ActorSystem<?> system) {
      return LocalPekkoRaft.create(system);
    }
  }

  /**
   * The extension of an actor system, made when it is first asked for.
   *
   * @throws OperatorException if it cannot run as it is configured; the message names the key
   */
  public static PekkoRaft get(ActorSystem<?> system) {
    return Id.INSTANCE.apply(system);
  }

  /**
   * Starts this process's member of a group, and helps to form the group if it does not exist yet.
   * To be called on every member, with the same name. Returns at once, formed or not.
   *
   * <p>A group whose member was {@link RaftMember#stop stopped} can be started again when that stop
   * is complete. The result is a new handle, which goes on from the data directory as after a
   * restart of the process. The old handle, its sessions and its subscriptions stay ended.
   *
   * @param group its name: 1 to 64 of the characters {@code A-Z a-z 0-9 . _ -}
   * @param stateMachine fresh and empty; from now on in the member's hands
   * @throws OperatorException if this process cannot host it; the message names the key
   * @throws IllegalStateException if its member has not been stopped or is still stopping, if it is
   *     being deleted, or if the actor system is ending
   * @throws IllegalArgumentException if the stopped member had this very state machine, and that is
   *     no {@link io.pekkoraft.api.DurableState}
   */
  public final RaftMember start(String group, StateMachine stateMachine) {
    return start(RaftGroupSetup.of(group, stateMachine));
  }

  /** As {@link #start(String, StateMachine)}, with whatever else the group's setup says. */
  public RaftMember start(RaftGroupSetup group) {
    return start(group.name(), group.stateMachine(), group.failureListener());
  }

  /**
   * As {@link #start(String, StateMachine)}.
   *
   * @param onFailure told at most once, by any thread, if the member finds later that it cannot
   *     take part; its status says so too
   * @deprecated {@link #start(RaftGroupSetup)} has room for more; stand-ins implement this one
   */
  @Deprecated
  public abstract RaftMember start(
      String group, StateMachine stateMachine, Consumer<OperatorException> onFailure);

  /**
   * Deletes this process's log and snapshots of a group, for good. To delete a whole group, stop it
   * on all members, then call this on each. To take it off one process, remove that member from the
   * group, stop it, and call this there. Deleting a group that is not here succeeds too.
   *
   * <p>A later start of the name behaves as it would with an empty data directory: it makes a new
   * member, which never votes in the place of the deleted one. After a crash the group is either
   * untouched or deleted. Backups, and the store of a {@link io.pekkoraft.api.DurableState}, are
   * left to the application.
   *
   * @param timeout how long the result may take. The other processes are asked first, and one that
   *     is down delays the deletion by three seconds
   * @return completed when the data is gone. It fails with an {@link IllegalStateException}, and
   *     nothing is deleted, if another process answers that it runs the group with this member. It
   *     fails with a {@link java.util.concurrent.TimeoutException} while the deletion goes on.
   *     After a failure of the disk the group may be deleted or not: call this again
   * @throws IllegalStateException if the group's member here has not been {@link RaftMember#stop
   *     stopped} or is still stopping, if it is being deleted, or if the actor system is ending
   * @throws OperatorException if this process hosts no groups, or the name is not valid or is that
   *     of the coordination group
   */
  public CompletionStage<Done> delete(String group, Duration timeout) {
    throw new UnsupportedOperationException(getClass().getName() + " deletes no groups");
  }

  /**
   * The member of a group that was started here last, even if stopped; empty once it is deleted.
   */
  public abstract Optional<RaftMember> group(String name);

  /**
   * Returns the health of all members of this process together. A process that is listed as a
   * member is not ready until it has started a group, and every group that its data directory holds
   * and {@code pekko-raft.node.optional-groups} does not name, and those in {@code
   * pekko-raft.node.required-groups}. If only the coordination group is missing, this call starts
   * it.
   */
  public CompletionStage<RaftHealth> health() {
    return CompletableFuture.completedFuture(RaftHealth.GOOD);
  }

  /**
   * This process's session with the coordination group, the ground of singletons and leases. A
   * member starts its part of the group, {@code pekko-raft.coordination.group}, when this is called
   * first; so it is to be called on every member, or {@code pekko-raft.coordination.start} to be
   * {@code at-once}. A client has a session too.
   *
   * <p>It stays for programs that call it. New ones use {@code RaftSingleton}, {@code RaftLease} or
   * the locks of {@code RaftStructures}, and that setting.
   *
   * @throws OperatorException if the group cannot be started here; the message names the key
   * @throws IllegalStateException if the actor system is ending
   */
  public abstract Session session();
}
