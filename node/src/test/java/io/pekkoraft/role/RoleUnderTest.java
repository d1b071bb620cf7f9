package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.Acknowledged;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodeIdentity;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.state.NodeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Drives member {@code a} of a group one message at a time, with a heartbeat interval of 100 ms and
 * an election timeout of 1000 ms. The test kit's {@code NodeUnderTest} cannot be used here, because
 * the test kit depends on this module. Besides, the tests that use this class need to inspect the
 * role, send it signals, and fire timers that are not armed.
 */
public final class RoleUnderTest {
  public static final NodeId A = NodeId.of("a");
  public static final NodeId B = NodeId.of("b");
  public static final NodeId C = NodeId.of("c");
  public static final GroupIdentity GROUP = new GroupIdentity("cluster", "group", 1);
  public static final long MILLI = 1_000_000;
  static final long OWN_BOOT_ID = 1;

  public static final NodeSettings SETTINGS = settings(16, 1 << 20);

  /** The period of leader stickiness with these settings. */
  public static final long STICKY_NANOS = SETTINGS.electionTimeoutNanos();

  public final RecordingPorts ports;
  public final Subsystems subsystems;
  public final NodeContext runtime;
  private final Map<NodeId, Long> bootIds = new HashMap<>();

  /** The features that the peers advertise. */
  public long features = Feature.ALL;

  private final Configuration configuration;
  private Behavior<NodeCommand> role;
  private int persisted;

  public RoleUnderTest(NodeSettings settings, long startNanos, String... members) {
    this(settings, startNanos, configuration(members));
  }

  public RoleUnderTest(NodeSettings settings, long startNanos, Configuration configuration) {
    this(RoleSettings.withDefaults(settings), startNanos, configuration);
  }

  public RoleUnderTest(RoleSettings settings, long startNanos, Configuration configuration) {
    this.ports = new RecordingPorts(startNanos);
    this.configuration = configuration;
    subsystems =
        new Subsystems(new NodeIdentity(GROUP, A, 1, OWN_BOOT_ID, configuration), settings, ports);
    runtime = subsystems.node();
    role = new Recovering(subsystems);
  }

  /** Returns a follower that has just started with this term and log. */
  public static RoleUnderTest follower(long term, LogEntry... log) {
    return recovered(new RoleUnderTest(SETTINGS, 0, "a", "b", "c"), term, log);
  }

  public static RoleUnderTest recovered(RoleUnderTest node, long term, LogEntry... log) {
    HardState hardState = new HardState(term, null).holdingOffFor(STICKY_NANOS);
    LogBatch batch = new LogBatch(hardState, null, 0, List.of(log));
    return node.recover(List.of(batch));
  }

  public RoleUnderTest recover(List<LogBatch> batches) {
    Founded founded = new Founded(GROUP, A, 1, configuration);
    deliver(new NodeCommand.Recovered(new RecoveredLog(founded, null, batches, false)));
    forgetSent(); // drops the messages that a member sends to its peers at each start
    return this;
  }

  /**
   * Completes the stale disk check, in which a member that has just started asks its peers what it
   * had acknowledged before. Here every peer answers that it knows of no acknowledgement.
   */
  public void greeted() {
    for (Member member : configuration.voters()) {
      if (!member.id().equals(A)) {
        from(
            member.id(),
            new Acknowledged(
                0, LogPosition.ZERO, LogPosition.ZERO, /* knownStart= */ 0, /* ownStart= */ 0));
      }
    }
    persistAll();
    forgetSent();
  }

  /** Returns a leader in {@code term + 1} whose no-op entry is durable. */
  public static RoleUnderTest leader(long term, LogEntry... log) {
    return recovered(new RoleUnderTest(SETTINGS, 0, "a", "b", "c"), term, log).win().persistAll();
  }

  /**
   * Lets the member time out and win the election. The write of the no-op entry is left pending.
   */
  public RoleUnderTest win() {
    greeted();
    elapse(2_000);
    fire(Timeout.ELECTION);
    for (Envelope asked : sentOf(PreVoteRequest.class)) {
      PreVoteRequest request = (PreVoteRequest) asked.message();
      from(
          asked.header().to(),
          new PreVoteReply(request.term(), request.round(), VoteVerdict.GRANT));
    }
    persistAll();
    for (Member member : configuration.voters()) {
      if (!member.id().equals(A)) {
        from(member.id(), new VoteReply(state().term(), VoteVerdict.GRANT));
      }
    }
    return this;
  }

  // --- driving the member

  @SuppressWarnings({"NullAway", "ReferenceEquality"}) // a role never touches the context
  public void deliver(NodeCommand command) {
    Behavior<NodeCommand> next = ((Role) role).receive(null, command);
    if (next != Behaviors.<NodeCommand>same()) {
      role = next;
    }
  }

  @SuppressWarnings("NullAway") // a role never touches the context
  void signal(Signal signal) {
    ((Role) role).receiveSignal(null, signal);
  }

