package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.message.Bundles;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientMessage.Part;
import io.pekkoraft.message.ClientMessage.Request;
import io.pekkoraft.message.ClientMessage.Requests;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.CommandRequest;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.transport.Transport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends the requests of a remote client, and completes them with the members' answers. Commands,
 * linearizable reads and lease reads go to the leader; other reads go where {@link WeakReads} says.
 * A request waits here while no suitable member is available or the {@link SendWindow} is full.
 * Used by one actor.
 */
final class RequestSender {
  private static final int MAX_MESSAGE_BYTES = 256 << 10;

  /** The largest command that fits into a message. Members may have a lower limit. */
  private static final int MAX_COMMAND_BYTES = Transport.MAX_BYTES - (4 << 10);

  /**
   * A request is considered lost once the member to which it was sent has reported this many times
   * that it does not know the request.
   */
  private static final int TIMES_UNTIL_LOST = 3;

  private final RequestQueue queue;
  private final RemoteGroup group;
  private final SendWindow window;
  private final Deque<ClientRequest> forLeader = new ArrayDeque<>();
  private final Deque<ClientRequest> forAny = new ArrayDeque<>();
  private long lastId;

  RequestSender(RequestQueue queue, RemoteGroup group, SendWindow window) {
    this.queue = queue;
    this.group = group;
    this.window = window;
  }

  /** Takes the new requests from the queue. */
  void draw() {
    for (ClientRequest request : queue.draw()) {
      (needsLeader(request) ? forLeader : forAny).add(request);
    }
  }

  private static boolean needsLeader(ClientRequest request) {
    return !(request instanceof ReadRequest read)
        || read.consistency() instanceof ReadConsistency.Linearizable
        || read.consistency() instanceof ReadConsistency.Lease;
  }

  /** Drops the waiting requests that have timed out. */
  void forgetDone() {
    forLeader.removeIf(ClientRequest::isDone);
    forAny.removeIf(ClientRequest::isDone);
  }

  boolean isIdle() {
    return window.isEmpty() && forLeader.isEmpty() && forAny.isEmpty();
  }

  // --- sending

  /** Sends as many waiting requests as possible, in as few messages as possible. */
  void send() {
    group.enterPresentEpoch();
    Map<RemoteMember, List<Request>> outgoing = new LinkedHashMap<>();
    RemoteMember leader = forLeader.isEmpty() ? null : group.routeToLeader();
    while (leader != null && window.hasRoom() && !forLeader.isEmpty()) {
      take(forLeader.remove(), leader, outgoing);
    }
    while (window.hasRoom() && !forAny.isEmpty()) {
      RemoteMember next = group.nextMember();
      if (next == null) {
        break;
      }
      take(forAny.remove(), next, outgoing);
    }
    outgoing.forEach((member, all) ->
        Bundles.send(
            all,
            Request::carriedBytes,
            MAX_MESSAGE_BYTES,
            some -> member.tell(new Requests(group.name(), some, queue.epoch()))));
  }

  private void take(
      ClientRequest request, RemoteMember to, Map<RemoteMember, List<Request>> outgoing) {
    long leftNanos = request.leftNanos();
    if (leftNanos <= 0 || request.isDone()) {
      return;
    }
    if (!request.admitsEpoch(queue.epoch())) {
      request.complete(Refusals.otherEpoch(queue.epoch()));
      return;
    }
    Bytes command = new Bytes(request.command());
    if (command.length() > MAX_COMMAND_BYTES) {
      request.complete(new Outcome.TooLarge(MAX_COMMAND_BYTES));
      return;
    }
    if (request instanceof CommandRequest && !request.mayTakeEffect()) {
      return;
    }
    Request message =
        new Request(
            ++lastId,
            request.kind(),
            command,
            request.consistency(),
            leftNanos,
            request.trace().context());
    SentRequest sent =
        new SentRequest(request, message.carriedBytes(), group.round(), queue.epoch());
    to.sent.put(message.id(), sent);
    window.add(sent);
    outgoing.computeIfAbsent(to, first -> new ArrayList<>()).add(message);
  }

  // --- answers and lost requests

  void onAnswered(RemoteMember from, Answered answered) {
    SentRequest sent = from.sent.get(answered.requestId());
    if (sent == null) {
      return;
    }
    Outcome outcome = answered.outcome();
    if (outcome instanceof Outcome.Overloaded full) {
      window.refused(full.retryAfter());
    } else if (outcome instanceof Outcome.NoLeader || outcome instanceof Outcome.MemberFailed) {
      window.refused(queue.retryAfter()); // back off, since the retries may go on for a long time
    } else {
      window.served();
    }
    if (outcome instanceof Outcome.NoLeader || outcome instanceof Outcome.NotLeader) {
      group.doesNotLead(from);
    }
    end(from, answered.requestId(), sent, outcome);
  }

  void onPart(RemoteMember from, Part part) {
    SentRequest sent = from.sent.get(part.requestId());
    if (sent == null) {
      return;
    }
    byte[] answer = sent.add(part);
    if (answer != null) {
      end(from, part.requestId(), sent, new Outcome.Committed(part.index(), answer));
    }
  }

  /**
   * Completes a request. A successful outcome is discarded if the epoch has changed since the
   * request was sent.
   */
  private void end(RemoteMember from, long id, SentRequest sent, Outcome outcome) {
    forget(from, id, sent);
    if (outcome.isAnswered() && group.hasLeft(sent.epoch)) {
      sent.giveUp(from.process + " has answered from an earlier epoch of the group");
    } else {
      sent.request.complete(outcome);
    }
  }

  /** Handles a member's report that it does not know the requests with these ids. */
  void onUnknown(RemoteMember from, List<Long> ids) {
    for (long id : ids) {
      SentRequest sent = from.sent.get(id);
      if (sent != null && ++sent.timesUnknown >= TIMES_UNTIL_LOST) {
        forget(from, id, sent);
        sent.giveUp(from.process + " has lost the request, or its answer");
      }
    }
  }

  /** Gives up all requests that were sent to this member, because contact with it is lost. */
  void giveUpAll(RemoteMember member, String why) {
    List<SentRequest> lost = List.copyOf(member.sent.values());
    member.sent.clear();
    for (SentRequest sent : lost) {
      window.remove(sent);
      sent.giveUp(member.process + " " + why);
    }
  }

  private void forget(RemoteMember member, long id, SentRequest sent) {
    member.sent.remove(id);
    window.remove(sent);
  }
}
