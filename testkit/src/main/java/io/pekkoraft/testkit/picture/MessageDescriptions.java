package io.pekkoraft.testkit.picture;

import static io.pekkoraft.testkit.picture.MessageDescription.reply;
import static io.pekkoraft.testkit.picture.MessageDescription.request;

import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.Acknowledged;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.Introduction;
import io.pekkoraft.message.PeerMessage.LivesHeard;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.PeerMessage.Removed;
import io.pekkoraft.message.PeerMessage.StillHere;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.Resignation;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.message.WakeUp;
import io.pekkoraft.observe.FlightRecord;
import io.pekkoraft.testkit.picture.MessageDescription.FromHeader;
import io.pekkoraft.testkit.picture.Recording.Kind;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Describes how each protocol message is drawn in a {@code Picture}. The descriptions are used both
 * for simulated runs and for the {@link FlightRecord}s of real members.
 */
@InternalApi
public final class MessageDescriptions {
  private static final int COMMANDS_SHOWN = 8;

  private static final FromHeader NUMBER = FlightRecord.Message::number;
  private static final FromHeader INDEX = FlightRecord.Message::index;
  private static final FromHeader VERDICT = h -> VoteVerdict.of((byte) h.detail()).name();

  private static final String SENT = "sent by its clock, ns";
  private static final String REQUEST_SENT = "of the one sent at, ns";

