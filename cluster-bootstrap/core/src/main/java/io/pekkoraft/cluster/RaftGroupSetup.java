package io.pekkoraft.cluster;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.member.Participation;
import io.pekkoraft.log.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * The name, state machine and options for {@link PekkoRaft#start(RaftGroupSetup)}. The class is
 * immutable.
 *
 * <pre>{@code
 * RaftGroupSetup setup =
 *     RaftGroupSetup.of("counter", new Counter())
 *         .onFailure(failure -> System.err.println(failure.getMessage()));
 * RaftMember counter = PekkoRaft.get(system).start(setup);
 * }</pre>
 */
@StableApi
@DoNotInherit
public final class RaftGroupSetup {
  private final String name;
  private final StateMachine stateMachine;
  private final Consumer<OperatorException> failureListener;
  private final Participation participation;

  private RaftGroupSetup(
      String name,
      StateMachine stateMachine,
      Consumer<OperatorException> failureListener,
      Participation participation) {
    this.participation = participation;
    this.name = name;
    this.stateMachine = Objects.requireNonNull(stateMachine, "stateMachine");
    this.failureListener = Objects.requireNonNull(failureListener, "onFailure");
  }

  /**
   * Creates a setup without a failure listener.
   *
   * @param name the name of the group: 1 to 64 of the characters {@code A-Z a-z 0-9 . _ -}
   * @param stateMachine a new, empty state machine. The member owns it once it has started
   */
  public static RaftGroupSetup of(String name, StateMachine stateMachine) {
    return new RaftGroupSetup(name, stateMachine, failure -> {}, new Participation.Configured(""));
  }

  /**
   * Returns a copy with a failure listener.
   *
   * @param listener called at most once, on any thread, if the member later finds that it cannot
   *     take part. The member's status reports the problem too
   */
  public RaftGroupSetup onFailure(Consumer<OperatorException> listener) {
    return new RaftGroupSetup(name, stateMachine, listener, participation);
  }

  /**
   * Returns a copy that forms the group on the given processes only. Start the group with the same
   * ids in each of them. They form the group even if they set {@code pekko-raft.node.join}, because
   * that setting does not apply to this group. But if all their data directories are new, they wait
   * for {@code raft init}. Once the group exists, its log decides who the members are. This option
   * overrides an earlier call of {@link #joining}.
   *
   * @param ids the {@code pekko-raft.node.id} of each process, in any order, including this one
   * @throws IllegalArgumentException if there is no id, or if one is not valid or is given twice
   */
  public RaftGroupSetup formedOn(Collection<String> ids) {
    return with(new Participation.Forms(founders(name, ids)));
  }

  static List<NodeId> founders(String name, Collection<String> ids) {
    List<NodeId> founders = ids.stream().map(NodeId::of).distinct().sorted().toList();
    if (founders.isEmpty() || founders.size() != ids.size()) {
      throw new IllegalArgumentException(
          "the group '%s' cannot be formed on %s: name at least one process, and each only once"
              .formatted(name, ids));
    }
    return founders;
  }

  /** Calls {@link #formedOn(Collection)}. */
  public RaftGroupSetup formedOn(String... ids) {
    return formedOn(List.of(ids));
  }

  /**
   * Returns a copy that joins a group which runs on other processes, as {@code
   * pekko-raft.node.join} does for all groups. The member waits until it finds the group, or until
   * {@link PekkoRaft#form(String, Collection, java.time.Duration)} forms it. It votes once it has
   * caught up. This option overrides an earlier call of {@link #formedOn}.
   */
  public RaftGroupSetup joining() {
    return with(new Participation.Joins(false));
  }

  /** Like {@link #joining}, but the member does not vote until it is promoted. */
  public RaftGroupSetup joiningAsLearner() {
    return with(new Participation.Joins(true));
  }

  /**
   * Returns a copy that does not form the group automatically if a backup of the group's earlier
   * data exists. {@code earlierBackup} describes that backup, and is empty if there is none.
   */
  RaftGroupSetup beside(String earlierBackup) {
    return participation instanceof Participation.Configured
        ? with(new Participation.Configured(earlierBackup))
        : this;
  }

  private RaftGroupSetup with(Participation other) {
    return new RaftGroupSetup(name, stateMachine, failureListener, other);
  }

  Participation participation() {
    return participation;
  }

  public String name() {
    return name;
  }

  public StateMachine stateMachine() {
    return stateMachine;
  }

  /** Returns the listener that was given to {@link #onFailure}. */
  public Consumer<OperatorException> failureListener() {
    return failureListener;
  }
}
