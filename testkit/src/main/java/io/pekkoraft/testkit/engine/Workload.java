package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.workload.ApplicationState;
import io.pekkoraft.testkit.workload.BytesText;
import io.pekkoraft.testkit.workload.HashedState;
import io.pekkoraft.testkit.workload.SimulatedState;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What the members of a simulation replicate, and what is proposed to them. */
public final class Workload {
  /** Of a command in words, so that a line can be read. */
  private static final int LONGEST = 80;

  private int ballastBytes;
  private IntFunction<SimulatedState> states =
      version -> new HashedState(false, version, ballastBytes);

  /** What members know that were upgraded; the others know {@code usualVersion}. */
  private final Map<NodeId, Integer> versions = new HashMap<>();

  private int usualVersion = 1;

  /** The newest that each has known in any of its runs. */
  private final Map<NodeId, Integer> known = new HashMap<>();

  private final Map<NodeId, Supplier<? extends StateMachine>> upgraded = new HashMap<>();

  /** In place of them, where each member has a state machine of its own. */
  private @Nullable Function<NodeId, ApplicationState> ofMembers;

  private boolean application;
  private boolean captures;
  private boolean onDisk;
  private @Nullable Function<RandomGenerator, byte[]> commands;
  private Function<byte[], String> words = BytesText::of;

  /** Commands are those of a coordination table, behind their numbers. */
  public void useTables() {
    states = version -> new HashedState(true, version, ballastBytes);
  }

  /** What a member replicates, in place of a hash over its commands; asked at each start. */
  public void runApplication(Supplier<ApplicationState> newState) {
    states = version -> newState.get();
    application = true;
  }

  /** The same, given the member that starts. */
  public void runApplicationOf(Function<NodeId, ApplicationState> newState) {
    ofMembers = newState;
    application = true;
  }

  public boolean runsApplication() {
    return application;
  }

  /** Members write the states of their hashes while they go on. */
  public void capture() {
    captures = true;
  }

  boolean captures() {
    return captures;
  }

  /** Snapshots of hashes have so many bytes more. */
  public void enlarge(int bytes) {
    ballastBytes = bytes;
  }

  /** Members keep their states in databases. */
  public void keepOnDisk() {
    onDisk = true;
  }

  boolean isOnDisk() {
    return onDisk;
  }

  /** One alone: the others have the state. */
  public boolean mayLoseState(SimulatedMember node) {
    return onDisk && node.index() == 1;
  }

  /** What is proposed where any command will do, in place of zeros. */
  public void proposeBesides(Function<RandomGenerator, byte[]> newCommand) {
    commands = newCommand;
  }

  /** False if any command might be wrong for the application. */
  public boolean hasCommands() {
    return !application || commands != null;
  }

  /**
   * A command where any will do.
   *
   * @param bytes how long, unless the application says what its commands are
   */
  byte[] anyCommand(RandomGenerator random, int bytes) {
    Function<RandomGenerator, byte[]> own = commands;
    return own == null ? new byte[bytes] : own.apply(random);
  }

  /** What a person reads in place of a command's bytes. */
  public void describeBy(Function<byte[], String> inWords) {
    words = inWords;
  }

  /** The application's command in a payload, for a person; empty if no application runs. */
  String describe(byte[] payload) {
    if (!application || payload.length < Long.BYTES) {
      return "";
    }
    byte[] command = Arrays.copyOfRange(payload, Long.BYTES, payload.length);
    try {
      return shortened(words.apply(command), command);
    } catch (RuntimeException failed) {
      return shortened(BytesText.of(command), command) + " (not described: " + failed + ")";
    }
  }

  private static String shortened(String text, byte[] command) {
    if (text.length() <= LONGEST) {
      return text;
    }
    long hash = ChainHash.xxh64(command, 0, command.length, 0);
    return "%s... (%d B, hash %016x)".formatted(text.substring(0, LONGEST), command.length, hash);
  }

  /**
   * From its next start on the state of this member knows that version, where commands are hashed.
   */
  public void upgrade(NodeId member, int version) {
    versions.put(member, version);
  }

  /** The same for all, also those that join later. */
  public void upgradeAll(int version) {
    versions.clear();
    usualVersion = version;
  }

  /** Whether a member has had a state machine that knows this version. */
  public boolean hasKnown(NodeId member, int version) {
    return known.getOrDefault(member, 0) >= version;
  }

  /** From its next start on this member has another state machine of the application. */
  public void upgrade(NodeId member, Supplier<? extends StateMachine> newStateMachine) {
    if (!application) {
      throw new IllegalStateException(
          "only a cluster of RaftTestKit has state machines to upgrade");
    }
    upgraded.put(member, newStateMachine);
  }

  SimulatedState newState(NodeId member) {
    SimulatedState state =
        ofMembers == null
            ? states.apply(versions.getOrDefault(member, usualVersion))
            : ofMembers.apply(member);
    Supplier<? extends StateMachine> other = upgraded.get(member);
    if (other != null && state instanceof ApplicationState usual) {
      state = usual.with(other.get());
    }
    known.merge(member, state.version(), Math::max);
    return state;
  }
}
