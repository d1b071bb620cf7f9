package io.pekkoraft.cluster;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.config.NodeConfiguration.ListedMember;
import io.pekkoraft.cluster.config.RemotingRequirements;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.DiskSpace;
import io.pekkoraft.cluster.member.GroupDeletions;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.Participation;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The members that this process hosts, by the name of their group, system groups included. Each
 * group name has one member at a time. A stopped member stays registered until the group is started
 * again or deleted. Safe to use from any thread.
 */
@InternalApi
public final class LocalGroups {
  private final ProcessContext here;

  /** Null in a client, which hosts no group. */
  private final @Nullable DataDirectory data;

  private final @Nullable DiskSpace diskSpace;
  private final @Nullable GroupDeletions deletions;
  private CompletableFuture<Optional<String>> restoreRefusal;
  private final Map<String, LocalMember> members = new ConcurrentHashMap<>();
  private final Set<String> beingDeleted = new HashSet<>();

  /** The error message about another process with this node's id, or null if none is known. */
  private @Nullable String duplicateProcess;

  LocalGroups(ProcessContext here, @Nullable DataDirectory data, @Nullable RestoreCheck check) {
    this.here = here;
    this.data = data;
    this.diskSpace =
        data == null
            ? null
            : new DiskSpace(
                data.files(),
                here.system().settings().config(),
                TimeAndChance.of(here.system())::monotonicNanos);
    this.deletions = data == null ? null : new GroupDeletions(here, data);
    this.restoreRefusal =
        check == null ? CompletableFuture.completedFuture(Optional.empty()) : check.refusal();
    if (check != null) {
      var unused = check.gaveWay().thenAccept(this::giveWay);
      check.onWait(reason -> members.values().forEach(member -> member.stillWaits(reason)));
    }
  }

  private synchronized void giveWay(String reason) {
    restoreRefusal = CompletableFuture.completedFuture(Optional.of(reason));
    members.values().forEach(member -> member.giveWay(reason));
  }

  /** Null in a client. */
  public @Nullable DataDirectory data() {
    return data;
  }

  /** Null in a client. */
  public @Nullable DiskSpace diskSpace() {
    return diskSpace;
  }

  /** Returns a live view of the members, by group name. */
  public Map<String, LocalMember> byName() {
    return Collections.unmodifiableMap(members);
  }

  /** Returns all members. Synchronized so as to include a member that is being started. */
  synchronized List<LocalMember> all() {
    return List.copyOf(members.values());
  }

  /** Starts a group for the first time, or again. */
  public synchronized LocalMember start(RaftGroupSetup setup) {
    String group = setup.name();
    requireIdle(group, "started");
    DataDirectory directory = data;
    if (directory == null) {
      throw notAMember(group, "started");
    }
    if (duplicateProcess != null) {
      throw OperatorException.configuration(duplicateProcess + ".");
    }
    requireFresh(group, setup.stateMachine());
    requireAmongFounders(setup, directory.owner().id());
    RemotingRequirements.checkFrames(here.system(), here.configuration(), group);
    LocalMember member =
        LocalMember.start(
            here,
            directory,
            Objects.requireNonNull(diskSpace),
            group,
            setup.participation(),
            setup.stateMachine(),
            setup.failureListener(),
            restoreRefusal);
    members.put(group, member);
    return member;
  }

  /**
   * Starts a group. A backup from an earlier epoch shows that the group once had data. The group
   * then does not form automatically, because it would start without that data.
   *
   * @param earlierBackup a description of that backup; empty if there is none
   */
  public LocalMember start(RaftGroupSetup setup, String earlierBackup) {
    return start(setup.beside(earlierBackup));
  }

  private static void requireAmongFounders(RaftGroupSetup setup, NodeId self) {
    if (setup.participation() instanceof Participation.Forms forms
        && !forms.founders().contains(self)) {
      throw OperatorException.configuration(
          "the group '%s' is to be formed on %s, but pekko-raft.node.id is '%s'. Use RaftGroupSetup.joining() to add this process to the group, or connect to it as a client."
              .formatted(setup.name(), forms.founders(), self));
    }
  }

