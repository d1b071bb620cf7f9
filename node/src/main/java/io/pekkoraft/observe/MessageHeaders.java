package io.pekkoraft.observe;

import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AboutNamesakes;
import io.pekkoraft.message.PeerMessage.AboutSleep;
import io.pekkoraft.message.PeerMessage.AboutSnapshots;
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
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.PeerMessage.Removed;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.Resignation;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;

/**
 * Extracts the fields of a {@link FlightRecord.Message} from a peer message. This class runs for
 * every message, so it stores the values in its own fields instead of allocating an object.
 */
final class MessageHeaders implements PeerMessage.Visitor<Boolean> {
  private static final int ABOUT_DUPLICATES = 15;

  private static final String[] KINDS = {
    "PreVoteRequest",
    "PreVoteReply",
    "VoteRequest",
    "VoteReply",
    "TimeoutNow",
    "Heartbeat",
    "HeartbeatReply",
    "AppendEntries",
    "AppendReply",
    "InstallSnapshot",
    "InstallSnapshotReply",
    "Acknowledged",
    "OtherLife",
    "Removed",
    "Introduction",
    "LivesHeard",
    "StillHere",
    "ForwardProposal",
    "ForwardReply",
    "ReadIndexRequest",
    "ReadIndexReply",
    "FetchSnapshot",
    "SnapshotWanted",
    "SnapshotPart",
    "Sleep",
    "WakeUp",
    "Outvoted",
    "FlushNotice",
    "LogEndReport",
    "Resignation"
  };

  int kind;
  long index;
  long number;
  int detail;

  /** Sets the fields from the message, and returns whether its kind is a frequent one. */
  boolean read(PeerMessage message) {
    return message.accept(this);
  }

  static String name(int kind) {
    return KINDS[kind];
  }

  private boolean set(int newKind, long newIndex, long newNumber, int newDetail) {
    kind = newKind;
    index = newIndex;
    number = newNumber;
    detail = newDetail;
    return (newKind >= 5 && newKind <= 10) || newKind >= 17;
  }

  @Override
  public Boolean onPreVoteRequest(PreVoteRequest m) {
    return set(0, m.last().index(), m.round(), 0);
  }

  @Override
  public Boolean onPreVoteReply(PreVoteReply m) {
    return set(1, 0, m.round(), m.verdict().code());
  }

  @Override
  public Boolean onVoteRequest(VoteRequest m) {
    return set(2, m.last().index(), m.transferId(), 0);
  }

  @Override
  public Boolean onVoteReply(VoteReply m) {
    return set(3, 0, 0, m.verdict().code());
  }

  @Override
  public Boolean onTimeoutNow(TimeoutNow m) {
    return set(4, m.last().index(), m.transferId(), 0);
  }

  @Override
  public Boolean onHeartbeat(Heartbeat m) {
    return set(5, m.commitIndex(), m.sentNanos(), 0);
  }

  @Override
  public Boolean onHeartbeatReply(HeartbeatReply m) {
    return set(6, m.matchIndex(), m.sentNanos(), 0);
  }

  @Override
  public Boolean onAppendEntries(AppendEntries m) {
    return set(7, m.slice().lastIndex(), m.sentNanos(), m.slice().entries().size());
  }

  @Override
  public Boolean onAppendReply(AppendReply m) {
    return set(8, m.index(), m.sentNanos(), m.success() ? 1 : 0);
  }

  @Override
  public Boolean onInstallSnapshot(InstallSnapshot m) {
    return set(9, m.snapshot().index(), m.sentNanos(), 0);
  }

  @Override
  public Boolean onInstallSnapshotReply(InstallSnapshotReply m) {
    return set(10, m.snapshotIndex(), m.sentNanos(), m.done() ? 1 : 0);
  }

  @Override
  public Boolean onSnapshots(AboutSnapshots m) {
    if (m instanceof SnapshotWanted wanted) {
      return set(22, wanted.index(), wanted.offset(), wanted.maxBytes());
    }
    return m instanceof SnapshotPart part
        ? set(23, 0, part.offset(), part.bytes().length())
        : set(21, ((FetchSnapshot) m).last().index(), 0, 0);
  }

  @Override
  public Boolean onAcknowledged(Acknowledged m) {
    return set(11, m.committed().index(), 0, 0);
  }

  @Override
  public Boolean onOtherLife(OtherLife m) {
    return set(12, 0, 0, 0);
  }

  @Override
  public Boolean onRemoved(Removed m) {
    return set(13, m.committed().index(), 0, 0);
  }

  @Override
  public Boolean onIntroduction(Introduction m) {
    return set(14, m.members().index(), 0, 0);
  }

  @Override
  public Boolean onNamesakes(AboutNamesakes m) {
    return set(
        m instanceof PeerMessage.LivesHeard ? ABOUT_DUPLICATES : ABOUT_DUPLICATES + 1, 0, 0, 0);
  }

  @Override
  public Boolean onSleep(AboutSleep m) {
    return m instanceof Sleep sleep ? set(24, 0, sleep.sentNanos(), 0) : set(25, 0, 0, 0);
  }

  @Override
  public Boolean onOutvoted(Outvoted m) {
    return set(26, m.index(), 0, m.majority().size());
  }

  @Override
  public Boolean onForwardProposal(ForwardProposal m) {
    return set(17, 0, m.requests().get(0).requestId(), m.requests().size());
  }

  @Override
  public Boolean onForwardReply(ForwardReply m) {
    return set(18, 0, m.outcomes().get(0).requestId(), m.outcomes().size());
  }

  @Override
  public Boolean onReadIndexRequest(ReadIndexRequest m) {
    return set(19, 0, m.round(), 0);
  }

  @Override
  public Boolean onReadIndexReply(ReadIndexReply m) {
    return set(20, m.index(), m.round(), 0);
  }

  @Override
  public Boolean onResignation(Resignation m) {
    return set(29, 0, 0, 0);
  }

  @Override
  public Boolean onFlushNotice(FlushNotice m) {
    return set(27, m.index(), 0, 0);
  }

  @Override
  public Boolean onLogEnd(LogEndReport m) {
    return set(28, m.last().index(), 0, m.isReply() ? 1 : 0);
  }
}
