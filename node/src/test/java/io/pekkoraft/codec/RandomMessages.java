package io.pekkoraft.codec;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FetchSnapshot.Source;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.Resignation;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.message.WakeUp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Messages of every type, drawn from a seed. */
final class RandomMessages {
  private static final long LIMIT = 1L << 62;
  private final Random random;

  /**
   * One supplier for each type of message. For {@code ForwardReply}, there is one for each type of
   * outcome.
   */
  private final List<Supplier<PeerMessage>> makers;

  RandomMessages(long seed) {
    random = new Random(seed);
    makers = new ArrayList<>();
    makers.add(() -> new PeerMessage.PreVoteRequest(counter(), counter(), position()));
    makers.add(() -> new PeerMessage.PreVoteReply(counter(), counter(), verdict()));
    makers.add(() -> new PeerMessage.VoteRequest(counter(), position(), counter()));
    makers.add(() -> new PeerMessage.VoteReply(counter(), verdict()));
    makers.add(() -> new PeerMessage.OtherLife(counter()));
    makers.add(() -> new PeerMessage.Removed(counter(), position()));
    makers.add(() -> new PeerMessage.Introduction(counter(), position()));
    makers.add(() ->
        new PeerMessage.LivesHeard(
            counter(), NodeId.of("node-3"), longs(), random.nextBoolean(), random.nextLong()));
    makers.add(() ->
        new PeerMessage.Acknowledged(counter(), position(), position(), counter(), counter()));
    makers.add(() -> new PeerMessage.StillHere(counter(), longs()));
    makers.add(() -> new PeerMessage.ReadIndexRequest(counter(), counter(), random.nextBoolean()));
    makers.add(() -> new PeerMessage.ReadIndexReply(counter(), Math.max(1, counter()), counter()));
    makers.add(() -> new Resignation(counter()));
    makers.add(() -> new PeerMessage.TimeoutNow(counter(), counter(), position(), counter()));
    makers.add(() ->
        new PeerMessage.Heartbeat(
            counter(),
            counter(),
            random.nextLong(),
            counter(),
            counter(),
            random.nextLong(),
            0,
            List.of(),
            counter(),
            counter()));
    makers.add(() ->
        new PeerMessage.HeartbeatReply(
            counter(),
            random.nextLong(),
            counter(),
            counter(),
            counter(),
            counter(),
            counter(),
            counter(),
            random.nextLong(),
            random.nextInt(Integer.MAX_VALUE),
            random.nextInt(),
            counter()));
    makers.add(this::append);
    makers.add(() ->
        new PeerMessage.AppendReply(
            counter(),
            random.nextLong(),
            random.nextBoolean(),
            counter(),
            counter(),
            counter(),
            counter(),
            random.nextBoolean()));
    makers.add(() ->
        new PeerMessage.InstallSnapshot(
            counter(), snapshot(), counter(), bytes(300), random.nextLong(), counter()));
    makers.add(() ->
        new PeerMessage.InstallSnapshotReply(
            counter(), random.nextLong(), counter(), counter(), random.nextBoolean()));
    makers.add(() -> new FetchSnapshot(counter(), position(), List.of(new Source(node(), 7))));
    makers.add(() ->
        new Sleep(
            counter(),
            random.nextLong(),
            List.of(NodeId.of("node-2"), NodeId.of("node-3")).subList(0, random.nextInt(3))));
    makers.add(() -> new WakeUp(counter()));
    makers.add(() ->
        new LogEndReport(counter(), random.nextBoolean(), position(), List.of(NodeId.of("a"))));
    makers.add(() -> new FlushNotice(counter(), counter()));
    makers.add(() -> new Outvoted(counter(), counter(), List.of(NodeId.of("a"), NodeId.of("b"))));
    makers.add(() -> new SnapshotWanted(counter(), counter(), null, counter(), random.nextInt(99)));
    makers.add(() -> new SnapshotPart(counter(), snapshot(), counter(), bytes(300)));
    makers.add(() -> new PeerMessage.ForwardProposal(counter(), counter(), bytes(100)));
    makers.add(() ->
        new PeerMessage.ForwardProposal(
            counter(),
            List.of(
                new PeerMessage.Forwarded(counter(), bytes(100), LogEntry.Kind.COMMAND),
                new PeerMessage.Forwarded(
                    counter(),
                    new Bytes(new SkippedEntry(counter(), random.nextLong()).toPayload()),
                    LogEntry.Kind.SKIP))));
    for (Supplier<Outcome> outcome : outcomes()) {
      makers.add(() -> new PeerMessage.ForwardReply(counter(), counter(), outcome.get()));
    }
    makers.add(() ->
        new PeerMessage.ForwardReply(
            counter(),
            outcomes().stream()
                .map(outcome -> new PeerMessage.Answered(counter(), outcome.get()))
                .toList()));
  }

