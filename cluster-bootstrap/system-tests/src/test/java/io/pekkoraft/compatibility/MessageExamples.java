package io.pekkoraft.compatibility;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.Resignation;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.message.WakeUp;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** An example of each peer and client message, with distinct values in its fields. */
final class MessageExamples {
  private static final String TRACE = "00-0123456789abcdef0123456789abcdef-0123456789abcdef-01 x=1";

  static final Header HEADER =
      new Header(
          new GroupIdentity("shop", "orders", 0x0102030405060708L),
          NodeId.of("node-1"),
          0x1111,
          -2,
          NodeId.of("node-2"),
          0x2222,
          Header.UNKNOWN_LIFE,
          /* features= */ 0b100_1011); // 5 on the wire, where the retired bits are inverted

  private MessageExamples() {}

  static Map<String, PeerMessage> ofMembers() {
    Map<String, PeerMessage> examples = new LinkedHashMap<>();
    examples.put("pre-vote-request", new PeerMessage.PreVoteRequest(8, 3, new LogPosition(7, 300)));
    examples.put("pre-vote-reply", new PeerMessage.PreVoteReply(8, 3, VoteVerdict.HOLD_OFF));
    examples.put("vote-request", new PeerMessage.VoteRequest(8, new LogPosition(7, 300), 0));
    examples.put(
        "vote-request-by-transfer", new PeerMessage.VoteRequest(8, new LogPosition(7, 300), 5));
    examples.put(
        "timeout-now", new PeerMessage.TimeoutNow(8, 5, new LogPosition(7, 300), 500_000_000));
    examples.put("vote-reply", new PeerMessage.VoteReply(8, VoteVerdict.LOG_BEHIND));
    examples.put("other-life", new PeerMessage.OtherLife(8));
    examples.put("heartbeat", new Heartbeat(8, 300, -5, 0, 500_000_000));
    examples.put(
        "heartbeat-with-shared-index",
        new Heartbeat(8, 300, -5, 0, 500_000_000, Heartbeat.NOTHING_PROVEN, 0, List.of(), 0, 290));
    examples.put("heartbeat-in-transfer", new Heartbeat(8, 300, -5, 5, 500_000_000, -7));
    examples.put(
        "heartbeat-reply",
        new PeerMessage.HeartbeatReply(8, -5, 299, 301, 500_000_000, 298, 250, 200, -7, 3, -9, 17));
    examples.put("append", new AppendEntries(8, slice(), 300, -5, 5, 500_000_000, List.of()));
    examples.put(
        "append-of-the-receiver's-request",
        new AppendEntries(
            8, slice(), 300, -5, 0, 500_000_000, List.of(new PeerMessage.Placed(301, 17))));
    examples.put(
        "probe",
        new AppendEntries(
            8, new EntrySlice(LogPosition.ZERO, 0, List.of()), 0, -5, 0, 1, List.of()));
    examples.put(
        "append-reply", new PeerMessage.AppendReply(8, -5, true, 300, 302, 0, 500_000_000));
    examples.put("append-refusal", new PeerMessage.AppendReply(8, -5, false, 300, 200, 6, 0));
    examples.put(
        "install",
        new PeerMessage.InstallSnapshot(8, snapshot(), 4096, new Bytes(ascii("part")), -5, 300));
    examples.put("install-reply", new PeerMessage.InstallSnapshotReply(8, -5, 300, 4096, true));
    examples.put(
        "forward-proposal", new PeerMessage.ForwardProposal(8, 17, new Bytes(ascii("put x 1"))));
    List<Outcome> outcomes =
        List.of(
            new Outcome.Committed(301, ascii("done")),
            new Outcome.NotLeader(NodeId.of("node-3")),
            new Outcome.NotLeader(null),
            new Outcome.NoLeader("none"),
            new Outcome.Overloaded(Duration.ofMillis(1500)),
            new Outcome.Indeterminate("lost"),
            new Outcome.Rejected("no"),
            new Outcome.TooLarge(1 << 20),
            new Outcome.MemberFailed("disk"),
            new Outcome.TimedOut(Duration.ofSeconds(3)));
    for (Outcome outcome : outcomes) {
      String name = outcome.getClass().getSimpleName();
      boolean again = examples.containsKey("forward-reply " + name);
      examples.put(
          "forward-reply " + name + (again ? " of nobody" : ""), new ForwardReply(8, 17, outcome));
    }
    examples.put(
        "forward-skip",
        new PeerMessage.ForwardProposal(
            8,
            List.of(
                new PeerMessage.Forwarded(
                    18, new Bytes(new SkippedEntry(42, 0x1122).toPayload()), LogEntry.Kind.SKIP))));
    examples.put(
        "forward-two",
        new PeerMessage.ForwardProposal(
            8,
            List.of(
                new PeerMessage.Forwarded(18, new Bytes(ascii("put x 1")), LogEntry.Kind.COMMAND),
                new PeerMessage.Forwarded(
                    19, new Bytes(ascii("put x 2")), LogEntry.Kind.COMMAND))));
    examples.put(
        "forward-two-one-traced",
        new PeerMessage.ForwardProposal(
            8,
            List.of(
                new PeerMessage.Forwarded(18, new Bytes(ascii("put x 1")), LogEntry.Kind.COMMAND),
                new PeerMessage.Forwarded(
                    19, new Bytes(ascii("put x 2")), LogEntry.Kind.COMMAND, TRACE))));
    examples.put(
        "forward-reply-to-two",
        new ForwardReply(
            8,
            List.of(
                new PeerMessage.Answered(19, new Outcome.NoLeader("none")),
                new PeerMessage.Answered(18, new Outcome.Rejected("no")))));
    examples.put(
        "lives-heard", new PeerMessage.LivesHeard(8, NodeId.of("node-3"), List.of(-5L, 5L), true));
    examples.put(
        "acknowledged",
        new PeerMessage.Acknowledged(
            8, new LogPosition(7, 300), new LogPosition(6, 290), 1_048_583, 2_097_154));
    examples.put("still-here", new PeerMessage.StillHere(8, List.of(-5L)));
    examples.put(
        "one-life-ends",
        new PeerMessage.LivesHeard(8, NodeId.of("node-3"), List.of(-5L, 5L), true, -5L));
    examples.put("removed", new PeerMessage.Removed(8, new LogPosition(7, 300)));
    examples.put("introduction", new PeerMessage.Introduction(8, new LogPosition(7, 300)));
    examples.put("read-index-request", new PeerMessage.ReadIndexRequest(8, 17, true));
    examples.put("read-index-request-traced", new PeerMessage.ReadIndexRequest(8, 17, true, TRACE));
    examples.put("read-index-reply", new PeerMessage.ReadIndexReply(8, 17, 300));
    examples.put(
        "forward-members",
        new PeerMessage.ForwardProposal(
            8,
            List.of(
                new PeerMessage.Forwarded(
                    19,
                    new Bytes(
                        new WantedMembers(configuration("x"), configuration("y"), 5_000_000_000L)
                            .toBytes()),
                    LogEntry.Kind.CONFIGURATION))));
    examples.put(
        "heartbeat-with-results",
        new Heartbeat(8, 300, -5, 0, 500_000_000, -7, 300, List.of(5, -6), 301, 0));
    examples.put(
        "fetch-snapshot",
        new FetchSnapshot(
            8,
            new LogPosition(7, 300),
            List.of(new FetchSnapshot.Source(NodeId.of("node-3"), -7))));
    examples.put("snapshot-wanted", new SnapshotWanted(8, 300, null, 0, 4096));
    examples.put("snapshot-part-wanted", new SnapshotWanted(8, 300, snapshot(), 4096, 4096));
    examples.put("snapshot-part", new SnapshotPart(8, snapshot(), 4096, new Bytes(ascii("part"))));
    examples.put("no-snapshot-yet", SnapshotPart.none(8));
    examples.put("sleep", new Sleep(8, -5, List.of(NodeId.of("node-3"))));
    examples.put("resignation", new Resignation(8));
    examples.put(
        "outvoted", new Outvoted(8, 300, List.of(NodeId.of("node-1"), NodeId.of("node-3"))));
    examples.put(
        "log-end",
        new LogEndReport(
            8, true, new LogPosition(7, 300), List.of(NodeId.of("node-1"), NodeId.of("node-3"))));
    examples.put("wake-up", new WakeUp(8));
    examples.put("flush-notice", new FlushNotice(8, 300));
    return examples;
  }

