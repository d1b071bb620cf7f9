package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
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

/** Creates the state machines of a simulation, and the commands that its clients propose. */
public final class Workload {
  private static final int MAX_DESCRIPTION_LENGTH = 80;

  private int ballastBytes;
  private IntFunction<SimulatedState> states =
      version -> new HashedState(false, version, ballastBytes);

  /** The state machine versions of upgraded members. The others use {@code usualVersion}. */
  private final Map<NodeId, Integer> versions = new HashMap<>();

  private int usualVersion = 1;

  /** The highest version that each member has ever run. */
  private final Map<NodeId, Integer> known = new HashMap<>();

  private final Map<NodeId, Supplier<? extends StateMachine>> upgraded = new HashMap<>();

  /** Creates the state of a given member. If set, it overrides {@code states}. */
  private @Nullable Function<NodeId, ApplicationState> ofMembers;

  private boolean application;
  private boolean captures;
  private boolean onDisk;
  private @Nullable Function<RandomGenerator, byte[]> commands;
  private Function<byte[], String> words = BytesText::of;

  /**
   * Adds a coordination table to each member's {@link HashedState}. Commands are then also applied
   * to that table, which records who holds which lease.
   */
  public void useTables() {
    states = version -> new HashedState(true, version, ballastBytes);
  }

  /**
   * Makes members run an application's state instead of the default {@link HashedState}. The
   * supplier is called whenever a member starts.
   */
  public void runApplication(Supplier<ApplicationState> newState) {
    states = version -> newState.get();
    application = true;
  }

  /** Like {@link #runApplication}, but the function receives the id of the member that starts. */
  public void runApplicationOf(Function<NodeId, ApplicationState> newState) {
    ofMembers = newState;
    application = true;
  }

  public boolean runsApplication() {
    return application;
  }

  /**
   * Makes each member copy its state in memory, and write the snapshot from that copy in the
   * background.
   */
  public void capture() {
    captures = true;
  }

  boolean captures() {
    return captures;
  }

  /** Pads each snapshot of a {@link HashedState} with this many bytes. */
  public void enlarge(int bytes) {
    ballastBytes = bytes;
  }

  /** Makes members keep their states in databases. */
  public void keepOnDisk() {
    onDisk = true;
  }

  boolean isOnDisk() {
    return onDisk;
  }

  /**
   * Returns whether this member's database may lose commits. That is allowed for only one member,
   * so that the other members can always supply the lost state.
   */
  public boolean mayLoseState(SimulatedMember node) {
    return onDisk && node.index() == 1;
  }

  /** Sets the generator of commands. By default, generated commands consist of zeros. */
  public void generateCommandsWith(Function<RandomGenerator, byte[]> newCommand) {
    commands = newCommand;
  }

  /** Returns false if an application runs but has no command generator. */
  public boolean hasCommands() {
    return !application || commands != null;
  }

  /**
   * Generates a command.
   *
   * @param bytes the command's size, which is ignored if a generator is set
   */
  byte[] anyCommand(RandomGenerator random, int bytes) {
    Function<RandomGenerator, byte[]> own = commands;
    return own == null ? new byte[bytes] : own.apply(random);
  }

  /** Sets the function that describes commands in traces and pictures. */
  public void describeBy(Function<byte[], String> inWords) {
    words = inWords;
  }

  /** Adds a function for the commands that the present one cannot describe. */
  public void describeOthersBy(Function<byte[], String> inWords) {
    Function<byte[], String> present = words;
    words =
        command -> {
          try {
            return present.apply(command);
          } catch (RuntimeException unreadable) {
            return inWords.apply(command);
          }
        };
  }

  /**
   * Describes the application's command in a payload. Returns an empty string if the payload
   * contains no such command.
   */
  public String describe(LogEntry.Kind kind, byte[] payload) {
    byte[] numbered = application ? numberedCommand(kind, payload) : new byte[0];
    return numbered.length < Long.BYTES
        ? ""
        : describeCommand(Arrays.copyOfRange(numbered, Long.BYTES, numbered.length));
  }

  /** Returns the command in a payload with its number, or no bytes if there is none. */
  static byte[] numberedCommand(LogEntry.Kind kind, byte[] payload) {
    if (kind != LogEntry.Kind.SESSION) {
      return kind == LogEntry.Kind.COMMAND ? payload : new byte[0];
    }
    SessionRequest request;
    try {
      request = SessionRequest.ofBytes(payload);
    } catch (MalformedBytesException injected) {
      return new byte[0];
    }
    if (request instanceof SessionRequest.Timed timed) {
      return timed.command();
    }
    if (request instanceof SessionRequest.Keyed keyed) {
      return keyed.command();
    }
    return request instanceof SessionRequest.Command inSession ? inSession.command() : new byte[0];
  }

  /**
   * Describes a command. The argument is the application's own bytes, without the command number
   * that the test kit puts in front of them.
   */
  public String describeCommand(byte[] command) {
    try {
      return shortened(words.apply(command), command);
    } catch (RuntimeException failed) {
      return shortened(BytesText.of(command), command) + " (not described: " + failed + ")";
    }
  }

  private static String shortened(String text, byte[] command) {
    if (text.length() <= MAX_DESCRIPTION_LENGTH) {
      return text;
    }
    long hash = ChainHash.xxh64(command, 0, command.length, 0);
    return "%s... (%d B, hash %016x)"
        .formatted(text.substring(0, MAX_DESCRIPTION_LENGTH), command.length, hash);
  }

  /** Sets the version of a member's {@link HashedState}, from the member's next start on. */
  public void upgrade(NodeId member, int version) {
    versions.put(member, version);
  }

  /** Sets the version for all members, including those that join later. */
  public void upgradeAll(int version) {
    versions.clear();
    usualVersion = version;
  }

  /** Returns whether the member has ever run a state machine that supports this version. */
  public boolean hasKnown(NodeId member, int version) {
    return known.getOrDefault(member, 0) >= version;
  }

  /** Replaces a member's application state machine, from its next start on. */
  public void upgrade(NodeId member, Supplier<? extends StateMachine> newStateMachine) {
    if (!application) {
      throw new IllegalStateException(
          "only a cluster that runs an application's state machine from RaftTestKit has state"
              + " machines to upgrade");
    }
    upgraded.put(member, newStateMachine);
  }

  /** Returns whether a member has been given another state machine of the application. */
  public boolean hasUpgrades() {
    return !upgraded.isEmpty();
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
    if (state instanceof ApplicationState own && own.isReplicated()) {
      own.describeCommandsBy(this::describeCommand);
    }
    known.merge(member, state.version(), Math::max);
    return state;
  }
}
