package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.Bundles;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.ClientMessage.Look;
import io.pekkoraft.message.ClientMessage.Outcomes;
import io.pekkoraft.message.ClientMessage.Part;
import io.pekkoraft.message.ClientMessage.Request;
import io.pekkoraft.message.ClientMessage.Requests;
import io.pekkoraft.message.ClientMessage.View;
import io.pekkoraft.message.DuplicateRequestFilter;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.transport.Transport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the remote clients of this process's members. Their requests enter the member's queue like
 * local ones, and the answers are sent back in batches. Used by one actor, except for the methods
 * that say otherwise.
 *
 * <p>Followers accept requests too, and do not redirect the client, because the client may be
 * unable to reach the leader.
 */
final class ClientEndpoint {
  /** Tells the actor to call {@link #flush}. */
  static final Object FLUSH = new Object();

  private static final Logger LOG = LoggerFactory.getLogger(ClientEndpoint.class);

  /** Above this number of clients, the least recently used one is evicted if it is idle. */
  private static final int MAX_CALLERS = 1_000;

  private static final int MAX_BYTES = 256 << 10;

  /** A larger result is split into parts of this size. */
  private static final int PART_BYTES = 4 << 20;

  /** The largest result that is sent, because a connection's send queue is bounded. */
  private static final int MAX_RESULT_BYTES = 32 << 20;

  private record Name(String process, long client) {}

  private static final class Caller {
    final Name name;
    final Transport.Recipient back;
    final Set<Long> waiting = new HashSet<>();

    Caller(Name name, Transport.Recipient back) {
      this.name = name;
      this.back = back;
    }
  }

  private record Outgoing(Caller to, Answered answered) {}

  private final Clients clients;
  private final Runnable signal;
  private final DuplicateRequestFilter once = new DuplicateRequestFilter(MAX_CALLERS);
  private final Queue<Outgoing> outgoing = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean signalled = new AtomicBoolean();