  private static final List<MessageDescription<?>> DESCRIPTIONS =
      List.of(
          request(PreVoteRequest.class, "pre-vote? {term}", "pre-vote")
              .field("round", PreVoteRequest::round, NUMBER)
              .field("end of log", m -> m.last().toString(), INDEX),
          reply(PreVoteReply.class, "{verdict} {term}", "pre-vote")
              .field("round", PreVoteReply::round, NUMBER)
              .field("verdict", m -> m.verdict().name(), VERDICT),
          request(VoteRequest.class, "vote? {term}", "vote")
              .field("end of log", m -> m.last().toString(), INDEX)
              .field("transfer", m -> transfer(m.transferId())),
          reply(VoteReply.class, "{verdict} {term}", "vote")
              .field("verdict", m -> m.verdict().name(), VERDICT),
          request(TimeoutNow.class, "stand now", "transfer")
              .field("transfer", TimeoutNow::transferId)
              .field("end of log", m -> m.last().toString(), INDEX),
          request(Heartbeat.class, "heartbeat", "heartbeat")
              .field("commit", Heartbeat::commitIndex, INDEX)
              .field(SENT, Heartbeat::sentNanos, NUMBER)
              .field("transfer", m -> transfer(m.transferId())),
          reply(HeartbeatReply.class, "alive {match}", "heartbeat")
              .field(REQUEST_SENT, HeartbeatReply::sentNanos, NUMBER)
              .field("match", HeartbeatReply::matchIndex, INDEX)
              .field("last", HeartbeatReply::lastIndex),
          request(AppendEntries.class, "append {entries}", "append")
              .field("after", m -> m.slice().previous().toString())
              .field(
                  "entries",
                  m -> indexes(m.slice().lastIndex(), m.slice().entries().size()),
                  h -> indexes(h.index(), h.detail()))
              .field("terms of entries", m -> terms(m.slice()))
              .field("commit", AppendEntries::commitIndex)
              .field(SENT, AppendEntries::sentNanos, NUMBER)
              .field("transfer", m -> transfer(m.transferId()))
              .commands((m, commands) ->
                  inWords(
                      m.slice().entries().stream()
                          .map(one -> commands.apply(one.kind(), requestOf(one)))))
              .field("the receiver's requests", MessageDescriptions::placed),
          reply(AppendReply.class, "{success} {index}", "append")
              .field(REQUEST_SENT, AppendReply::sentNanos, NUMBER)
              .field("success", m -> has(m.success()), h -> has(h.detail() == 1))
              .field("after", AppendReply::previousIndex)
              .field("index", AppendReply::index, INDEX)
              .field(
                  "conflicting term", m -> m.conflictTerm() == 0 ? null : (Long) m.conflictTerm()),
          request(InstallSnapshot.class, "snapshot {snapshot}", "snapshot")
              .field("snapshot", m -> position(m.snapshot()), INDEX)
              .field("offset", InstallSnapshot::offset)
              .field("bytes", m -> (long) m.bytes().length())
              .field("of bytes", m -> m.snapshot().length())
              .field(SENT, InstallSnapshot::sentNanos, NUMBER)
              .field("transfer", m -> transfer(m.transferId())),
          reply(InstallSnapshotReply.class, "has {next offset}", "snapshot")
              .field(REQUEST_SENT, InstallSnapshotReply::sentNanos, NUMBER)
              .field("snapshot", InstallSnapshotReply::snapshotIndex, INDEX)
              .field("next offset", InstallSnapshotReply::nextOffset)
              .field("done", m -> yes(m.done()), h -> yes(h.detail() == 1)),
          request(OtherLife.class, "I have started", "other"),
          request(ForwardProposal.class, "forward {request}", "forward")
              .field(
                  "request",
                  m -> firstFew(m.requests().stream().map(one -> Long.toString(one.requestId()))),
                  NUMBER)
              .field(
                  "bytes",
                  m -> m.requests().stream().mapToLong(one -> one.command().length()).sum())
              .commands((m, commands) ->
                  inWords(
                      m.requests().stream()
                          .map(one -> commands.apply(one.kind(), one.command().array())))),
          reply(ForwardReply.class, "{outcome}", "forward")
              .field(
                  "request",
                  m -> firstFew(m.outcomes().stream().map(one -> Long.toString(one.requestId()))),
                  NUMBER)
              .field(
                  "outcome",
                  m -> firstFew(m.outcomes().stream().map(one -> OutcomeWords.of(one.outcome())))),
          request(LivesHeard.class, "duplicate process?", "other")
              .field("of", m -> m.member().value())
              .field("boot ids", m -> (long) m.lives().size())
              .field("two run", m -> yes(m.doubted())),
          reply(StillHere.class, "still here", "other")
              .field("beside", m -> (long) m.others().size()),
          request(Acknowledged.class, "you confirmed {promised}", "other")
              .field("promised", m -> m.promised().toString(), INDEX)
              .field("committed", m -> m.committed().toString(), INDEX),
          request(Removed.class, "you are removed", "other")
              .field("committed", m -> m.committed().toString(), INDEX),
          request(Introduction.class, "a member by {members}", "other")
              .field("members", m -> m.members().toString()),
          request(ReadIndexRequest.class, "read index? {round}", "forward")
              .field("round", ReadIndexRequest::round, NUMBER)
              .field("by lease", m -> yes(m.byLease())),
          reply(ReadIndexReply.class, "read {index}", "forward")
              .field("round", ReadIndexReply::round, NUMBER)
              .field("index", ReadIndexReply::index, INDEX),
          request(FetchSnapshot.class, "fetch {up to}", "snapshot")
              .field("up to", m -> m.last().toString())
              .field("from", MessageDescriptions::sources),
          request(SnapshotWanted.class, "part? {offset}", "snapshot")
              .field("index", SnapshotWanted::index, INDEX)
              .field("snapshot", m -> position(m.snapshot()), INDEX)
              .field("offset", SnapshotWanted::offset)
              .field("bytes", m -> (long) m.maxBytes()),
          reply(SnapshotPart.class, "part {offset}", "snapshot")
              .field("snapshot", m -> position(m.snapshot()), INDEX)
              .field("offset", SnapshotPart::offset)
              .field("bytes", m -> (long) m.bytes().length())
              .field("of bytes", m -> length(m.snapshot())),
          request(Sleep.class, "sleep", "other"),
          request(WakeUp.class, "wake up", "other"),
          request(Outvoted.class, "outvoted", "other")
              .field("index", Outvoted::index, INDEX)
              .field("majority", verdict -> verdict.majority().size()),
          request(LogEndReport.class, "log ends at {index}", "other")
              .field("index", end -> end.last().index(), INDEX),
          request(Resignation.class, "resign", "other"),
          request(FlushNotice.class, "flushed {index}", "other")
              .field("index", FlushNotice::index, INDEX));