  public void from(NodeId peer, PeerMessage message) {
    deliver(new Envelope(headerFrom(peer), message));
  }

  public void from(NodeId peer, Messages.Builder message) {
    from(peer, message.build());
  }

  public Header headerFrom(NodeId peer) {
    return new Header(
        GROUP, peer, 1, bootIds.getOrDefault(peer, 100L), A, 1, OWN_BOOT_ID, features);
  }

  public void restart(NodeId peer, long bootId) {
    bootIds.put(peer, bootId);
  }

  public void elapse(long millis) {
    ports.now += millis * MILLI;
  }

  public void fire(Timeout timeout) {
    deliver(timeout);
  }

  /** Lets this many heartbeat intervals pass, and fires the timer after each. */
  public void beat(int times) {
    for (int i = 0; i < times; i++) {
      elapse(SETTINGS.heartbeatInterval().toMillis());
      fire(Timeout.HEARTBEAT);
    }
  }

  /** Completes the write in flight. */
  public void persist() {
    deliver(new NodeCommand.Persisted(ports.writes.get(persisted++).ticket()));
  }

  public RoleUnderTest persistAll() {
    while (persisted < ports.writes.size()) {
      persist();
    }
    return this;
  }

  // --- inspecting the member

  public Role role() {
    return (Role) role;
  }

  public RaftStatus.Role kind() {
    return role().kind();
  }

  public NodeState state() {
    return runtime.state();
  }

  public List<LogEntry> log() {
    List<LogEntry> entries = new ArrayList<>();
    for (long i = state().log().firstIndex(); i <= state().log().lastIndex(); i++) {
      entries.add(state().log().entry(i));
    }
    return entries;
  }

  public List<PeerMessage> sent() {
    return ports.sent.stream().map(Envelope::message).toList();
  }

  public List<Envelope> sentOf(Class<? extends PeerMessage> type) {
    return ports.sent.stream().filter(sent -> type.isInstance(sent.message())).toList();
  }

  public <T extends PeerMessage> List<T> sentTo(NodeId to, Class<T> type) {
    return ports.sent.stream()
        .filter(sent -> sent.header().to().equals(to))
        .map(Envelope::message)
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }

  public <T extends PeerMessage> T lastTo(NodeId to, Class<T> type) {
    List<T> all = sentTo(to, type);
    if (all.isEmpty()) {
      throw new AssertionError("no " + type.getSimpleName() + " to " + to + " in " + sent());
    }
    return all.get(all.size() - 1);
  }

  public Forwarded lastForwardedTo(NodeId leader) {
    List<Forwarded> requests = lastTo(leader, ForwardProposal.class).requests();
    return requests.get(requests.size() - 1);
  }

  /**
   * Returns the last outcome that was sent to {@code member} in reply to a request that it had
   * forwarded.
   */
  public Outcome lastOutcomeTo(NodeId member) {
    List<Answered> outcomes = lastTo(member, ForwardReply.class).outcomes();
    return outcomes.get(outcomes.size() - 1).outcome();
  }

  public void forgetSent() {
    ports.sent.clear();
  }

  // --- test data

  public static NodeSettings settings(int maxAppendEntries, long retainedLogBytes) {
    return new NodeSettings(
        Duration.ofMillis(100),
        Duration.ofMillis(1000),
        /* driftBound= */ 0.1,
        maxAppendEntries,
        /* maxAppendBytes= */ 1 << 20,
        /* maxInflightAppends= */ 3,
        /* maxCommandBytes= */ 1 << 16,
        /* maxUncommittedBytes= */ 1 << 20,
        retainedLogBytes,
        /* snapshotPartBytes= */ 4);
  }

  public static Configuration configuration(String... members) {
    List<Member> voters = new ArrayList<>();
    for (String member : members) {
      voters.add(new Member(NodeId.of(member), 1, "pekko://" + member));
    }
    return new Configuration(voters);
  }

  /** Returns a log whose entries have these terms, starting at index 1. */
  public static LogEntry[] terms(long... terms) {
    LogEntry[] entries = new LogEntry[terms.length];
    long hash = ChainHash.EMPTY;
    for (int i = 0; i < terms.length; i++) {
      entries[i] =
          LogEntry.following(hash, i + 1, terms[i], LogEntry.Kind.COMMAND, new byte[] {(byte) i});
      hash = entries[i].hash();
    }
    return entries;
  }

  /** Returns the entries after index {@code previous}, up to and including {@code last}. */
  public static EntrySlice slice(LogEntry[] log, int previous, int last) {
    LogPosition position = previous == 0 ? LogPosition.ZERO : log[previous - 1].position();
    long hash = previous == 0 ? ChainHash.EMPTY : log[previous - 1].hash();
    return new EntrySlice(position, hash, List.of(log).subList(previous, last));
  }
}
