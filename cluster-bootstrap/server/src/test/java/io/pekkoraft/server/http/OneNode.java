package io.pekkoraft.server.http;

import io.pekkoraft.admin.files.AdminToken;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.server.http.limits.HeapShares;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.security.HttpProtection;
import io.pekkoraft.server.kv.KeyValueStore;
import io.pekkoraft.server.kv.ServerState;
import io.pekkoraft.structures.Structures;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** A fake single-member group that commits at once, unless a test makes it refuse or hang. */
final class OneNode implements ServedNode, RaftGroup {
  static final String ADMIN_TOKEN = "of-the-data-directory";

  /** The header with which a request administers this node. */
  static final RawHeader ADMINISTRATOR = RawHeader.create("Authorization", "Bearer " + ADMIN_TOKEN);

  final ServerState state = new ServerState();
  final KeyValueStore store = state.store();
  volatile AdminToken adminToken = new AdminToken(Path.of("/data/a/http-token"), ADMIN_TOKEN);
  volatile NodeLimits limits = new NodeLimits(state, new HeapShares(512 << 20));
  long index;
  boolean formed = true;
  volatile boolean silent;
  volatile @Nullable ReadConsistency asked;
  volatile Map<NodeId, String> moved = Map.of();
  volatile NodeId id = NodeId.of("a");
  volatile @Nullable NodeId leader = NodeId.of("b");
  volatile String leaderHttp = "127.0.0.1:8082";
  volatile RaftStatus.Role role = RaftStatus.Role.FOLLOWER;
  @Nullable Outcome refusal;
  volatile long epoch = 1;
  volatile long term = 3;

  /** If set, every non-local read is refused with this outcome. */
  volatile @Nullable Outcome cutOff;

  /** The outcomes of the next proposals. An empty element lets its proposal commit. */
  final Queue<Optional<Outcome>> refusals = new ArrayDeque<>();

  /**
   * If set, simulates lag: this field is the leader's state, to which commands are applied at once.
   * They are applied to the local state only before a linearizable read.
   */
  volatile @Nullable ServerState leaderAhead;

  private final Queue<Runnable> unapplied = new ArrayDeque<>();
  private final Map<String, Once> once = new HashMap<>();
  volatile @Nullable StoppedApplying stopped;
  volatile String httpHost = "127.0.0.1";
  volatile Duration offered = Duration.ZERO;
  volatile Duration remembered = Duration.ZERO;
  volatile Configuration members =
      new Configuration(List.of(new Member(NodeId.of("a"), 1, "pekko://s@h:1")));
  List<MemberProgress> progress = List.of();
  boolean removed;
  volatile @Nullable Duration age = Duration.ZERO;
  volatile @Nullable MembershipOutcome refusedMembers;
  volatile byte[] backup = {};
  private Duration logTime = Duration.ZERO;