  /**
   * Returns the other addresses at which a remote client should look for a group. The list is empty
   * if the group runs in this process.
   */
  List<String> otherPlacesFor(String group) {
    LocalMember member = members.get(group);
    return member != null && !member.isStopped()
        ? List.of()
        : List.copyOf(here.book().addresses().values());
  }

  /**
   * Rejects a reused state machine, because the log would be applied to it again. A durable state
   * machine is exempt, because it knows which entries it has applied.
   */
  private void requireFresh(String group, StateMachine stateMachine) {
    LocalMember before = members.get(group);
    if (before != null && before.uses(stateMachine) && !(stateMachine instanceof DurableState)) {
      throw new IllegalArgumentException(
          "the group '"
              + group
              + "' cannot be started again with the state machine that it had: its commands would"
              + " be applied twice. Give it a new, empty one");
    }
  }

  /**
   * Implements {@link PekkoRaft#delete}, without a timeout.
   *
   * @param marked a callback that runs as soon as the group is marked as deleted
   */
  public synchronized CompletionStage<Done> delete(String group, Runnable marked) {
    requireIdle(group, "deleted");
    if (deletions == null) {
      throw notAMember(group, "deleted");
    }
    Runnable forget =
        () -> {
          members.remove(group);
          marked.run();
        };
    beingDeleted.add(group);
    return deletions
        .delete(group, members.containsKey(group), forget)
        .whenComplete((done, failure) -> deletionEnded(group));
  }

  private synchronized void deletionEnded(String group) {
    beingDeleted.remove(group);
  }

  boolean hasDeletedWithin(String group, Duration time) {
    return deletions != null && deletions.hasDeletedWithin(group, time);
  }

  /** Finishes the deletions that were interrupted when the previous process ended. */
  void resumeDeletions() {
    if (deletions != null) {
      deletions.resume();
    }
  }

  private void requireIdle(String group, String verb) {
    if (here.isEnding().getAsBoolean()) {
      throw new IllegalStateException(
          "the actor system is ending: no group is " + verb + " any more");
    }
    LocalMember member = members.get(group);
    String obstacle = null;
    if (beingDeleted.contains(group)) {
      obstacle = "is being deleted. Wait until that is done";
    } else if (member != null && !member.isStopped()) {
      obstacle = "has been started in this actor system already. Stop its member first";
    } else if (member != null && !member.isReleased()) {
      obstacle = "is still stopping. Wait until that is done";
    }
    for (String other : beingDeleted) {
      if (obstacle == null && other.equalsIgnoreCase(group)) { // some disks ignore case
        obstacle =
            "differs only in case from '"
                + other
                + "', which is being deleted. Wait until that is done";
      }
    }
    if (obstacle != null) {
      throw new IllegalStateException("the group '" + group + "' " + obstacle);
    }
  }

  private OperatorException notAMember(String group, String verb) {
    NodeConfiguration configuration = here.configuration();
    List<NodeId> listed = configuration.members().stream().map(ListedMember::id).toList();
    return OperatorException.configuration(
        "the group '"
            + group
            + "' cannot be "
            + verb
            + " here: pekko-raft.node.id is "
            + (configuration.id() == null
                ? "not set"
                : "'" + configuration.id() + "', which is not in")
            + (configuration.id() == null ? ", so this process is not one of" : "")
            + " pekko-raft.node.members: "
            + listed
            + ". Only members host groups. Where PekkoRaft.isMember() is false, connect to the"
            + " group instead.");
  }

  /**
   * Keeps this process from forming, joining or starting groups, because another process has the
   * same node id. Members that are already running detect duplicate processes themselves.
   */
  synchronized void refuseAsDuplicate(String reason) {
    duplicateProcess = reason;
    members.values().forEach(member -> member.takeNoPart(reason));
  }

  /** Lets each member that waits decide again whether it may form its group. */
  synchronized void reconsider() {
    members.values().forEach(LocalMember::reconsider);
  }

  void backupTroubled(String group, String reason) {
    LocalMember member = members.get(group);
    if (member != null) {
      member.backupTroubled(reason);
    }
  }
}
