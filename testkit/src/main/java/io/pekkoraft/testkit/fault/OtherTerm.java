package io.pekkoraft.testkit.fault;

import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AboutNamesakes;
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
import io.pekkoraft.message.WakeUp;

/** Makes a copy of a message in which the term is replaced by the given one. */
record OtherTerm(long term) implements PeerMessage.Visitor<PeerMessage> {

  @Override
  public PeerMessage onPreVoteRequest(PreVoteRequest request) {
    return new PreVoteRequest(term, request.round(), request.last());
  }

  @Override
  public PeerMessage onPreVoteReply(PreVoteReply reply) {
    return new PreVoteReply(term, reply.round(), reply.verdict());
  }

  @Override
  public PeerMessage onVoteRequest(VoteRequest request) {
    return new VoteRequest(term, request.last(), request.transferId());
  }

  @Override
  public PeerMessage onVoteReply(VoteReply reply) {
    return new VoteReply(term, reply.verdict());
  }

  @Override
  public PeerMessage onTimeoutNow(TimeoutNow now) {
    return new TimeoutNow(term, now.transferId(), now.last(), now.leasesNanos());
  }

  @Override
  public PeerMessage onHeartbeat(Heartbeat heartbeat) {
    return new Heartbeat(
        term,
        heartbeat.commitIndex(),
        heartbeat.sentNanos(),
        heartbeat.transferId(),
        heartbeat.electionTimeoutNanos(),
        heartbeat.provenNanos(),
        heartbeat.resultsThrough(),
        heartbeat.results(),
        heartbeat.durableIndex(),
        heartbeat.sharedIndex());
  }

  @Override
  public PeerMessage onHeartbeatReply(HeartbeatReply reply) {
    return new HeartbeatReply(
        term,
        reply.sentNanos(),
        reply.matchIndex(),
        reply.lastIndex(),
        reply.holdOffNanos(),
        reply.appliedIndex(),
        reply.awaitsStateAt(),
        reply.snapshotIndex(),
        reply.ownNanos(),
        reply.version(),
        reply.resultHash(),
        reply.differsAt());
  }

  @Override
  public PeerMessage onAppendEntries(AppendEntries append) {
    return new AppendEntries(
        term,
        append.slice(),
        append.commitIndex(),
        append.sentNanos(),
        append.transferId(),
        append.electionTimeoutNanos(),
        append.placed());
  }

  @Override
  public PeerMessage onAppendReply(AppendReply reply) {
    return new AppendReply(
        term,
        reply.sentNanos(),
        reply.success(),
        reply.previousIndex(),
        reply.index(),
        reply.conflictTerm(),
        reply.holdOffNanos());
  }

  @Override
  public PeerMessage onInstallSnapshot(InstallSnapshot install) {
    return new InstallSnapshot(
        term,
        install.snapshot(),
        install.offset(),
        install.bytes(),
        install.sentNanos(),
        install.transferId());
  }

  @Override
  public PeerMessage onInstallSnapshotReply(InstallSnapshotReply reply) {
    return new InstallSnapshotReply(
        term, reply.sentNanos(), reply.snapshotIndex(), reply.nextOffset(), reply.done());
  }

  @Override
  public PeerMessage onSnapshots(AboutSnapshots message) {
    if (message instanceof FetchSnapshot fetch) {
      return new FetchSnapshot(term, fetch.last(), fetch.from());
    }
    if (message instanceof SnapshotPart part) {
      return new SnapshotPart(term, part.snapshot(), part.offset(), part.bytes(), part.checksum());
    }
    SnapshotWanted wanted = (SnapshotWanted) message;
    return new SnapshotWanted(
        term, wanted.index(), wanted.snapshot(), wanted.offset(), wanted.maxBytes());
  }

  @Override
  public PeerMessage onSleep(PeerMessage.AboutSleep message) {
    return message instanceof Sleep sleep
        ? new Sleep(term, sleep.sentNanos(), sleep.absent())
        : new WakeUp(term);
  }

  @Override
  public PeerMessage onOtherLife(OtherLife notice) {
    return new OtherLife(term);
  }

  @Override
  public PeerMessage onRemoved(Removed notice) {
    return new Removed(term, notice.committed());
  }

  @Override
  public PeerMessage onIntroduction(Introduction introduction) {
    return new Introduction(term, introduction.members());
  }

  @Override
  public PeerMessage onAcknowledged(Acknowledged reminder) {
    return new Acknowledged(
        term,
        reminder.promised(),
        reminder.committed(),
        reminder.knownStart(),
        reminder.ownStart());
  }

  @Override
  public PeerMessage onNamesakes(AboutNamesakes message) {
    return message instanceof LivesHeard heard
        ? new LivesHeard(term, heard.member(), heard.lives(), heard.doubted(), heard.ending())
        : new StillHere(term, ((StillHere) message).others());
  }

  @Override
  public PeerMessage onForwardProposal(ForwardProposal forward) {
    return new ForwardProposal(term, forward.requests());
  }

  @Override
  public PeerMessage onForwardReply(ForwardReply reply) {
    return new ForwardReply(term, reply.outcomes());
  }

  @Override
  public PeerMessage onReadIndexRequest(ReadIndexRequest request) {
    return new ReadIndexRequest(term, request.round(), request.byLease());
  }

  @Override
  public PeerMessage onReadIndexReply(ReadIndexReply reply) {
    return new ReadIndexReply(term, reply.round(), reply.index());
  }

  @Override
  public PeerMessage onResignation(Resignation resignation) {
    return new Resignation(term);
  }

  @Override
  public PeerMessage onOutvoted(Outvoted verdict) {
    return new Outvoted(term, verdict.index(), verdict.majority());
  }

  @Override
  public PeerMessage onFlushNotice(FlushNotice notice) {
    return new FlushNotice(term, notice.index());
  }
}
