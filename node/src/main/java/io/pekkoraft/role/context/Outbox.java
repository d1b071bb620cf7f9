package io.pekkoraft.role.context;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Buffers outgoing messages until the handler that sent them has returned. A message that reports
 * stored state, such as a vote or an acknowledgement, waits longer, until all events recorded
 * before it are on disk (Raft, Figure 2: "updated on stable storage before responding"). It is
 * dropped if a new term or a truncation makes it obsolete.
 */
final class Outbox {
  private record Held(long ticket, Envelope envelope) {}

  private final Deque<Held> held = new ArrayDeque<>();
  private final List<Envelope> ready = new ArrayList<>();

  /**
   * @param recordedTicket the number of the write batch that holds the newest recorded event
   * @param durableTicket the number of the newest write batch that is durable
   */
  void add(Envelope envelope, long recordedTicket, long durableTicket) {
    if (envelope.message().promises() && recordedTicket > durableTicket) {
      held.add(new Held(recordedTicket, envelope));
    } else {
      ready.add(envelope);
    }
  }

  void durable(long ticket) {
    while (!held.isEmpty() && held.peekFirst().ticket() <= ticket) {
      ready.add(held.removeFirst().envelope());
    }
  }

  void termAdvanced(long term) {
    held.removeIf(promise -> promise.envelope().message().term() < term);
  }

  void truncatedFrom(long index) {
    held.removeIf(promise -> promisesEntry(promise.envelope().message(), index));
  }

  private static boolean promisesEntry(PeerMessage message, long index) {
    return message instanceof AppendReply reply && reply.success() && reply.index() >= index;
  }

  /** Sends the messages that are ready, in order. */
  void flush(Consumer<Envelope> transmit) {
    for (int i = 0; i < ready.size(); i++) {
      transmit.accept(ready.get(i));
    }
    ready.clear();
  }

  void clear() {
    held.clear();
    ready.clear();
  }
}