  @Override
  public synchronized CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    offered = timeout;
    if (silent) {
      return new CompletableFuture<>();
    }
    if (refusal != null) {
      return CompletableFuture.completedFuture(refusal);
    }
    Optional<Outcome> next = refusals.isEmpty() ? Optional.empty() : refusals.remove();
    if (next.isPresent()) {
      return CompletableFuture.completedFuture(next.get());
    }
    Now now = new Now(++index, logTime);
    ServerState ahead = leaderAhead;
    if (ahead != null) {
      unapplied.add(() -> state.apply(now, command));
    }
    return CompletableFuture.completedFuture(
        new Outcome.Committed(index, (ahead == null ? state : ahead).apply(now, command)));
  }

  @Override
  public synchronized CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    offered = timeout;
    asked = consistency;
    Outcome alone = cutOff;
    if (alone != null && !(consistency instanceof ReadConsistency.Local)) {
      return CompletableFuture.completedFuture(new ReadOutcome.Refused(alone));
    }
    if (silent) {
      return new CompletableFuture<>();
    }
    while (consistency instanceof ReadConsistency.Linearizable && !unapplied.isEmpty()) {
      unapplied.remove().run();
    }
    return CompletableFuture.completedFuture(
        refusal != null
            ? new ReadOutcome.Refused(refusal)
            : new ReadOutcome.Answered(index, state.query(query)));
  }

  /** Advances log time by applying a timer entry. */
  synchronized void elapse(Duration more) {
    logTime = logTime.plus(more);
    index++;
    state.timer(new Now(index, logTime), "pekko-raft.structures");
  }

  /** A command context without sessions, timers or effects. */
  private record Now(long index, Duration time) implements CommandContext {
    @Override
    public int version() {
      return 1;
    }

    @Override
    public long term() {
      return 1;
    }

    @Override
    public long session() {
      return 0;
    }

    @Override
    public void startTimer(String name, Duration after) {}

    @Override
    public void cancelTimer(String name) {}

    @Override
    public void effect(byte[] content) {}
  }

  @Override
  public CompletionStage<Outcome> proposeInTerm(long term, byte[] command, Duration timeout) {
    return propose(command, timeout);
  }

  /** Idempotency keys never expire in this fake. */
  @Override
  public CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout) {
    this.remembered = remembered;
    return once.computeIfAbsent(key, first -> new Once(command, propose(command, timeout)))
        .answerTo(command);
  }

  @SuppressWarnings("ArrayRecordComponent") // compared by its content
  private record Once(byte[] command, CompletionStage<Outcome> answer) {
    CompletionStage<Outcome> answerTo(byte[] other) {
      return Arrays.equals(command, other)
          ? answer
          : CompletableFuture.completedFuture(new Outcome.Rejected("another command"));
    }
  }

  /** Succeeds only for the entry in {@link #stopped}. */
  @Override
  public CompletionStage<Outcome> skip(long entry, long chainHash, Duration timeout) {
    StoppedApplying at = stopped;
    return CompletableFuture.completedFuture(
        at != null && at.index() == entry && at.chainHash() == chainHash
            ? new Outcome.Committed(entry + 1, new byte[0])
            : new Outcome.Rejected("another chain hash"));
  }

  @Override
  public CompletionStage<Long> snapshot(Duration timeout) {
    return CompletableFuture.completedFuture(index);
  }

  @Override
  public CompletionStage<InputStream> backup(Duration timeout) {
    return backup.length == 0
        ? CompletableFuture.failedFuture(new IOException("no snapshot: the disk is full"))
        : CompletableFuture.completedFuture(new ByteArrayInputStream(backup));
  }

  @Override
  public CompletionStage<InputStream> staleBackup(Duration timeout) {
    return backup(timeout);
  }

  @Override
  public @Nullable Leadership leadership() {
    return null;
  }

  @Override
  public CompletionStage<TransferOutcome> transferLeadership(
      @Nullable NodeId to, Duration timeout) {
    return CompletableFuture.completedFuture(
        to == null ? new TransferOutcome.NotLeader(null) : new TransferOutcome.Transferred(to, 4));
  }

  @Override
  public CompletionStage<MembershipOutcome> changeMembers(
      Configuration expected, Configuration wanted, Duration timeout) {
    MembershipOutcome refused = refusedMembers;
    if (refused != null) {
      return CompletableFuture.completedFuture(refused);
    }
    members = wanted;
    return CompletableFuture.completedFuture(new MembershipOutcome.Changed(7, wanted));
  }

  @Override
  public CompletionStage<Done> stop(Duration timeout) {
    return CompletableFuture.completedFuture(Done.done());
  }

  @Override
  public CompletionStage<Explanation> why() {
    return status(members.withAddresses(one -> moved.getOrDefault(one.id(), one.address())))
        .thenApply(Explanation::new);
  }

  @Override
  public CompletionStage<RaftStatus> status() {
    return status(members);
  }

  private CompletionStage<RaftStatus> status(Configuration shown) {
    return CompletableFuture.completedFuture(
        new RaftStatus(
            new GroupIdentity("demo", "kv", 1),
            id,
            role,
            term,
            leader,
            index,
            index,
            index,
            index,
            1,
            0,
            shown,
            "a \"quoted\" reason",
            stopped,
            progress,
            "c is gone",
            removed,
            age,
            1,
            Set.of()));
  }

  @Override
  public boolean isSuccessor() {
    return term >= GroupIdentity.TERMS;
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public RaftClient inEpoch(long wanted) {
    if (wanted != 0 && wanted != epoch) {
      throw new UnsupportedOperationException("this fake serves only its present epoch");
    }
    return this;
  }

  @Override
  public WaitingEffects waitingEffects() {
    return new WaitingEffects(0, List.of());
  }

  @Override
  public CompletionStage<Outcome> giveUpEffect(String effect, Duration timeout) {
    return CompletableFuture.completedFuture(Refusals.NO_SUCH_EFFECT);
  }

  @Override
  public String record() {
    return "";
  }

  @Override
  public RaftSession session(Duration timeToLive) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Long> backup(Path file, Duration timeout) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Long> incrementalBackup(Path file, Duration timeout) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Long> staleBackup(Path file, Duration timeout) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Runnable subscribe(Consumer<? super GroupEvent> listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Runnable subscribe(ActorRef<? super GroupEvent> subscriber) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Source<GroupEvent, NotUsed> events() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Identity identity() {
    return new Identity("demo", "kv", id, 1);
  }

  @Override
  public @Nullable RaftGroup group() {
    return formed ? this : null;
  }

  @Override
  public String whyNotStarted() {
    return "waiting for b";
  }

  @Override
  public KeyValueStore store() {
    return store;
  }

  @Override
  public Structures structures() {
    return state.structures();
  }

  @Override
  public NodeLimits limits() {
    return limits;
  }

  @Override
  public String metrics() {
    return "index " + index + "\n";
  }

  @Override
  public HttpProtection protection() {
    return HttpProtection.none().withAdminToken(adminToken);
  }

  @Override
  public String httpHost() {
    return httpHost;
  }

  @Override
  public @Nullable String httpAddress(NodeId member) {
    return member.equals(NodeId.of("b")) ? leaderHttp : null;
  }

  @Override
  public String transport(String address) {
    return "a connection";
  }
}
