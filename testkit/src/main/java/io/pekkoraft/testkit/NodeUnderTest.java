package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.codec.EnvelopeSerializer;
import io.pekkoraft.codec.WireForms;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.Recovering;
import io.pekkoraft.role.Role;
import io.pekkoraft.role.Subsystems;
import io.pekkoraft.role.context.NodeIdentity;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.testkit.engine.ManualPorts;
import io.pekkoraft.testkit.engine.ScriptedRequest;
import io.pekkoraft.testkit.engine.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production code of a single member, which the test drives one step at a time. The test
 * supplies every incoming message, timer, disk completion and clock tick. Everything that the
 * member sends, writes or schedules is recorded. The other members exist only as names.
 *
 * <pre>{@code
 * NodeUnderTest node = NodeUnderTest.of(RaftTestKit.SETTINGS, new Random(7), "a", "b", "c");
 * node.recover();
 * node.elapse(Duration.ofSeconds(2));
 * node.fire(Timeout.ELECTION);
 * assertThat(node.role()).isEqualTo(Role.PRE_CANDIDATE);
 * assertThat(node.sentTo("b", PreVoteRequest.class)).hasSize(1);
 * }</pre>
 *
 * <p>The member is always named {@code a}. {@link #crash} ends its process, and {@link #recover}
 * starts it again with exactly the data that was durable. Use it from one thread only.
 */
@StableApi
public final class NodeUnderTest {
  private static final NodeId ITSELF = NodeId.of("a");
  private static final long PEERS_BOOT_ID = 100;

  private final GroupIdentity group = new GroupIdentity("simulated", "group", 1);
  private final NodeSettings settings;
  private final Configuration configuration;
  private final ManualPorts ports;
  private final SimulatedDisk disk;
  private final Map<String, Long> bootIds = new HashMap<>();
  private long bootId;
  private @Nullable Subsystems runtime;
  private @Nullable Behavior<NodeCommand> role;

  private NodeUnderTest(NodeSettings settings, RandomGenerator random, String... members) {
    this.settings = settings;
    List<Member> voters = new ArrayList<>();
    for (String member : members) {
      voters.add(new Member(NodeId.of(member), 1, "pekko://" + member));
    }
    this.configuration = new Configuration(voters);
    this.ports = new ManualPorts(random);
    this.disk = new SimulatedDisk(new Founded(group, ITSELF, 1, configuration));
  }

  /**
   * Creates a member that has an empty disk and is not running yet. Add data with {@link #put}, and
   * start it with {@link #recover}.
   *
   * @param random the source of its random timeouts
   * @param members the names of all members of the group, including {@code a}
   */
  public static NodeUnderTest of(NodeSettings settings, RandomGenerator random, String... members) {
    if (!List.of(members).contains(ITSELF.value())) {
      throw new IllegalArgumentException("the members must include 'a': " + List.of(members));
    }
    return new NodeUnderTest(settings, random, members);
  }

  // --- process starts

  /**
   * Adds a batch to the disk, as if an earlier run had written it. The member must not be running.
   */
  public NodeUnderTest put(LogBatch batch) {
    if (runtime != null) {
      throw new IllegalStateException("the member is running: use persist() instead of put()");
    }
    disk.add(batch);
    return this;
  }

  /**
   * Starts a new process, which reads the disk. The member assumes that the disk is not an outdated
   * copy, so it may vote without first having other members confirm that.
   */
  public NodeUnderTest recover() {
    if (runtime != null) {
      throw new IllegalStateException("member 'a' is already running");
    }
    bootId++;
    Subsystems fresh =
        new Subsystems(
            new NodeIdentity(group, ITSELF, 1, bootId, configuration),
            RoleSettings.withDefaults(settings),
            ports);
    runtime = fresh;
    role = new Recovering(fresh);
    RecoveredLog read = disk.read();
    deliver(
        new NodeCommand.Recovered(
            new RecoveredLog(read.founded(), read.snapshot(), read.batches(), true)));
    return this;
  }

  /**
   * Kills the process. Durable data stays, but the timers and the write in progress are lost. To
   * let that write survive, add it afterwards with {@link #put}.
   */
  public void crash() {
    running();
    runtime = null;
    role = null;
    ports.crash();
  }

  private Subsystems running() {
    Subsystems present = runtime;
    if (present == null) {
      throw new IllegalStateException("member 'a' does not run: recover() starts it");
    }
    return present;
  }

  // --- inputs

  /** Delivers any command to the member. */
  public void deliver(NodeCommand command) {
    running();
    Behavior<NodeCommand> present = role;
    if (present != null) {
      NodeCommand handed =
          command instanceof Envelope envelope ? WireForms.fromWire(envelope) : command;
      Behavior<NodeCommand> next = Behavior.interpretMessage(present, null, handed);
      if (next instanceof Role changed) {
        role = changed;
      }
    }
  }

  /**
   * Delivers a message from the current process of another member. If the message is a follower's
   * reply, its field {@code holdOffNanos} says how long the follower will refuse to vote for other
   * candidates. If that field is 0, this method sets it to the election timeout.
   */
  public void hear(String from, PeerMessage message) {
    deliver(new Envelope(headerFrom(from), withStickiness(message)));
  }

  private PeerMessage withStickiness(PeerMessage message) {
    long holdOffNanos = settings.electionTimeout().toNanos();
    if (message instanceof AppendReply reply && reply.holdOffNanos() == 0) {
      return new AppendReply(
          reply.term(),
          reply.sentNanos(),
          reply.success(),
          reply.previousIndex(),
          reply.index(),
          reply.conflictTerm(),
          holdOffNanos);
    }
    if (message instanceof HeartbeatReply reply && reply.holdOffNanos() == 0) {
      return new HeartbeatReply(
          reply.term(),
          reply.sentNanos(),
          reply.matchIndex(),
          reply.lastIndex(),
          holdOffNanos,
          reply.appliedIndex(),
          reply.awaitsStateAt(),
          reply.snapshotIndex(),
          reply.ownNanos(),
          reply.version(),
          reply.resultHash(),
          reply.differsAt());
    }
    return message;
  }

  /**
   * Delivers a message in its serialized form, as it arrives from the network.
   *
   * @param manifest the value of {@link EnvelopeSerializer#manifest} for the message
   */
  public void hearBytes(String manifest, byte[] bytes) {
    deliver((Envelope) new EnvelopeSerializer().fromBinary(bytes, manifest));
  }

  /**
   * Returns the header that a message from {@code peer} would have. A test can use it to build a
   * message with a wrong header.
   */
  public Header headerFrom(String peer) {
    return new Header(
        group, NodeId.of(peer), 1, bootIds.getOrDefault(peer, PEERS_BOOT_ID), ITSELF, 1, bootId);
  }

  /** Simulates a restart of another member, whose later messages carry the new boot id. */
  public void restarted(String peer, long newBootId) {
    bootIds.put(peer, newBootId);
  }

  /**
   * Advances the member's clock. Timers that become due do not fire until {@link #fire} is called.
   */
  public void elapse(Duration time) {
    ports.elapse(time.toNanos());
  }

  /**
   * Fires a timer now, whether it is due or not.
   *
   * @throws IllegalStateException if the timer is not running; the message lists the running timers
   */
  public void fire(Timeout timer) {
    if (!ports.timers().containsKey(timer)) {
      throw new IllegalStateException(
          timer + " is not armed; the armed timers are " + ports.timers());
    }
    ports.cancel(timer);
    deliver(timer);
  }

  /**
   * Makes the write in progress durable, and tells the member.
   *
   * @throws IllegalStateException if no write is in progress
   */
  public void persist() {
    ManualPorts.Write write = ports.endWrite();
    disk.add(write.batch());
    deliver(new NodeCommand.Persisted(write.ticket()));
  }

  /** Calls {@link #persist} until no write is in progress. */
  public void persistAll() {
    while (ports.writing() != null) {
      persist();
    }
  }

  /**
   * Makes the write in progress fail.
   *
   * @param stored whether the data reaches the disk despite the failure
   */
  public void failWrite(boolean stored, Throwable cause) {
    ManualPorts.Write write = ports.endWrite();
    if (stored) {
      disk.add(write.batch());
    }
    deliver(new NodeCommand.StorageFailed(cause));
  }

  /**
   * Applies the oldest entries that are committed but not yet applied, with the test acting as the
   * state machine.
   *
   * @param results computes the result of each command. It is not called for the protocol's own
   *     entries
   * @return the applied entries, or an empty list if none were waiting
   */
  public List<LogEntry> apply(Function<LogEntry, byte[]> results) {
    ManualPorts.Applying applying = ports.nextApplying();
    if (applying == null) {
      return List.of();
    }
    for (int i = 0; i < applying.entries().size(); i++) {
      LogEntry entry = applying.entries().get(i);
      byte[] result = entry.kind() == LogEntry.Kind.COMMAND ? results.apply(entry) : new byte[0];
      ClientRequest request = applying.requests().get(i);
      if (request != null) {
        request.complete(new Outcome.Committed(entry.index(), result));
      }
    }
    List<LogEntry> entries = applying.entries();
    deliver(new NodeCommand.Applied(entries.get(entries.size() - 1).index()));
    return entries;
  }

  /** Proposes a command as a client would. {@code then} receives the outcome once there is one. */
  public void propose(byte[] command, Consumer<Outcome> then) {
    deliver(new NodeCommand.Proposals(List.of(new ScriptedRequest(command, then))));
  }

  // --- outputs

  /** Returns all messages that the member has sent, oldest first. */
  public List<Envelope> sent() {
    return List.copyOf(ports.sent());
  }

  /** Returns the messages of one kind that were sent to the given member, oldest first. */
  public <M extends PeerMessage> List<M> sentTo(String member, Class<M> kind) {
    return ports.sent().stream()
        .filter(envelope -> envelope.header().to().value().equals(member))
        .map(Envelope::message)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  /** Clears the record of sent messages. */
  public void forgetSent() {
    ports.sent().clear();
  }

  /** Returns the batch that is being written, or null if there is none. */
  public @Nullable LogBatch writing() {
    ManualPorts.Write write = ports.writing();
    return write == null ? null : write.batch();
  }

  /** Returns the running timers, each with its deadline on the member's clock. */
  public Map<Timeout, Long> timers() {
    return Map.copyOf(ports.timers());
  }

  /**
   * Returns the member's requests to its state machine and storage, oldest first. The test answers
   * them.
   */
  public List<Asked> asked() {
    return List.copyOf(ports.asked());
  }

  /** Returns the alarms that the member has raised, which are problems that need an operator. */
  public List<String> alarms() {
    return List.copyOf(ports.alarms());
  }

  // --- state

  public RaftStatus.Role role() {
    return status().role();
  }

  /** Returns the term, vote, log, commit index and snapshot that the process has in memory. */
  public NodeState state() {
    return running().node().state();
  }

  public long term() {
    return state().term();
  }

  /** Returns this member's vote in its current term, or null if it has not voted. */
  public @Nullable NodeId vote() {
    return state().hardState().votedFor();
  }

  public long commitIndex() {
    return state().commitIndex();
  }

  public long appliedIndex() {
    return status().appliedIndex();
  }

  /** Returns the configuration that the member uses now. */
  public Configuration configuration() {
    return status().configuration();
  }

  public @Nullable Leadership leadership() {
    return ports.leadership();
  }

  public RaftStatus status() {
    RaftStatus[] answer = new RaftStatus[1];
    deliver(new NodeCommand.GetStatus(status -> answer[0] = status));
    return answer[0];
  }

  /** Returns the term and vote that would survive a crash now. */
  public HardState durableHardState() {
    return disk.hardState();
  }

  /** Returns the index of the last entry that would survive a crash now. */
  public long durableLastIndex() {
    return disk.lastIndex();
  }

  /** Returns all batches that would survive a crash now. */
  public List<LogBatch> durableBatches() {
    return disk.read().batches();
  }

  /** Returns the reading of the member's monotonic clock. */
  public long clockNanos() {
    return ports.monotonicNanos();
  }
}