  private final Map<Name, Caller> callers =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Name, Caller> eldest) {
          return size() > MAX_CALLERS && eldest.getValue().waiting.isEmpty();
        }
      };

  /**
   * @param signal sends {@link #FLUSH} to the actor; called by any thread
   */
  ClientEndpoint(Clients clients, Runnable signal) {
    this.clients = clients;
    this.signal = signal;
  }

  void receive(ClientEnvelope envelope) {
    Caller caller;
    try {
      caller =
          callers.computeIfAbsent(
              new Name(envelope.process(), envelope.client()),
              name -> new Caller(name, clients.at(name.process())));
    } catch (IllegalArgumentException noAddress) {
      LOG.debug("{} cannot be answered: {}", envelope.process(), noAddress.toString());
      return;
    }
    ClientMessage message = envelope.message();
    if (message instanceof Requests requests) {
      onRequests(caller, requests);
    } else if (message instanceof Look look) {
      onLook(caller, look);
    } else { // The client has another protocol version. Reply with our version only.
      caller.back.tell(
          new ClientEnvelope(
              clients.own(), caller.name.client(), false, ClientEnvelope.VERSION, null));
    }
  }

  /**
   * Submits the requests to the member. Requests for another epoch are refused, and the client is
   * told the member's epoch, so that it can decide which of them to retry.
   */
  private void onRequests(Caller caller, Requests requests) {
    String group = requests.group();
    ServedMember member = clients.member(group);
    if (member == null) {
      refuse(caller, requests, noMemberReason(group));
    } else if (requests.epoch() != 0 && requests.epoch() != member.epoch()) {
      refuse(caller, requests, "the member at " + clients.own() + " belongs to another epoch");
      onLook(caller, new Look(group, List.of()));
    } else {
      requests.all().forEach(request -> take(caller, request, member::submit));
    }
  }

  private void refuse(Caller caller, Requests requests, String why) {
    CompletionStage<Outcome> refusal = CompletableFuture.completedFuture(new Outcome.NoLeader(why));
    requests.all().forEach(request -> take(caller, request, any -> refusal));
  }

  private void take(
      Caller caller, Request request, Function<Request, CompletionStage<Outcome>> serve) {
    if (once.isFirst(caller.name, caller.name.client(), request.id())) {
      caller.waiting.add(request.id());
      var unused =
          serve.apply(request).thenAccept(outcome -> answered(caller, request.id(), outcome));
    }
  }

  private String noMemberReason(String group) {
    return "no member of the group '" + group + "' runs at " + clients.own();
  }

  private void onLook(Caller caller, Look look) {
    List<Long> unknown =
        look.waiting().stream().filter(id -> !caller.waiting.contains(id)).toList();
    ServedMember member = clients.member(look.group());
    ServedMember withheld = clients.withheldMember(look.group());
    if (withheld != null) { // clients get only the addresses of an internal group
      withheld.look(view ->
          reply(
              caller,
              new View(
                  0,
                  0,
                  "",
                  noMemberReason(look.group()),
                  addresses(view),
                  unknown,
                  view.epoch(),
                  view.configuration())));
    } else if (member == null) {
      List<String> others = clients.otherPlacesFor(look.group());
      reply(caller, new View(0, 0, "", noMemberReason(look.group()), others, unknown));
    } else {
      member.look(view ->
          reply(
              caller,
              new View(
                  view.term(),
                  view.commitIndex(),
                  view.leader(),
                  view.reason(),
                  view.members(),
                  unknown,
                  view.epoch(),
                  view.configuration())));
    }
  }

  /**
   * Returns the addresses of the members and of the leader. The leader is added because the member
   * list may lack it.
   */
  private static List<String> addresses(View view) {
    return Stream.concat(view.members().stream(), Stream.of(view.leader()))
        .filter(address -> !address.isEmpty())
        .distinct()
        .toList();
  }

  /** May be called from any thread. */
  private void reply(Caller caller, ClientMessage message) {
    caller.back.tell(new ClientEnvelope(clients.own(), caller.name.client(), false, message));
  }

  // --- answers

  /** May be called from any thread. */
  private void answered(Caller caller, long request, Outcome outcome) {
    outgoing.add(new Outgoing(caller, new Answered(request, outcome)));
    if (signalled.compareAndSet(false, true)) {
      signal.run();
    }
  }

  void flush() {
    signalled.set(false);
    Map<Caller, List<Answered>> all = new LinkedHashMap<>();
    for (Outgoing next = outgoing.poll(); next != null; next = outgoing.poll()) {
      Answered answered = next.answered();
      next.to().waiting.remove(answered.requestId());
      if (answered.outcome() instanceof Outcome.Committed large
          && large.result().length > PART_BYTES
          && large.result().length <= MAX_RESULT_BYTES) {
        sendInParts(next.to(), answered.requestId(), large);
      } else {
        all.computeIfAbsent(next.to(), first -> new ArrayList<>()).add(sendable(answered));
      }
    }
    all.forEach((caller, some) ->
        Bundles.send(
            some,
            Answered::carriedBytes,
            MAX_BYTES,
            together -> reply(caller, new Outcomes(together))));
  }

  private void sendInParts(Caller caller, long request, Outcome.Committed answer) {
    byte[] result = answer.result();
    for (int from = 0; from < result.length; from += PART_BYTES) {
      byte[] part = Arrays.copyOfRange(result, from, Math.min(result.length, from + PART_BYTES));
      reply(caller, new Part(request, answer.index(), result.length, from, new Bytes(part)));
    }
  }

  private static Answered sendable(Answered answered) {
    return answered.outcome() instanceof Outcome.Committed large
            && large.result().length > MAX_RESULT_BYTES
        ? new Answered(
            answered.requestId(),
            new Outcome.Indeterminate(
                "the result of entry %d has %d bytes, but a client in another process can receive at most %d"
                    .formatted(large.index(), large.result().length, MAX_RESULT_BYTES)))
        : answered;
  }
}