  /** The kinds of messages, as a {@link Recording} needs them. */
  public static final List<Kind> KINDS =
      DESCRIPTIONS.stream().map(MessageDescription::kind).toList();

  /**
   * The values that a picture shows of one message. They do not include the payload's bytes.
   *
   * @param kind the index of the message's kind in {@link #KINDS}
   * @param values one for each field of the kind; null for a field that is not shown
   */
  @SuppressWarnings("ArrayRecordComponent") // handed over once, never compared
  public record Words(int kind, @Nullable Object[] values) {}

  private MessageDescriptions() {}

  /**
   * @param commands describes the command in a payload, or returns an empty string if there is none
   */
  public static Words of(PeerMessage message, BiFunction<LogEntry.Kind, byte[], String> commands) {
    int kind = kindNamed(message.getClass().getSimpleName());
    return new Words(kind, DESCRIPTIONS.get(kind).values(message, commands));
  }

  /**
   * Describes a message from the header that a flight recorder has kept.
   *
   * @throws IllegalArgumentException if the kind of message is unknown
   */
  public static Words of(FlightRecord.Message header) {
    int kind = kindNamed(header.kind());
    return new Words(kind, DESCRIPTIONS.get(kind).values(header));
  }

  private static int kindNamed(String name) {
    for (int i = 0; i < KINDS.size(); i++) {
      if (KINDS.get(i).name().equals(name)) {
        return i;
      }
    }
    throw new IllegalArgumentException("no message is called " + name);
  }

  /**
   * Returns an entry's payload as it was proposed, without the timestamp that the leader has added.
   */
  public static byte[] requestOf(LogEntry entry) {
    return entry.kind() == LogEntry.Kind.SESSION
        ? SessionEntry.requestOf(entry.payload())
        : entry.payload();
  }

  private static @Nullable String inWords(Stream<String> commands) {
    return firstFew(commands.filter(text -> !text.isEmpty()));
  }

  private static String indexes(long last, int count) {
    return switch (count) {
      case 0 -> "nothing";
      case 1 -> Long.toString(last);
      default -> (last - count + 1) + "-" + last;
    };
  }

  private static @Nullable String placed(AppendEntries append) {
    return append.placed().isEmpty()
        ? null
        : append.placed().stream()
            .map(placed -> placed.requestId() + " at " + placed.index())
            .collect(Collectors.joining(", "));
  }

  private static String sources(FetchSnapshot fetch) {
    return fetch.from().stream().map(one -> one.member().value()).collect(Collectors.joining(", "));
  }

  /** Joins the first few texts. Returns null, which hides the field, if there are none. */
  private static @Nullable String firstFew(Stream<String> all) {
    List<String> words = all.toList();
    if (words.isEmpty()) {
      return null;
    }
    String first = String.join(", ", words.subList(0, Math.min(words.size(), COMMANDS_SHOWN)));
    int more = words.size() - COMMANDS_SHOWN;
    return more > 0 ? first + ", and " + more + " more" : first;
  }

  /**
   * Returns the id of a leadership transfer. Returns null, which hides the field, if there is none.
   */
  private static @Nullable Long transfer(long id) {
    return id == PeerMessage.NO_TRANSFER ? null : (Long) id;
  }

  /** Returns the range of the entries' terms. */
  private static @Nullable String terms(EntrySlice slice) {
    List<LogEntry> entries = slice.entries();
    if (entries.isEmpty()) {
      return null;
    }
    long first = entries.get(0).term();
    long last = entries.get(entries.size() - 1).term();
    return first == last ? Long.toString(first) : first + " to " + last;
  }

  private static @Nullable String position(@Nullable SnapshotDescriptor snapshot) {
    return snapshot == null ? null : snapshot.position().toString();
  }

  private static @Nullable Long length(@Nullable SnapshotDescriptor snapshot) {
    return snapshot == null ? null : (Long) snapshot.length();
  }

  private static String has(boolean success) {
    return success ? "has" : "lacks";
  }

  private static String yes(boolean value) {
    return value ? "yes" : "no";
  }
}