  private static EntrySlice slice() {
    LogEntry one = LogEntry.following(0x99, 301, 7, LogEntry.Kind.COMMAND, ascii("put x 1"));
    LogEntry two = LogEntry.following(one.hash(), 302, 8, LogEntry.Kind.NO_OP, new byte[0]);
    return new EntrySlice(new LogPosition(7, 300), 0x99, List.of(one, two));
  }

  static Map<String, ClientMessage> ofClients() {
    Map<String, ClientMessage> examples = new LinkedHashMap<>();
    Bytes command = new Bytes(ascii("put x 1"));
    examples.put(
        "requests",
        new ClientMessage.Requests(
            "orders",
            List.of(
                new ClientMessage.Request(17, LogEntry.Kind.COMMAND, command, null, 5_000),
                read(18, ReadConsistency.linearizable()),
                read(19, ReadConsistency.lease()),
                read(20, ReadConsistency.atMost(Duration.ofMillis(7))),
                read(21, ReadConsistency.local()),
                read(22, ReadConsistency.notBefore(300)))));
    examples.put(
        "request-traced",
        new ClientMessage.Requests(
            "orders",
            List.of(
                new ClientMessage.Request(
                    17, LogEntry.Kind.COMMAND, command, null, 5_000, TRACE))));
    examples.put("look", new ClientMessage.Look("orders", List.of(17L, 19L)));
    examples.put(
        "outcomes",
        new ClientMessage.Outcomes(
            List.of(new PeerMessage.Answered(17, new Outcome.NoLeader("none")))));
    examples.put("part", new ClientMessage.Part(17, 301, 4_000_000, 1_000_000, command));
    examples.put(
        "view",
        new ClientMessage.View(
            8, 300, "pekko://shop@h:1", "why", List.of("pekko://shop@h:2"), List.of(17L, 19L)));
    long epoch = HEADER.group().incarnation();
    examples.put(
        "requests-in-epoch",
        new ClientMessage.Requests("orders", List.of(read(21, ReadConsistency.local())), epoch));
    examples.put(
        "view-in-epoch",
        new ClientMessage.View(8, 300, "pekko://shop@h:1", "", List.of(), List.of(), epoch));

    examples.put(
        "view-with-configuration",
        new ClientMessage.View(
            8, 300, "", "", List.of(), List.of(), epoch, configuration("pekko://shop@h:1")));
    return examples;
  }

  private static ClientMessage.Request read(long id, ReadConsistency consistency) {
    return new ClientMessage.Request(
        id, LogEntry.Kind.COMMAND, new Bytes(ascii("get x")), consistency, 5_000);
  }

  private static SnapshotDescriptor snapshot() {
    return new SnapshotDescriptor(
        new LogPosition(7, 300),
        ChainHash.EMPTY,
        configuration("pekko://shop@10.0.0.1:7355"),
        "300-7.snapshot",
        5000,
        "00ffabcd");
  }

  static Configuration configuration(String address) {
    return new Configuration(List.of(new Member(NodeId.of("node-1"), 0x1111, address)));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