  private List<Long> longs() {
    return random.longs(random.nextInt(9)).boxed().toList();
  }

  private List<Supplier<Outcome>> outcomes() {
    return List.of(
        () -> new Outcome.NotLeader(random.nextBoolean() ? node() : null),
        () -> new Outcome.NoLeader("no leader is known"),
        () -> new Outcome.Overloaded(Duration.ofNanos(counter())),
        () -> new Outcome.Indeterminate("leadership was lost, für immer"),
        () -> new Outcome.Rejected(""),
        () -> new Outcome.TooLarge(counter()),
        () -> new Outcome.MemberFailed("disk"),
        () -> new Outcome.TimedOut(Duration.ofSeconds(3, 7)));
  }

  int types() {
    return makers.size();
  }

  Envelope envelope(int type) {
    return new Envelope(header(), makers.get(type).get());
  }

  /** A random counter; small ones are as likely as large ones. */
  long counter() {
    return random.nextLong() >>> (2 + random.nextInt(62));
  }

  private LogPosition position() {
    return new LogPosition(counter(), counter());
  }

  private VoteVerdict verdict() {
    VoteVerdict[] all = VoteVerdict.values();
    return all[random.nextInt(all.length)];
  }

  private NodeId node() {
    return NodeId.of("node-" + random.nextInt(5));
  }

  private Bytes bytes(int max) {
    byte[] bytes = new byte[random.nextInt(max)];
    random.nextBytes(bytes);
    return new Bytes(bytes);
  }

  private Header header() {
    GroupIdentity group = new GroupIdentity("shop", "orders-" + random.nextInt(3), 4);
    return new Header(group, node(), 2, random.nextInt(3), node(), 5, random.nextInt(3));
  }

  private PeerMessage append() {
    EntrySlice slice = slice();
    List<PeerMessage.Placed> placed = new ArrayList<>();
    for (LogEntry entry : slice.entries()) {
      if (random.nextBoolean()) {
        placed.add(new PeerMessage.Placed(entry.index(), counter()));
      }
    }
    return new PeerMessage.AppendEntries(
        counter(), slice, counter(), random.nextLong(), counter(), counter(), placed);
  }

  private EntrySlice slice() {
    LogPosition previous = new LogPosition(1 + counter() % (LIMIT / 2), counter() % (LIMIT / 2));
    long previousHash = random.nextLong();
    List<LogEntry> entries = new ArrayList<>();
    long hash = previousHash;
    long term = previous.term();
    for (int count = random.nextInt(8), i = 1; i <= count; i++) {
      term += random.nextInt(4) == 0 ? 1 + random.nextInt(1000) : 0;
      LogEntry.Kind kind = LogEntry.Kind.of((byte) random.nextInt(LogEntry.Kind.values().length));
      LogEntry entry =
          LogEntry.following(hash, previous.index() + i, term, kind, bytes(60).array());
      entries.add(random.nextInt(3) == 0 ? entry.forWitness() : entry);
      hash = entry.hash();
    }
    return new EntrySlice(previous, previousHash, entries);
  }

  private Configuration withLearner(List<Member> voters) {
    Member learner = new Member(NodeId.of("learner"), 1, "", random.nextBoolean());
    return new Configuration(voters, List.of(learner.onlyLearning(random.nextBoolean())));
  }

  private SnapshotDescriptor snapshot() {
    List<Member> voters = new ArrayList<>();
    for (int count = 1 + random.nextInt(5), i = 0; i < count; i++) {
      voters.add(
          new Member(
              NodeId.of("node-" + i),
              random.nextLong(),
              "pekko://shop@10.0.0." + i + ":1",
              random.nextInt(4) == 0));
    }
    return new SnapshotDescriptor(
        position(),
        random.nextLong(),
        random.nextBoolean() ? new Configuration(voters) : withLearner(voters),
        counter() + ".snapshot",
        counter(),
        Long.toHexString(random.nextLong()));
  }
}
